package gendactest

import (
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
)

// trialsEndWithin is enough for the alarms of an outage to end, for the pause that follows, and for another trial.
const trialsEndWithin = 4 * time.Minute

// storeOutages begin an outage of the shared store, and the load that notices it.
var storeOutages = map[string]func(*yard){
	"the store refuses": func(y *yard) {
		y.store.Refuse()
		y.load(y.keepCalling)
	},
	"writes fail": func(y *yard) {
		y.store.isReadOnly.Store(true)
		y.load(y.keepCalling)
	},
	"rare writes fail": func(y *yard) {
		y.store.isReadOnly.Store(true)
		y.load(y.keepReading)
	},
}

// A trialScene has an outage begin around the trial of w4.
type trialScene struct {
	hasOneUnit bool
	play       func(y *yard, beginOutage func(*yard))
}

var trialScenes = map[string]trialScene{
	"one canary":           {play: afterTheCanaryHasMoved},
	"the only unit":        {play: afterTheCanaryHasMoved, hasOneUnit: true},
	"beside a proven twin": {play: besideAProvenTwin},
}

func afterTheCanaryHasMoved(y *yard, beginOutage func(*yard)) {
	y.startWorker("w4", true)
	y.pass(callTime)
	beginOutage(y)
}

// besideAProvenTwin leaves the old revision without meters. The new one has been proven without traffic.
func besideAProvenTwin(y *yard, beginOutage func(*yard)) {
	y.proveWithoutTraffic("w5")
	for number := 1; number <= 4; number++ {
		y.moveMeters(number, "w5")
	}
	y.pass(callTime)
	beginOutage(y)
	y.pass(3 * callTime)
	y.startWorker("w4", true)
	y.pass(callTime)
	y.moveCanary("w4")
}

func (y *yard) proveWithoutTraffic(name string) {
	y.startWorker(name, true)
	y.want(y.await(2*time.Minute, func() bool { return y.isReady(name) }), "%s is not proven without traffic", name)
}

func (y *yard) load(keepCalling func()) {
	y.loading.Store(true)
	y.calls.Go(keepCalling)
}

func TestAnOutageDecidesNoTrial(t *testing.T) {
	long.Test(t)
	for sceneName, scene := range trialScenes {
		for outageName, begin := range storeOutages {
			play := func(t *testing.T, r release, lasts time.Duration) {
				r.isQuiet, r.hasOneUnit = true, scene.hasOneUnit
				inYard(t, 1, byProbes, r, func(y *yard) {
					scene.play(y, begin)
					y.pass(lasts)
					y.store.Heal()
					y.store.isReadOnly.Store(false)
					isProven := y.await(trialsEndWithin, func() bool { return y.isReady("w4") })
					y.want(isProven == (r.cause == ""), "the probe of w4 says: %v", y.member("w4").core.Proven())
					if r.cause != "" {
						y.wantAlarm(r.cause)
					}
					for _, name := range y.running(true) {
						y.stopMember(name)
					}
				})
			}
			name := sceneName + "/" + outageName
			for _, lasts := range []time.Duration{12 * time.Second, 90 * time.Second} {
				t.Run(fmt.Sprint(name, "/good/", lasts), func(t *testing.T) { play(t, release{kind: plainMeters}, lasts) })
			}
			t.Run(name+"/bad", func(t *testing.T) { play(t, unwritable, 90*time.Second) })
		}
	}
}

package recorder

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/telemetry"
)

// slowDisk takes that long for each write.
type slowDisk struct {
	genleader.Storage
	takes time.Duration
}

func (d slowDisk) Save([]genleader.Write) error {
	time.Sleep(d.takes)
	return nil
}

func TestWithoutProvidersNothingIsMeasured(t *testing.T) {
	r, err := New(telemetry.Config{}, specification(t, onePair).Spec, "a1", slog.Default())
	if err != nil || r.Start(Sources{}) != nil { // it is not closed, so goleak would find its goroutine
		t.Fatal(err)
	}
	if !reflect.ValueOf(r.Hooks).IsZero() || r.Logger() != slog.Default() || r.Storage(slowDisk{}) != (slowDisk{}) {
		t.Errorf("something is hooked or wrapped: %+v", r)
	}
}

func TestOnlyTheLeaderSpeaksOfOthers(t *testing.T) {
	inFixture(t, telemetry.Config{}, onePair, func(t *testing.T, f *fixture) {
		time.Sleep(90 * time.Second)
		others := series{
			"quorum_spare": 0, "peer_up b1": 1, "peer_up w1": 0, "peer_lag_entries b1": 40, "peer_clock_skew_seconds b1": -2, "alarm (other) held warning": 5,
		}
		if f.shows(others); f.clocksAsked.Load() != 2 {
			t.Errorf("clocks were asked %d times in 90 s", f.clocksAsked.Load())
		}
		f.follows.Store(true)
		f.Happened(genleader.Surrendered{})
		for name := range f.shows(series{"leader": 0, "has_leader": 1, "term": 8, "leader_changes_total": 1, "frames_dropped_total stale": 3, "connections_refused_total": 4}) {
			if _, is := others[name]; is {
				t.Errorf("a follower has %s", name)
			}
		}
	})
}

func TestWhatHangsShowsWhileItHangs(t *testing.T) {
	inFixture(t, telemetry.Config{}, onePair, func(_ *testing.T, f *fixture) {
		f.hangs.Store(true)
		f.found.Store(&member.View{Err: errors.New("no agent")})
		go func() { _ = f.Storage(slowDisk{takes: 301 * time.Second}).Save(nil) }()
		time.Sleep(300 * time.Second)
		f.shows(series{"loop_stall_seconds": 299, "fsync_pending_seconds": 300, "discovery_last_contact_seconds": 300, "alarm  discovery warning": 1, "alarm  services warning": 1})
		f.hangs.Store(false)
		f.found.Store(&member.View{Source: member.Connected})
		time.Sleep(72 * time.Second)
		f.shows(series{"loop_stall_seconds": 0, "fsync_pending_seconds": 0, "fsync_seconds": 301, "discovery_last_contact_seconds": 0})
	})
}

func TestALateRenewalShowsForAMinute(t *testing.T) {
	inFixture(t, telemetry.Config{}, onePair, func(_ *testing.T, f *fixture) {
		renew := func(times int, left time.Duration) {
			for range times {
				time.Sleep(time.Second)
				f.lease.Extend(time.Now(), time.Now().Add(time.Second))
				f.Renewed(left)
			}
		}
		renew(9, 750*time.Millisecond)
		renew(1, 250*time.Millisecond)
		renew(60, 750*time.Millisecond)
		f.shows(series{"lease_margin_seconds": 0.25})
		renew(10, 750*time.Millisecond)
		f.shows(series{"lease_margin_seconds": 0.75})
		time.Sleep(time.Hour)
		f.shows(series{"lease_margin_seconds": 0})
	})
}

func TestSeriesAndWorkAreBounded(t *testing.T) {
	groups := ""
	for i := range 250 {
		groups += fmt.Sprintf("\n- {name: g%d, copies: 40, run: [x]}", i)
	}
	inFixture(t, telemetry.Config{}, groups, func(t *testing.T, f *fixture) {
		for _, unit := range f.spec.Load().Units.All {
			f.hold(roles.State{Unit: unit.Name, Held: true, Role: app.Active})
		}
		if all := f.shows(series{"group_active g99": 40, "group_active (other)": 6000, "group_units (other)": 6000}); len(all) > 50+5*(maxGroups+1) {
			t.Errorf("%d series", len(all))
		}
		f.looks.Store(0)
		f.hold(roles.State{Unit: model.Unit{Group: "g0", Copy: "1"}, Held: true, Role: app.Standby})
		f.Hooks.Restarted("g0/1/x")
		if f.shows(series{"group_active g0": 39, "group_standby g0": 1, "restarts_total g0": 1}); f.looks.Load() != 1 {
			t.Errorf("%d units were looked at for the change of one", f.looks.Load())
		}
		f.spec.Store(specification(t, "[{name: g0, copies: 41, run: [x]}, {name: g200, copies: 40, run: [x]}]"))
		if all := f.shows(series{"group_units g0": 41, "group_active g200": 40, "restarts_total g0": 1}); len(all) > 60 {
			t.Errorf("%d series for two groups", len(all))
		}
	})
}

func TestUnitsHaveSeriesIfAskedFor(t *testing.T) {
	inFixture(t, telemetry.Config{PerUnit: true}, onePair, func(t *testing.T, f *fixture) {
		f.hold(roles.State{Unit: pair, Held: true, Role: app.Active, Epoch: 5})
		f.shows(series{"unit_active pair pair": 1, "unit_epoch pair pair": 5})
		f.hold(roles.State{Unit: pair})
		if _, stays := f.shows(series{"group_active pair": 0})["unit_active pair pair"]; stays {
			t.Error("the series has outlived the role")
		}
	})
}

func (f *fixture) failOver(times int) {
	for epoch := range uint64(times) {
		was := onA1
		was.Epoch += epoch
		for _, turn := range []leader.Turn{activates(100, was, model.Dead), stored(110, epoch+2), runs(250, 200, epoch+2)} {
			f.Hooks.Turned(turn)
		}
	}
}

func TestAllFailoversAreCountedAndSomeTracedWhole(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	inFixture(t, telemetry.Config{TracerProvider: trace.NewTracerProvider(trace.WithSpanProcessor(spans))}, onePair, func(t *testing.T, f *fixture) {
		f.shows(series{"failovers_total dead failover": 0})
		f.failOver(400)
		f.Close() // before the first sample
		f.shows(series{"failovers_total dead failover": 400, "outage_seconds failover": 100})
		if len(spans.Ended()) != 6*maxTraces {
			t.Fatalf("%d spans", len(spans.Ended()))
		}
		const id = "fbdee6bc3332ddbbd6cdca80a3a5c497" // printf 'c pair 2' | sha256sum | cut -c-32
		if root := spans.Started()[0]; root.SpanContext().TraceID().String() != id || root.Parent().HasSpanID() {
			t.Errorf("the root is %v under %v", root.SpanContext(), root.Parent())
		}
	})
}

// stuck is a span processor that blocks until it is released.
type stuck struct {
	*tracetest.SpanRecorder
	released chan struct{}
}

func (s *stuck) OnEnd(trace.ReadOnlySpan) { <-s.released }

func TestAProviderThatBlocksHoldsUpNoFailover(t *testing.T) {
	spans := &stuck{SpanRecorder: tracetest.NewSpanRecorder()}
	inFixture(t, telemetry.Config{TracerProvider: trace.NewTracerProvider(trace.WithSpanProcessor(spans))}, onePair, func(t *testing.T, f *fixture) {
		spans.released = make(chan struct{}) // in the bubble, or its time stands still
		defer close(spans.released)
		f.failOver(1)
		time.Sleep(time.Minute)
		f.failOver(maxEvents)
		if f.shows(series{"leader": 1}); len(f.notes.takeEvents()) > maxEvents {
			t.Error("events pile up")
		}
		f.Close()
	})
}

func TestDashboardAlertsAndDocumentNameMetricsThatExist(t *testing.T) {
	exist := slices.Collect(maps.Keys(observed))
	inFixture(t, telemetry.Config{}, onePair, func(_ *testing.T, f *fixture) {
		f.failOver(1)
		f.Hooks.Called(0)
		f.observer.Answered("pair", 0)
		f.observer.Staged("pair", "queue", 0)
		_ = f.Storage(slowDisk{takes: time.Second}).Save(nil)
		for name := range f.shows(nil) {
			exist = append(exist, strings.Fields(name)[0])
		}
	})
	for _, file := range []string{"/dashboard.json", "/alerts.yml", "/alerts_test.yml", "/../operate/observability.md"} {
		text, err := os.ReadFile("../../../../docs/observability" + file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`gendac_(\w+?)(_bucket|_sum|_count)?\b`).FindAllStringSubmatch(string(text), -1) {
			if !slices.Contains(exist, m[1]) || m[2] != "" && observed[m[1]] != "" {
				t.Errorf("observability%s names %s, which does not exist", file, m[0])
			}
		}
		for _, name := range exist {
			if strings.HasSuffix(file, ".md") && !regexp.MustCompile("(?m)^\\| [^|]*`"+prefix+name+"`").Match(text) {
				t.Errorf("observability.md has no row for %s", prefix+name)
			}
		}
	}
}

// BenchmarkTurn is what the leader's actor does for telemetry in one turn, for any number of units.
func BenchmarkTurn(b *testing.B) {
	notes, turn := newNotes(), activates(0, onA1, model.Dead)
	for b.Loop() {
		turn.Ended = time.Now()
		notes.add(turn)
	}
}

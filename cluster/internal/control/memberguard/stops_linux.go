package memberguard

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/cluster/internal/control/laststop"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

// retryingTitle is the name of a guard that outlives its member to retry a stop, or to report a survivor. A service manager must neither wait for it nor kill it.
const retryingTitle = "member-cleanup"

const (
	askWithin = time.Second // the least time for a question to a member
	// The pause between two retries of a stop doubles from firstRetry up to lastRetry, as that of a living member does.
	firstRetry = time.Second
	lastRetry  = 30 * time.Second
)

// contacts are what a guard needs to speak for its member. They are never changed in place.
type contacts struct {
	who   Config
	peers map[string]string // addresses by name, with the member's own
	lease time.Duration
}

// roundWithin is the time limit for one round of questions to all members.
func (c *contacts) roundWithin() time.Duration { return max(askWithin, tryWithin(c.lease)) }

// An activation names the stop of an instance.
type activation struct {
	instance string
	epoch    uint64
}

func activationOf(stop procguard.PendingStop) activation {
	return activation{stop.Instance, stop.Epoch}
}

// A report is the latest that a guard has said about a stop. The cluster may have stored it even without an answer.
type report struct {
	stop     procguard.PendingStop // stop.Failure is empty if the report withdraws an earlier one
	answered bool
}

// reports are those about failures that have not been withdrawn.
type reports map[activation]*report

// reportFailures tells the cluster of failed stops while the member lives, and may be paused. It repeats the probe, and leaves the retries
// of hooks to the member.
// When ctx ends, it returns the reports that may still hold a unit.
func reportFailures(ctx context.Context, ledger *os.File, latest *atomic.Pointer[contacts]) reports {
	told, asked := reports{}, probes{}
	for pauses(ctx, sweepEvery) {
		c := latest.Load()
		told.update(asked.unconfirmed(c.own(procguard.FailedStops(ledger)), told))
		c.send(ctx, told, false)
	}
	return told
}

// A probe is the latest attempt to confirm a failed stop.
type probe struct {
	confirmed atomic.Bool
	due       atomic.Bool // the attempt has failed, and the pause after it is over
}

// probes are those of the stops that count as failed.
type probes map[activation]*probe

// unconfirmed returns the failed stops that no probe has confirmed since. It starts a probe for those that the cluster knows of.
func (asked probes) unconfirmed(failed []procguard.PendingStop, told reports) (left []procguard.PendingStop) {
	former := maps.Clone(asked)
	clear(asked) // a stop that fails again needs another confirmation
	for _, stop := range failed {
		a := activationOf(stop)
		p := former[a]
		isKnown := told[a] != nil && told[a].answered
		if isKnown && (p == nil || p.due.Load()) {
			p = &probe{}
			go p.run(stop)
		}
		asked[a] = p
		if p == nil || !p.confirmed.Load() {
			left = append(left, stop)
		}
	}
	return left
}

func (p *probe) run(stop procguard.PendingStop) {
	if stop.Await() == nil {
		p.confirmed.Store(true)
		return
	}
	time.Sleep(firstRetry)
	p.due.Store(true)
}

// pauses waits for a while, and returns false as soon as ctx ends.
func pauses(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// own selects the stops of the guard's member. Members can share a process, and with it a ledger.
func (c *contacts) own(stops []procguard.PendingStop) []procguard.PendingStop {
	return slices.DeleteFunc(stops, func(stop procguard.PendingStop) bool { return stop.Member != c.who.Self.Name })
}

// update makes the reports say which stops count as failed now, and withdraw the others.
func (told reports) update(failed []procguard.PendingStop) {
	current := map[activation]procguard.PendingStop{}
	for a, r := range told {
		succeeded := r.stop
		succeeded.Failure = ""
		current[a] = succeeded
	}
	for _, stop := range failed {
		current[activationOf(stop)] = stop
	}
	for a, stop := range current {
		if r := told[a]; r == nil || r.stop.Failure != stop.Failure {
			told[a] = &report{stop: stop}
		}
	}
}

// send makes the reports that have no answer yet, and forgets the withdrawals that have one.
func (c *contacts) send(ctx context.Context, told reports, memberEnded bool) {
	var all sync.WaitGroup
	for _, r := range told {
		if !r.answered {
			all.Go(func() { r.answered = c.ask(ctx, r.stop, r.stop.Failure, memberEnded) != laststop.AskAgain })
		}
	}
	all.Wait()
	maps.DeleteFunc(told, func(_ activation, r *report) bool { return r.answered && r.stop.Failure == "" })
}

// completeStops sees the stops of a member that has ended through. Told are the reports from before that end. The channel is closed when
// all stops have succeeded or are settled.
func (c *contacts) completeStops(ledger *os.File, told reports) <-chan struct{} {
	var all sync.WaitGroup
	for _, stop := range c.own(procguard.PendingStops(ledger)) {
		all.Go(func() {
			reported, failure := c.await(ledger, stop)
			if failure != nil || reported || told[activationOf(stop)] != nil {
				c.complete(stop, failure)
			}
		})
	}
	done := make(chan struct{})
	go func() {
		all.Wait()
		close(done)
	}()
	return done
}

// await waits for the first attempt at a stop, and reports the stop if it counts as failed before that attempt has ended.
func (c *contacts) await(ledger *os.File, stop procguard.PendingStop) (reported bool, failure error) {
	attempt, cancel := context.WithCancel(context.Background())
	result := make(chan error, 1)
	go func() {
		defer cancel()
		result <- stop.Await()
	}()
	isOther := func(other procguard.PendingStop) bool { return activationOf(other) != activationOf(stop) }
	told := reports{}
	for pauses(attempt, sweepEvery) {
		told.update(slices.DeleteFunc(c.own(procguard.FailedStops(ledger)), isOther))
		c.send(attempt, told, true)
	}
	return len(told) > 0, <-result
}

// complete reports and retries a stop for as long as it fails, until the cluster has settled it. It also retries while no member answers,
// because a successor may be active by then, but not if the hook could end the service of a later process of the member.
func (c *contacts) complete(stop procguard.PendingStop, failure error) {
	mustWait := false // the latest answer was Wait
	for pause := firstRetry; failure != nil; pause = min(2*pause, lastRetry) {
		answer := c.ask(context.Background(), stop, failure.Error(), true)
		if answer == laststop.Settled {
			return
		}
		if answer != laststop.AskAgain {
			mustWait = answer == laststop.Wait
		}
		mayBeActiveAgain := answer == laststop.AskAgain && c.memberIsBack()
		if !mustWait && !mayBeActiveAgain {
			failure = stop.Retry()
		}
		if failure != nil {
			time.Sleep(pause)
		}
	}
	for pause := firstRetry; c.ask(context.Background(), stop, "", true) != laststop.Settled; pause = min(2*pause, lastRetry) {
		time.Sleep(pause)
	}
}

// memberIsBack reports whether a later process listens at the address of the member that has ended.
func (c *contacts) memberIsBack() bool {
	conn, err := net.DialTimeout("tcp", c.peers[c.who.Self.Name], askWithin)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}

var errAskAgain = errors.New("guard: the member is still in contact")

// ask tells all members of a stop, and returns the first answer. Without one it returns AskAgain.
func (c *contacts) ask(ctx context.Context, stop procguard.PendingStop, failure string, memberEnded bool) laststop.Answer {
	claim := laststop.Claim{Incarnation: c.who.Self.Incarnation, Epoch: stop.Epoch, Failure: record.OneLine(failure), MemberEnded: memberEnded}
	if claim.Instance.UnmarshalText([]byte(stop.Instance)) != nil {
		return laststop.Settled // no instance of a cluster
	}
	about, err := json.Marshal(claim)
	if err != nil {
		panic(err) // texts and numbers only
	}
	ctx, cancel := context.WithTimeout(ctx, c.roundWithin())
	defer cancel()
	var first sync.Once
	result := laststop.AskAgain
	testify(ctx, c.peers, c.lease, func(ctx context.Context, addr string) error {
		asker, err := c.who.asker()
		if err != nil {
			return err
		}
		_, answer, err := asker.Ask(ctx, addr, laststop.Question, about)
		if err != nil {
			return err
		}
		if laststop.Answer(answer) == laststop.AskAgain {
			return errAskAgain
		}
		first.Do(func() { result = laststop.Answer(answer) })
		cancel()
		return nil
	})
	return result
}

// asker reads the files of the member's certificate each time, because they change.
func (c Config) asker() (*remoting.Asker, error) {
	return remoting.NewAsker(remoting.Config{Name: c.Self.Name, Cluster: c.Cluster, TLS: c.TLS, Secret: c.ClusterSecret})
}

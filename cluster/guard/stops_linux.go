package guard

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/internal/laststop"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/remoting"
)

// retryingTitle is the name of a guard that outlives its member to retry a stop. A service manager must neither wait for it nor kill it.
const retryingTitle = "member-cleanup"

const (
	askWithin = time.Second // time limit for one round of questions to all members
	// The pause between two retries of a stop doubles from firstRetry up to lastRetry, as that of a living member does.
	firstRetry = time.Second
	lastRetry  = 30 * time.Second
)

// contacts are what a guard needs to speak for its member. They are never changed in place.
type contacts struct {
	who   Config
	peers map[string]string // addresses by name, with the member's own
}

// reportFailures tells the cluster of failed stops while the member lives, and may be paused. It leaves the retries to the member.
func reportFailures(ctx context.Context, ledger *os.File, latest *atomic.Pointer[contacts]) {
	type activation struct {
		instance string
		epoch    uint64
	}
	var answered map[activation]bool
	for ; ctx.Err() == nil; time.Sleep(sweepEvery) {
		c, before := latest.Load(), answered
		answered = map[activation]bool{}
		for _, stop := range osproc.FailedStops(ledger) {
			if stop.Member == c.who.Self.Name {
				a := activation{stop.Instance, stop.Epoch}
				answered[a] = before[a] || c.ask(ctx, stop, stop.Failure, false) != laststop.AskAgain
			}
		}
	}
}

// completeStops sees the stops of a member that has ended through. The channel is closed when all have succeeded or are settled.
func (c *contacts) completeStops(ledger *os.File) <-chan struct{} {
	var all sync.WaitGroup
	for _, stop := range osproc.PendingStops(ledger) {
		if stop.Member == c.who.Self.Name {
			all.Go(func() { c.complete(stop) })
		}
	}
	done := make(chan struct{})
	go func() {
		all.Wait()
		close(done)
	}()
	return done
}

// complete reports and retries a stop that fails, until the cluster has settled it. It also retries while no member answers, because a
// successor may be active by then, but not if the hook could end the service of a later process of the member.
func (c *contacts) complete(stop osproc.PendingStop) {
	failure := stop.Await()
	if failure == nil {
		return
	}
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
func (c *contacts) ask(ctx context.Context, stop osproc.PendingStop, failure string, memberEnded bool) laststop.Answer {
	claim := laststop.Claim{Incarnation: c.who.Self.Incarnation, Epoch: stop.Epoch, Failure: model.OneLine(failure), MemberEnded: memberEnded}
	if claim.Instance.UnmarshalText([]byte(stop.Instance)) != nil {
		return laststop.Settled // no instance of a cluster
	}
	about, err := json.Marshal(claim)
	if err != nil {
		panic(err) // texts and numbers only
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	var first sync.Once
	result := laststop.AskAgain
	testify(ctx, c.peers, func(ctx context.Context, addr string) error {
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
	return remoting.NewAsker(remoting.Config{Name: c.Self.Name, Cluster: c.Cluster, TLS: c.TLS})
}

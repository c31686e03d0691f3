package assembly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/assembly/bootstrap"
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
)

// ErrNotAdmitted is node.ErrNotAdmitted.
var ErrNotAdmitted = errors.New("node: not admitted")

const (
	firstPause    = 25 * time.Millisecond // between two rounds of petitions; it doubles
	longestPause  = time.Second
	leaderlessFor = 4                // election times, after which a member may have been forgotten
	remindAfter   = 10 * time.Second // the reason of a wait is logged again
)

// An Applicant describes a process of an open type.
type Applicant struct {
	Type      string
	Labels    map[string]string
	Capacity  map[string]int
	Join      []string       // addresses of members, beside those that discovery finds
	Bootstrap bool           // the user says that this process founds the cluster, if it finds none
	Arbiter   member.Arbiter // chooses the founder otherwise; may be nil
}

// A Petitioner is a Transport that can ask for admission, which a process of an open type needs.
type Petitioner interface {
	// Petition returns what Member.Petitioned of the member at addr answers.
	Petition(ctx context.Context, addr string, request []byte) ([]byte, error)
}

// An application is where a process of an open type stands with its admission.
type application struct {
	told        atomic.Pointer[map[string]admission.Peer] // the members, until the records here are up to date
	founds      atomic.Bool
	yields      atomic.Bool                 // see bootstrap.Founder.Yields
	mandates    atomic.Int32                // the calls of Bootstrap that are waiting
	joined      atomic.Pointer[time.Time]   // when the process first had a leader
	waiting     atomic.Pointer[admin.Alarm] // why the process is not admitted yet
	arbiterTurn chan struct{}               // holds a token during a request; not a mutex, because waiting for one would stop virtual time

	// The rest belongs to the goroutine of seekAdmission.
	led, refusedSince, reminded time.Time
	founder                     bootstrap.Founder
	resumeAt                    int    // the contact with which the next round begins
	retryAt                     string // see admission.Answer.RetryAt
}

// toldOf returns what another member has said of a name.
func (a *application) toldOf(name string) (admission.Peer, bool) {
	if told := a.told.Load(); told != nil {
		peer, has := (*told)[name]
		return peer, has
	}
	return admission.Peer{}, false
}

// memberFor returns for how long the process has been in the cluster.
func (a *application) memberFor() time.Duration {
	if joined := a.joined.Load(); joined != nil {
		return time.Since(*joined)
	}
	return 0
}

func (a *application) alarms() []admin.Alarm {
	if alarm := a.waiting.Load(); alarm != nil {
		return []admin.Alarm{*alarm}
	}
	return nil
}

// seekAdmission keeps this process admitted until it stops, or is refused for good.
func (n *Member) seekAdmission() {
	ctx, cancel := n.lifetime()
	defer cancel()
	if open := n.cfg.Open; open.Bootstrap {
		if reason := ineligible(n.cfg.Own.Spec, open.Type); reason != "" {
			n.cfg.Logger.Warn("Config.Bootstrap is ignored", slog.String("reason", reason))
		}
	}
	var latest admission.Code
	for pause := firstPause; !n.stopping.Load(); pause = min(2*pause, longestPause) {
		wait := n.timing().Election
		if n.isAdmitted(ctx) {
			n.applied.waiting.Store(nil)
			pause, n.applied.refusedSince = firstPause, time.Time{}
		} else {
			hadFounded := n.applied.founds.Load()
			answer := n.petition(ctx)
			if refusal := n.heed(answer); refusal != nil {
				n.leaveRefused(refusal)
				return
			}
			if n.applied.founds.Load() && !hadFounded { // all others wait until the founder has admitted itself
				pause = firstPause
			}
			wait = pauseAfter(pause, time.Since(n.made), latest, answer.Code)
			latest = answer.Code
		}
		select {
		case <-time.After(wait):
		case <-n.ended:
			return
		}
	}
}

// pauseAfter shortens the pause of a process that has just started, if one of its latest rounds has found no cluster. A new cluster places its
// units once no member has arrived for pacing.Arrivals, so a process that asked less often would come too late for its share.
func pauseAfter(pause, age time.Duration, latest ...admission.Code) time.Duration {
	if age < bootstrap.Youth && slices.Contains(latest, admission.Stateless) {
		return min(pause, pacing.Arrivals*4/5)
	}
	return pause
}

// lifetime returns a context that ends with the member.
func (n *Member) lifetime() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		select {
		case <-n.ended:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// isAdmitted reports whether there is no reason to ask: the records have this very process, and a leader was heard lately.
func (n *Member) isAdmitted(ctx context.Context) bool {
	a := &n.applied
	if n.group.View().Leader.Name != "" {
		a.led = time.Now()
		mayFoundAgain := n.cfg.Open.Bootstrap && n.cfg.Open.Arbiter == nil // Consul and the directory for development are arbiters
		if a.joined.CompareAndSwap(nil, new(a.led)) && mayFoundAgain {
			n.cfg.Logger.Warn("remove Config.Bootstrap: the cluster exists, and without its state this member could found a second one")
		}
		if a.told.Load() != nil && n.UpToDate(ctx, petitionWithin) {
			a.told.Store(nil)
			n.meet()
			n.transport.Review()
		}
	}
	return isListed(n.Specification(), n.member()) && time.Since(a.led) < leaderlessFor*n.timing().Election
}

func isListed(s *store.Specification, who model.Member) bool {
	return s.Spec.Members[who.Name].Admitted && s.Admissions.ByName[who.Name].Member == who
}

// request describes this process to other members. A named member has no Applicant, so its request has no type.
func (n *Member) request() admission.Request {
	addr, _ := n.transport.AddressOfProcess(n.cfg.Name, n.incarnation)
	open := cmp.Or(n.cfg.Open, &Applicant{})
	return admission.Request{
		Admission:    store.Admission{Member: n.member(), Addr: addr, Type: open.Type, Labels: open.Labels, Capacity: open.Capacity, Thin: n.thin != nil},
		Bootstrapped: n.group.View().Bootstrapped,
	}
}

// heed acts on an answer, and returns an error if the process is refused for good.
func (n *Member) heed(answer admission.Answer) error {
	a := &n.applied
	if answer.Members != nil {
		a.told.Store(&answer.Members)
	}
	n.meet()
	switch answer.Code {
	case admission.Admitted:
		a.refusedSince = time.Time{}
		return nil
	case admission.Invalid:
		return fmt.Errorf("%w: %s", ErrNotAdmitted, answer.Reason)
	case admission.Taken, admission.Full:
		a.refusedSince = cmp.Or(a.refusedSince, time.Now())
		if time.Since(a.refusedSince) >= admission.Patience(n.Specification()) {
			return fmt.Errorf("%w: %s", ErrNotAdmitted, answer.Reason)
		}
	default:
	}
	if isListed(n.Specification(), n.member()) { // it only lacks a leader, which is an alarm of its own
		return nil
	}
	since := n.cfg.Now()
	if was := a.waiting.Load(); was != nil {
		since = was.Since
	}
	a.waiting.Store(waitingAlarm(answer, since))
	if n.cfg.Now().Sub(since) >= longestPause && time.Since(a.reminded) >= remindAfter {
		a.reminded = time.Now()
		n.cfg.Logger.Warn("waits for admission", slog.String("reason", cmp.Or(answer.Loss, answer.Reason)))
	}
	return nil
}

// leaveRefused stops this member in order. Without a leader there is nobody to pass a vote to.
func (n *Member) leaveRefused(reason error) {
	n.cfg.Logger.Error("this member leaves", slog.Any("reason", reason))
	for {
		err := n.stop(context.Background(), n.group.View().Leader.Name == "", reason)
		if !errors.Is(err, admin.ErrHeld) {
			if err != nil {
				n.cfg.Logger.Error("stop failed", slog.Any("err", err))
			}
			return
		}
	}
}

package gendactest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A problem is what a run has found. Those of one kind count as the same when a script is made shorter.
type problem struct {
	kind string
	at   time.Duration
	text string
}

// An event is one line of the timeline.
type event struct {
	at   time.Duration
	text string
}

// wrong is how the event of a problem begins.
const wrong = "WRONG: "

// A stay is one entry of one instance into a role.
type stay struct {
	member   *Member
	instance string
	name     model.Instance // the same
	unit     spec.Unit      // as its member knew it at the start; without rules if it was removed by then
	address  string         // that it holds while it is active; empty: none
	fast     bool           // the death of a process is proof enough that it acts no more
	ctx      *app.Context
	start    app.Start
	app      app.App
	runs     bool          // its Start has returned
	aborted  bool          // it crashed before that: the start has failed, and is repeated with the same handover
	over     bool          // its Stop has returned, or its next role has begun
	ended    time.Duration // when

	began, left  time.Duration // when it entered its role, and was told to leave it
	drained      time.Duration // how long the instance's planned stop had worked off accepted messages when it was told to leave
	ready        time.Duration // when its Start returned
	lost         time.Duration // when its process ended while it ran; zero: it did not
	origin       *stay         // the stay that got the definition by which this one runs
	resumes      bool          // the unit's former active was lost with an earlier process of this member
	diedAgain    bool          // the member has returned from a loss of the unit, and died before the leader knew that the unit runs
	undone       bool          // the instance was taking over, and its member died before the leader knew that it runs
	interrupted  bool          // the instance was told to leave before its Start returned
	lapsed       bool          // the lease had run out when the instance was told to leave
	leaseAtDeath time.Time
	busyUntil    time.Duration // until when its stops fail
	release      func()        // ends the record of a failed stop; nil: there is none
}

func (s *stay) String() string {
	return fmt.Sprintf("%s on %s (epoch %d)", s.instance, s.member.self.Name, s.start.Epoch)
}

// acts says whether it may act now, as far as its application can know.
func (s *stay) acts() bool { return !s.over && !s.member.dead.Load() && s.ctx.Active() }

func instanceNamed(name string) (i model.Instance) {
	_ = i.UnmarshalText([]byte(name)) // the agent has made the name from an Instance
	return i
}

type bequest struct {
	epoch    uint64
	handover []byte
}

// A judge sees what applications are told and what they do, and holds it against what is promised.
type judge struct {
	run *run
	mu  sync.Mutex

	history
	spent     map[voucher]time.Duration // when each was used
	renewed   []*stay                   // the stays that only a changed definition has stopped
	versions  []*spec.Units             // all that may have been stored
	stays     []*stay
	holders   []*stay                       // the latest activation of each instance with each address
	stopped   []*stay                       // active roles that a living member has left
	unstopped []*stay                       // whose stop has failed at some time
	active    map[model.Unit]*stay          // the latest activation
	newest    map[string]*stay              // by instance: the latest activation
	owners    map[string]map[uint64]*Member // by instance: to whom each epoch belongs
	left      map[string]bequest            // by instance: what the newest active one to have stopped has left
	events    []event
	problems  []problem
	misses    []problem // they do not end the run
	tally     tally
}

func newJudge(r *run) *judge {
	return &judge{
		history: history{activations: map[model.Unit][]*stay{}, declined: map[string][]string{}}, spent: map[voucher]time.Duration{},
		run: r, tally: newTally(), active: map[model.Unit]*stay{}, newest: map[string]*stay{}, owners: map[string]map[uint64]*Member{}, left: map[string]bequest{},
	}
}

// tell adds a line to the timeline. It is called with mu held.
func (j *judge) tell(format string, args ...any) {
	j.events = append(j.events, event{j.run.now(), fmt.Sprintf(format, args...)})
}

// blame adds the first problem of its kind. It is called with mu held.
func (j *judge) blame(kind, format string, args ...any) {
	j.blameAt(j.run.now(), kind, fmt.Sprintf(format, args...))
}

func (j *judge) blameAt(at time.Duration, kind, text string) {
	if slices.ContainsFunc(j.problems, func(p problem) bool { return p.kind == kind }) {
		return
	}
	p := problem{kind, at, text}
	j.problems = append(j.problems, p)
	j.events = append(j.events, event{p.at, wrong + p.text})
}

func (j *judge) note(format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.tell(format, args...)
}

func (j *judge) find(kind, format string, args ...any) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.blame(kind, format, args...)
}

func (j *judge) failed() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return len(j.problems) > 0
}

// enters is called before Start.
func (j *judge) enters(w *watchedApp, ctx *app.Context, s app.Start) *stay {
	m, was := w.member, w.stay
	j.mu.Lock()
	defer j.mu.Unlock()
	if was != nil && !was.over {
		was.over, was.ended = true, j.run.now()
	}
	next := &stay{member: m, instance: ctx.Instance(), name: instanceNamed(ctx.Instance()), address: w.address, ctx: ctx, start: s, app: w.App, began: j.run.now()}
	next.unit, _ = m.core.Specification().Units.Find(next.name.Unit)
	next.fast = j.run.first.Applications[original(next.name.App)].Failover == spec.Fast
	next.origin = j.originOf(next, was)
	j.record(next)
	j.stays = append(j.stays, next)
	acting.Store(ctx, next)
	j.tell("%s starts as %s on %s: %v, epoch %d", next.instance, s.Role, m.self.Name, s, s.Epoch)
	if s.Role == app.Active {
		j.own(next)
		if ctx.Active() && !m.paused.Load() {
			j.activated(next)
		}
	}
	if left := j.left[next.instance]; len(s.Handover) > 0 && !bytes.Equal(left.handover, s.Handover) {
		j.blame("handover", "%v was given the handover %.40q, and the latest was %.40q", next, s.Handover, left.handover)
	}
	context.AfterFunc(ctx, func() { j.awaitEnd(next) })
	return next
}

// awaitEnd finds a role that does not end in time after it was left.
func (j *judge) awaitEnd(s *stay) {
	j.mu.Lock()
	s.left, s.drained = j.run.now(), doors.Drained(s.ctx)
	s.lapsed = s.ctx.HeldUntil().IsZero()
	if s.start.Role == app.Active && s.runs && !s.member.dead.Load() {
		j.stopped = append(j.stopped, s)
	}
	j.mu.Unlock()
	if s.ctx.StopTimeout() == 0 || j.run.hasFaultyCode {
		return
	}
	within := s.ctx.StopTimeout()
	if _, isActor := s.app.(appctrl.Relay); isActor { // the wait for its goroutines comes on top
		within += min(within, 5*time.Second)
	}
	time.AfterFunc(within, func() {
		j.mu.Lock()
		defer j.mu.Unlock()
		if s.runs && !s.over && !s.member.dead.Load() && !j.run.isOver() {
			j.blame("stop", "%v has not stopped within its stop_timeout of %v: its Stop, a function of ctx.Go or its Receive does not return", s, s.ctx.StopTimeout())
		}
	})
}

// own holds that an epoch belongs to one process.
func (j *judge) own(s *stay) {
	owners := j.owners[s.instance]
	if owners == nil {
		owners = map[uint64]*Member{}
		j.owners[s.instance] = owners
	}
	if owner, taken := owners[s.start.Epoch]; taken && owner != s.member {
		j.blame("epoch", "%v: the epoch belongs to %s", s, owner.self.Name)
	}
	owners[s.start.Epoch] = s.member
}

func (j *judge) entered(s *stay) {
	j.mu.Lock()
	defer j.mu.Unlock()
	s.interrupted = s.ctx.Err() != nil
	s.runs = true
	s.ready = j.run.now()
}

// crashes takes a copy of a stay, as present returns it.
func (j *judge) crashes(seen *stay) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.tell("%v crashes", seen)
	for _, s := range j.stays {
		if s.ctx == seen.ctx && !s.runs {
			s.aborted = true
		}
	}
}

func (j *judge) fails(s *stay, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	s.over, s.ended = true, j.run.now()
	if !s.member.dead.Load() {
		j.tell("%v does not start: %v", s, err)
	}
}

func (j *judge) leaves(s *stay, handover []byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if s.member.dead.Load() {
		return
	}
	s.over, s.ended = true, j.run.now()
	j.tell("%s has stopped as %s on %s", s.instance, s.start.Role, s.member.self.Name)
	if s.start.Role == app.Active && s.hasRun() && s.start.Epoch >= j.left[s.instance].epoch { // an earlier one may take long to stop
		j.left[s.instance] = bequest{s.start.Epoch, handover}
	}
}

// hasRun reports whether a start has succeeded. One that has outlasted its lease has not, so the next start gets the same handover.
// Neither has one with a handover that was told to leave before it returned.
func (s *stay) hasRun() bool {
	if !s.runs || s.aborted {
		return false
	}
	isLate := s.lapsed && s.ready >= s.left
	passesOn := s.interrupted && len(s.start.Handover) > 0
	return !isLate && !passesOn
}

// acting has the stay of each *app.Context of the runs under way.
var acting sync.Map

// Act records that the instance of ctx does something now that only the active may do. Call it first thing in your mocks of the
// outside world, such as a printer or a payment service. The run fails if another instance may act too, or if this one's role has
// ended. On a killed member Act ends the calling goroutine, so hold no lock. Outside of a run it does nothing.
func Act(ctx *app.Context) {
	known, is := acting.Load(ctx)
	if !is {
		return
	}
	s := known.(*stay)
	switch {
	case s.member.run.isOver():
	case s.member.dead.Load():
		runtime.Goexit()
	case !s.member.paused.Load():
		s.member.run.seen.acts.Add(1)
		s.member.run.judge.acted(s)
	}
}

func (j *judge) acted(s *stay) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if s.over {
		j.blame("act", "%v acts, although its role has ended %v ago", s, (j.run.now() - s.ended).Round(time.Millisecond))
		return
	}
	if j.newest[s.instance] != s {
		j.activated(s)
	}
	for _, other := range j.stays {
		if other != s && other.instance == s.instance && other.acts() {
			j.blame("two", "%v acts while %v is active", s, other)
		}
	}
}

// present are the latest stays on living members as they are now, in the order of their beginning.
func (j *judge) present() []*stay {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.stays = slices.DeleteFunc(j.stays, func(s *stay) bool { return s.over || s.member.dead.Load() })
	now := make([]*stay, len(j.stays))
	for i, s := range j.stays {
		as := *s
		now[i] = &as
	}
	return now
}

// forget ends the account of a run.
func (j *judge) forget() {
	acting.Range(func(ctx, s any) bool {
		if s.(*stay).member.run == j.run {
			acting.Delete(ctx)
		}
		return true
	})
}

// inOrder sorts events. Those of one instant have no order of their own, so it is that of their words, with problems last.
func inOrder(events []event) []event {
	return slices.SortedStableFunc(slices.Values(events), func(a, b event) int {
		late := func(e event) int { return len(e.text) - len(strings.TrimPrefix(e.text, wrong)) }
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(late(a), late(b)), cmp.Compare(a.text, b.text))
	})
}

// timeline are the events in words.
func (o outcome) timeline() string {
	var text strings.Builder
	for _, e := range o.events {
		fmt.Fprintf(&text, "%10.3fs  %s\n", e.at.Seconds(), e.text)
	}
	return text.String()
}

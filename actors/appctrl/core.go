package appctrl

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
)

// LeaseLost is the Err of an activation that ended, or never began, because its lease term was over.
const LeaseLost = "lease lost"

// Limits are the rules of one instance.
type Limits struct {
	StartTimeout time.Duration // bounds App.Start; default 10 s
	StopTimeout  time.Duration // bounds App.Stop; default 5 s
	// DrainTimeout bounds the time for which a planned stop keeps the role for accepted work. It comes before StopTimeout. The default is 30 s,
	// or CallGrace if that is longer.
	DrainTimeout time.Duration `json:",omitempty"`
	// CallGrace is the part of that time for which open calls are waited for; default 6 s.
	CallGrace   time.Duration `json:",omitempty"`
	MaxRestarts int           // restarts in place: of starts that fail in a row, and of crashes within Within; zero means none
	Within      time.Duration // of running; time in which App.Start or App.Stop runs does not count; default 10 s
	Restart     Restart       // after which end of the active instance it is started again
	Phases      []string      // of its start: it reports each step, and waits for Proceed; not to be changed
	// RetryStop makes a successful App.Stop the only end of an active role. Stop is then also called after a Start that failed, and again after
	// an error, until it succeeds or a Release comes.
	RetryStop bool
	// Order makes the instance wait for Admit before it enters or leaves a role. Nil: it does not.
	Order *app.Order `json:",omitempty"`
	// Patient says that StopTimeout is PatientStopTimeout because the user has set no limit. It is then only for healthy instances, and Slow
	// lists a stop that takes long.
	Patient bool `json:",omitempty"`
}

// PatientStopTimeout is the stop timeout that a program derives for Go code by default. A tree of actors gets nine tenths of it, which
// is a minute.
const PatientStopTimeout = 67 * time.Second

// UncheckedStopTimeout is the stop timeout that a program derives for HangAfter(Never). With any other, Slow lists a Receive that takes long
// and has no check.
const UncheckedStopTimeout = 70 * time.Second

// unwellStopTimeout replaces PatientStopTimeout for an application without actors that has failed its check.
const unwellStopTimeout = 15 * time.Second

func (l *Limits) setDefaults() {
	if l.StartTimeout <= 0 {
		l.StartTimeout = 10 * time.Second
	}
	if l.StopTimeout <= 0 {
		l.StopTimeout = 5 * time.Second
	}
	if l.Within <= 0 {
		l.Within = 10 * time.Second
	}
}

// A state is everything the controller of one instance knows. newState makes the first one. A controller keeps two, one of them for
// its journal: what is small stands together, for less memory.
type state struct {
	Limits   *Limits // not to be changed
	Instance string

	Phase   Phase
	Role    app.Role
	Then    Phase // what Stopping ends in: Idle, Failed or Completed
	Down    bool  // Shutdown was ordered
	Ended   bool  // and carried out
	Entered bool  // a Start of the current value succeeded and no Stop followed
	Cut     bool  // the entry under way was revoked and stops as soon as it has started
	Done    bool  // the entry under way will be broken because it has done its work
	Calling bool  // one of the callbacks of a running instance is under way: ConfigChanged, Phase, Follow or Maintain

	Demotes    bool   // the current value quiesces by Demote: it is still Entered when it has quiesced
	Detaches   bool   // the Shutdown is a Detach
	WasPlanned bool   `json:",omitempty"` // the latest stop has begun with a drain
	Manner     manner `json:",omitempty"` // of the latest stop

	Deferred DeferRestarts `json:",omitzero"`
	Crashed  bool          `json:",omitempty"` // it has crashed, or failed to start, in the role of its goal
	Resumes  bool          `json:",omitempty"` // the next activation stands for a restart, and goes on counting

	Waits  Wait   // for its turn
	Exit   exit   // the callback that a wait to stop is for
	Ticket uint32 // counts the waits

	Unstarted int32 // starts that failed since the instance last ran for Within

	Goal   Goal       // the latest accepted; its epoch is the highest seen
	Acted  uint64     // the epoch of the latest activation that was begun
	Spent  uint64     // no activation under this or a lower epoch may begin
	Lapsed lease.Term // the highest term known to have ended

	Epoch uint64     // as reported
	Term  lease.Term // of the active entry
	Step  int        // of Limits.Phases, those that have ended since it entered its role; while some are left it counts as starting
	Gate  int        // and those that may have begun

	Gen    uint64 // counts entries and leaves; it never decreases
	Born   uint64 // Gen at which the current value was spawned; zero when there is none
	Broken string // why the entry under way will be broken when it has started
	Ran    entry  // what reached Running last: the same again is a restart; zero when it was stopped

	Config app.Config // that it shall have
	Given  app.Config // that it was given last, at its latest entry or since
	Has    app.Config // that it runs by: an earlier one if it has to start again for what it was given

	Since    time.Time       // when it reached Running last
	Uptime   time.Duration   // for how long it has been Running in all, up to the last crash
	Crashes  []time.Duration // of Uptime, those within the window; never written in place
	Handover []byte
	Err      string
	Lost     bool `json:",omitempty"` // Err says that a planned stop has lost messages or the handover
	Told     told // of the last report

	Unstopped *failedStop // nil: no stop has failed
	Following *following  // nil: it has heard of no active
}

// An entry is one into a role, which only Running makes true.
type entry struct {
	Role    app.Role
	Running bool
	Epoch   uint64
}

// newState returns the state of an instance without a goal.
func newState(instance string, limits *Limits, config app.Config) state {
	return state{Instance: instance, Limits: limits, Config: config}
}

// A turn is one step under way: the state to be and the effects so far.
type turn struct {
	state
	in input
	fx []effect

	admitted bool // the instance may enter the role of its goal in this step
	planned  bool // the role is left in good order
	unwell   bool // the role is left because an application without actors has failed its check
}

// step absorbs one input and returns the next state and what to do about it, in order. The move it makes follows from the
// whole state, so repeated and late events do no harm.
func step(s state, in input) (state, []effect) {
	t := &turn{state: s, in: in}
	switch ev := in.Event.(type) {
	case Goal:
		t.goal(ev)
	case Lapsed:
		t.Lapsed = max(t.Lapsed, ev.Term)
	case Shutdown:
		t.Down = true
		t.cutStart("")
	case Detach:
		t.Down, t.Detaches = true, true
		t.cutStart("")
	case Follow:
		f := t.follows()
		f.Active = ev.Active
		t.Following = &f
	case Maintain:
		f := t.follows()
		f.Maintain = ev
		t.Following = &f
	case DeferRestarts:
		t.Deferred = ev
	case followed:
		t.followed(ev)
	case Release:
		t.release(ev)
	case Proceed:
		t.proceed(ev)
	case Admit:
		t.admit(ev)
	case Yield:
		t.yield(ev)
	case phased:
		t.phased(ev)
	case Configure:
		t.Config = ev.Config
	case configured:
		t.configured(ev)
	case started:
		t.started(ev)
	case startFailed:
		t.startFailed(ev)
	case stopped:
		t.stopped(ev)
	case broke:
		t.broke(ev)
	case exited:
		t.exited(ev)
	case expired:
		t.expired(ev)
	}
	t.converge()
	return t.state, t.fx
}

func (t *turn) do(fx ...effect) { t.fx = append(t.fx, fx...) }

func (t *turn) goal(g Goal) {
	switch {
	case t.Down, g.Epoch < t.Goal.Epoch:
		return
	case g.Epoch == t.Goal.Epoch && g.Want == t.Goal.Want:
		return
	case g.Want == Active && g.Epoch <= t.Spent:
		return
	}
	newer := g.Epoch > t.Goal.Epoch
	if newer && !t.Resumes {
		t.Unstarted, t.Uptime, t.Crashes = 0, 0, nil
	}
	t.Crashed = t.Crashed && t.Deferred.Standby && g.Want == Standby && t.Goal.Want == Standby
	if t.Goal = g; newer || t.Then != Completed { // having given up was an answer to the earlier goal, having completed is one to its epoch
		t.Then = Idle
	}
	if t.Phase == Failed || t.Phase == Idle || newer && t.Phase == Completed {
		t.Phase, t.Role, t.Err = Idle, app.Standby, ""
	}
	if g.Want == Absent {
		t.cutStart("")
	}
}

func (t *turn) started(ev started) {
	if t.Phase != Starting || ev.Gen != t.Gen {
		return
	}
	t.do(disarm{})
	t.Entered, t.Demotes = true, ev.Demotes
	switch {
	case t.Cut:
		t.leave(Stopping)
	case t.Broken != "":
		t.crash(t.Broken, t.Done)
	default:
		t.Phase = Running
		t.reached()
	}
}

func (t *turn) startFailed(ev startFailed) {
	if t.Phase != Starting || ev.Gen != t.Gen {
		return
	}
	t.do(disarm{})
	if ev.Final {
		t.startImpossible("start: " + ev.Err)
	} else {
		t.startLost("start: "+ev.Err, ev.Ended)
	}
	if t.Entered || t.mustStop() { // it was a standby before, or may have set something up
		t.leave(Stopping)
		return
	}
	t.discardAfterWrites(false)
}

func (t *turn) stopped(ev stopped) {
	if ev.Gen != t.Gen || (t.Phase != Quiescing && t.Phase != Stopping) {
		return
	}
	t.do(disarm{})
	if ev.Err == "" && t.in.Writing {
		ev.Err = "an abandoned actor is still writing"
	}
	if ev.Err != "" && t.demoting() {
		t.fail("demote: " + ev.Err)
		t.leave(Stopping)
		return
	}
	if ev.Err != "" && t.mustStop() {
		t.hold("stop: "+ev.Err, false)
		return
	}
	t.Entered, t.Unstopped = t.demoting(), nil
	isHealthy := t.Role == app.Active && t.Err == ""
	if ev.Err != "" {
		t.failStop("stop: " + ev.Err)
	}
	if ev.Dropped > 0 { // a planner fails a move whose error names the handover
		t.failStop(fmt.Sprintf("%d messages that waited for its actors are dropped, and missing from the handover", ev.Dropped))
	}
	if ev.Incomplete != "" && t.Role == app.Active {
		t.failStop(ev.Incomplete)
	}
	if t.Phase == Stopping || ev.Err != "" {
		t.discardAfterWrites(false)
		if isHealthy && ev.Err == "" && t.Phase == Idle { // the leader keeps the handover for a later start
			t.handOver(ev.Handover)
		}
		return
	}
	t.Phase = Quiesced
	if t.Role == app.Active {
		t.handOver(ev.Handover)
	}
	t.tell()
}

// failStop adds to the error that is reported what has gone wrong in a stop. A planned one has then lost something.
func (t *turn) failStop(why string) {
	t.Lost = t.Lost || t.WasPlanned
	t.fail(why)
}

// handOver keeps what an active instance left, if it is within bounds. The instance has stopped in either case.
func (t *turn) handOver(left []byte) {
	if len(left) > app.MaxHandover {
		t.failStop(fmt.Sprintf("the handover of %d bytes is dropped: the limit is %d bytes", len(left), app.MaxHandover))
		return
	}
	t.Handover = left
}

func (t *turn) broke(ev broke) {
	if ev.Gen != t.Gen {
		return
	}
	switch t.Phase {
	case Starting:
		t.Broken, t.Done = ev.Reason, ev.Ended
	case Running:
		if ev.Unwell && ev.WellFor < t.Limits.Within {
			t.Since = t.in.At // the run does not count: finding a hang can take longer than the window
		}
		t.unwell = ev.Unwell && !ev.IsTree
		t.crash(ev.Reason, ev.Ended)
	case Idle, Quiescing, Quiesced, Stopping, Failed, Completed:
	}
}

func (t *turn) exited(ev exited) {
	if t.Born == 0 || ev.Gen != t.Born {
		return
	}
	t.do(disarm{})
	switch t.Phase {
	case Starting:
		t.startLost("exited: "+ev.Reason, false)
	case Running:
		t.crashed("exited: "+ev.Reason, false)
	case Quiescing, Quiesced, Stopping:
		t.fail("exited: " + ev.Reason)
	case Idle, Failed, Completed:
	}
	t.discardAfterWrites(false)
}

func (t *turn) expired(ev expired) {
	if ev.Gen != t.Gen {
		return
	}
	switch {
	case ev.What == startDeadline && t.Phase == Starting:
		t.startLost(fmt.Sprintf("start did not return within %v: abandoned", t.Limits.StartTimeout), false)
		t.abandon()
	case ev.What == followDeadline && t.Calling: // the end of its Context ends the call, and the service needs its Stop
		t.crash(fmt.Sprintf("%s did not return within %v", t.informing(), t.Limits.StartTimeout), false)
	case (ev.What == configDeadline || ev.What == phaseDeadline) && t.Calling:
		t.crashed(fmt.Sprintf("%s did not return within %v: abandoned", callbacks[ev.What], t.Limits.StartTimeout), false)
		t.abandon()
	case ev.What == retryDeadline:
		t.retryStop()
	case ev.What == stopDeadline && t.demoting():
		t.fail(fmt.Sprintf("demote did not return within %v", t.Limits.StopTimeout))
		t.leave(Stopping)
	case ev.What == stopDeadline && (t.Phase == Quiescing || t.Phase == Stopping) && t.mustStop():
		t.hold(fmt.Sprintf("stop did not return within %v", t.Limits.StopTimeout), true)
	case ev.What == stopDeadline && (t.Phase == Quiescing || t.Phase == Stopping):
		t.failStop(fmt.Sprintf("stop did not return within %v: abandoned", t.Manner.timeout(t.Limits)))
		t.abandon()
	}
}

// restartsInEpoch reports whether the active instance that is ending would start again under the same epoch.
func (s *state) restartsInEpoch() bool {
	isWanted := s.Goal.Want == Active && s.Goal.Epoch == s.Epoch && s.Epoch > s.Spent
	return isWanted && s.Role == app.Active && s.Then == Idle
}

// crash ends an instance that is broken, or has done its work: it gets its Stop, then the restart rules apply.
func (t *turn) crash(reason string, ended bool) {
	t.crashed("crashed: "+reason, ended)
	t.leave(Stopping)
}

// completes says whether an end is the last one, by the restart rule, and notes it. One that was in order has no error.
func (t *turn) completes(why string, ended bool) bool {
	rule := t.Limits.Restart
	if t.Role != app.Active || rule == Permanent || rule == Transient && !ended {
		return false
	}
	if t.Err = why; ended {
		t.Err = ""
	}
	if t.Goal.Epoch == t.Epoch { // a later one is another activation
		t.Then = Completed
	}
	return true
}

// startLost notes a start that failed, and whether another is allowed. However long each attempt took, all of them count
// until the instance has run for Within. A revoked entry is not attempted again.
func (t *turn) startLost(why string, ended bool) {
	if t.Cut || t.completes(why, ended) {
		return
	}
	t.Err = why
	t.noteCrash()
	t.Unstarted = int32(min(int(t.Unstarted), t.Limits.MaxRestarts)) + 1
	if int(t.Unstarted) > t.Limits.MaxRestarts {
		t.giveUp(fmt.Sprintf("%d starts failed", t.Unstarted))
	}
}

// startImpossible notes a start that no other attempt here would do better.
func (t *turn) startImpossible(why string) {
	if !t.Cut && !t.completes(why, false) {
		t.Err, t.Then = why, Failed
	}
}

// crashed notes the end of an instance whose start had succeeded, and whether a restart is allowed. The window is counted
// in time of running: otherwise crashes after slow starts would never be close enough together.
func (t *turn) crashed(why string, ended bool) {
	if t.Phase == Running && t.Step < len(t.Limits.Phases) {
		t.startLost(why, ended)
		return
	}
	if t.Cut || t.completes(why, ended) {
		return
	}
	t.Err = why
	t.noteCrash()
	if t.Phase == Running {
		ran := t.in.At.Sub(t.Since)
		t.Uptime += ran
		if ran >= t.Limits.Within {
			t.Unstarted = 0
		}
	}
	var recent []time.Duration
	for _, at := range t.Crashes {
		if t.Uptime-at < t.Limits.Within {
			recent = append(recent, at)
		}
	}
	if len(recent) >= t.Limits.MaxRestarts {
		t.Crashes = recent
		t.giveUp(fmt.Sprintf("%d restarts within %v", len(recent), t.Limits.Within))
		return
	}
	t.Crashes = append(recent, t.Uptime)
}

func (t *turn) giveUp(why string) {
	t.Then, t.Crashed, t.Resumes = Failed, false, false
	t.Err += " (gave up: " + why + ")"
}

// fail adds to the error that is reported.
func (t *turn) fail(why string) {
	if t.Err != "" {
		why = t.Err + "; " + why
	}
	t.Err = why
}

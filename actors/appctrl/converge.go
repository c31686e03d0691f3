package appctrl

import (
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
)

// converge makes the moves that bring the phase nearer to the goal, until a callback is under way or the goal is met.
func (t *turn) converge() {
	if t.Role == app.Active && t.ended(t.Term) {
		t.lose()
	}
	if t.Waits == ToStart { // the goal may have changed; if not, the wait begins again under its ticket
		t.Waits = 0
	}
	for t.advance() {
	}
	t.call()
}

// ended says whether nothing can be active under term any more.
func (t *turn) ended(term lease.Term) bool {
	return term == 0 || term <= t.Lapsed || term != t.in.Held
}

// lose stops an activation whose lease term has ended.
func (t *turn) lose() {
	switch t.Phase {
	case Starting:
		t.cutStart(LeaseLost)
	case Running:
		t.depart(t.afterLease(), LeaseLost)
	case Quiescing, Stopping:
		if t.Waits == ToStop || t.Manner == draining {
			t.Manner = abruptly
			t.do(revoke{Gen: t.Gen})
		}
	case Idle, Quiesced, Failed, Completed: // nothing is active
	}
}

// advance makes one move and says whether another may follow.
func (t *turn) advance() bool {
	switch t.Phase {
	case Starting, Quiescing, Stopping:
		return false // a callback is under way; its outcome is an event
	case Failed, Completed:
		if t.Down {
			return t.toAbsent()
		}
		return t.settle()
	case Idle, Running, Quiesced:
	}
	switch want := t.Goal.Want; {
	case t.Down || want == Absent:
		return t.toAbsent()
	case t.defersRestart():
		t.Resumes = t.Resumes || want == Active
		return t.settle()
	case want == Standby:
		return t.toStandby()
	case want == Active:
		return t.toActive()
	default:
		return t.toQuiesced()
	}
}

func (t *turn) toAbsent() bool {
	switch t.Phase {
	case Running:
		return t.depart(Stopping, "")
	case Quiesced:
		if t.Entered {
			t.Handover = nil
			return t.depart(Stopping, "")
		}
		left := t.Handover
		t.discard(false)
		t.Handover = left // the move may have ended without a successor
		return true
	case Failed, Completed:
		t.Phase, t.Role = Idle, app.Standby
		return true
	case Idle, Starting, Quiescing, Stopping:
	}
	t.settle()
	if t.Down && !t.Ended {
		t.Ended = true
		t.do(endController{})
	}
	return false
}

func (t *turn) toStandby() bool {
	if t.Phase == Running && t.Role == app.Active {
		return t.depart(Quiescing, "")
	}
	if t.Phase == Running {
		return t.settle()
	}
	return t.enter()
}

func (t *turn) toActive() bool {
	switch {
	case t.Phase == Running && t.Role == app.Active && t.Epoch == t.Goal.Epoch:
		return t.settle()
	case t.Goal.Epoch <= t.Spent: // lost, stopped or given up: never again under this epoch
		return t.settle()
	case t.ended(t.Goal.Term):
		return t.refuse()
	case t.Phase == Running && t.Role == app.Active: // a newer epoch is a new activation
		return t.depart(Quiescing, "")
	}
	return t.enter()
}

func (t *turn) toQuiesced() bool {
	if t.Phase == Running {
		t.Demotes = t.Demotes && !t.Goal.Anew
		return t.depart(Quiescing, "")
	}
	return t.settle()
}

// refuse answers a goal to be active whose lease term ended before the activation began.
func (t *turn) refuse() bool {
	t.Spent = max(t.Spent, t.Goal.Epoch)
	if t.Phase == Running {
		return t.depart(t.afterLease(), LeaseLost)
	}
	t.Err = LeaseLost
	if t.Phase == Quiesced && !t.Entered {
		t.discard(false)
		return true
	}
	return t.settle()
}

// start is the start that the goal asks for, or a restart if what it asks for has run.
func (t *turn) start() app.Start {
	start := t.Goal.start()
	if t.Ran == (entry{Role: start.Role, Running: true, Epoch: start.Epoch}) {
		return app.Start{Kind: app.Restart, Role: start.Role, Epoch: start.Epoch}
	}
	return start
}

// enter begins the role that the goal asks for, on a fresh value when there is none. It ends the moves of this step.
func (t *turn) enter() bool {
	if !t.mayEnter() {
		return false
	}
	t.Gen++
	if t.Born == 0 {
		t.Born = t.Gen
		t.do(spawnInstance{Gen: t.Gen})
	}
	start := t.start()
	t.Phase, t.Role, t.Epoch = Starting, start.Role, start.Epoch
	t.Term, t.Cut, t.Broken, t.Then, t.Handover = 0, false, "", Idle, nil
	t.Given, t.Has, t.Calling, t.Step, t.Gate, t.Done = t.Config, t.Config, false, 0, 0, false
	if t.Following != nil {
		t.Following = &following{Active: t.Following.Active, Maintain: t.Following.Maintain}
	}
	if start.Role == app.Active {
		t.Term, t.Acted, t.Resumes = t.Goal.Term, start.Epoch, false
	}
	t.Crashed, t.Lost = false, false
	t.do(enterRole{Gen: t.Gen, Start: start, Term: t.Term, Config: t.Config},
		arm{Gen: t.Gen, What: startDeadline, After: t.Limits.StartTimeout})
	t.tell()
	return false
}

// cutStart revokes the entry under way, if there is one, because of why. It is left as soon as it has started.
func (t *turn) cutStart(why string) {
	if t.Phase != Starting || t.Cut {
		return
	}
	t.Cut, t.Err, t.Ran = true, why, entry{}
	t.do(revoke{Gen: t.Gen})
	t.spend()
	t.tell()
}

// depart leaves the role on purpose, because of why, and not to return under the same epoch.
func (t *turn) depart(next Phase, why string) bool {
	t.Err, t.Ran, t.planned = why, entry{}, why == ""
	t.spend()
	t.leave(next)
	return false
}

// leave ends the role: the Context is revoked, after a drain if the stop is planned, and then Stop is called. Next is Quiescing or Stopping.
func (t *turn) leave(next Phase) {
	t.Gen++
	by := t.exit(next)
	t.Manner = mannerOf(&t.state, by, t.planned, t.unwell)
	t.WasPlanned, t.Lost = t.Manner == draining, false
	t.Phase, t.Calling = next, false
	if t.mayLeave(by) {
		t.callExit(by)
	}
	t.tell()
}

func (t *turn) callExit(by exit) {
	t.do(leaveRole{Gen: t.Gen, By: by, Manner: t.Manner}, arm{Gen: t.Gen, What: stopDeadline, After: t.Manner.timeout(t.Limits)})
}

// discard forgets the value.
func (t *turn) discard(abandon bool) {
	t.do(killInstance{Gen: t.Born, Abandon: abandon})
	t.Born, t.Entered, t.Cut, t.Broken, t.Handover, t.Calling = 0, false, false, "", nil, false
	t.Phase, t.Then, t.Unstopped, t.Demotes, t.Waits = t.Then, Idle, nil, false, 0
	if t.Phase == Idle {
		t.Role = app.Standby
	}
}

// spend makes the latest activation the last one under its epoch.
func (t *turn) spend() { t.Spent = max(t.Spent, t.Acted) }

// settle answers the goal with what is: the epoch becomes the goal's. It makes no move.
func (t *turn) settle() bool {
	if t.Phase == Running && t.Ran.Epoch == t.Epoch {
		t.Ran.Epoch = t.Goal.Epoch
	}
	if t.Phase == Idle && t.Goal.Epoch != t.Acted { // another activation has had its chance to take the handover
		t.Handover = nil
	}
	t.Epoch = t.Goal.Epoch
	t.tell()
	return false
}

// tell reports what changed, if anything did.
func (t *turn) tell() {
	r := Report{Instance: t.Instance, Phase: t.Phase, Role: t.Role, Epoch: t.Epoch, Handover: t.Handover, Err: t.Err, Config: t.Has}
	r.Outdated = t.Phase == Running && !t.Calling && t.Has != t.Given
	if t.Phase == Running {
		r.Follows, r.Maintenance = t.follows().Done, t.follows().MaintainDone
	}
	r.Crashed, r.Lost = t.defersRestart(), t.Lost && t.Err != ""
	if t.Unstopped != nil {
		r.StopFailed, r.Err = true, strings.TrimPrefix(t.Err+"; "+t.Unstopped.Err, "; ")
	}
	if t.Waits != 0 {
		r.Waits, r.Ticket = t.Waits, t.Ticket
	}
	if t.Waits == ToStart {
		r.Phase, r.Role, r.Epoch, r.Handover = Starting, t.Goal.start().Role, t.Goal.Epoch, nil
	}
	if r.Phase.rests() {
		t.spend()
	}
	if t.Phase == Running && t.Step < len(t.Limits.Phases) {
		r.Phase, r.Gen, r.Step = Starting, t.Gen, t.Step+1
	}
	if now := r.told(); now != t.Told {
		t.Told = now
	} else {
		return
	}
	t.do(tellReport{Report: r})
}

package appctrl

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/actors/app"
)

type (
	// Follow says which active runs; the zero Peer, that none does. A standby is told once of each, if it is an app.Follower.
	Follow struct{ Active app.Peer }
	// Maintain says whether the instance is in maintenance. Number rises with each change. An app.Maintainer that runs is told, and then
	// its report has the number.
	Maintain struct {
		Number uint64
		On     bool
	}
	// DeferRestarts says in which roles an instance is not restarted in place. After a crash or a failed start it is Idle and Crashed, unless
	// it has given up. An active one needs a newer epoch then, and a standby the end of the deferral.
	DeferRestarts struct{ Active, Standby bool }
	// Detach is a Shutdown that leaves the service of an app.Detacher running in its role.
	Detach struct{}
	// followed says that Follow or Maintain has returned; Err is empty when it has succeeded.
	followed struct {
		Gen uint64
		Err string
	}
	// maintain calls Maintainer.Maintain; followed follows.
	maintain struct {
		Gen uint64
		On  bool
	}
	// follow calls Follower.Follow; followed follows.
	follow struct {
		Gen    uint64
		Active app.Peer
	}
)

func (Follow) event()        {}
func (Maintain) event()      {}
func (DeferRestarts) event() {}
func (maintain) effect()     {}
func (Detach) event()        {}
func (followed) event()      {}
func (follow) effect()       {}

func (e Follow) String() string   { return fmt.Sprintf("follow %s e%d", e.Active.Member, e.Active.Epoch) }
func (e Maintain) String() string { return fmt.Sprintf("maintain %d %v", e.Number, e.On) }
func (e maintain) String() string { return fmt.Sprintf("call Maintain #%d %v", e.Gen, e.On) }
func (Detach) String() string     { return "detach" }

func (e DeferRestarts) String() string {
	return fmt.Sprintf("defer restarts: active %v, standby %v", e.Active, e.Standby)
}

func (e followed) String() string {
	return strings.TrimSuffix(fmt.Sprintf("followed #%d: %s", e.Gen, e.Err), ": ")
}

func (e follow) String() string {
	return fmt.Sprintf("call Follow #%d %s e%d", e.Gen, e.Active.Member, e.Active.Epoch)
}

// An exit is the callback by which a role is left.
type exit uint8

const (
	byStop exit = iota
	byDemote
	byDetach
)

func (e exit) String() string { return [...]string{"Stop", "Demote", "Detach"}[e] }

// following is what an instance knows of the active and of maintenance. It is never changed in place.
type following struct {
	Active     app.Peer // that runs
	Told, Done uint64   // the epochs for which Follow was called in this role, and has succeeded

	Maintain                   Maintain
	MaintainTold, MaintainDone uint64 // likewise, by number
}

func (t *turn) follows() following {
	if t.Following == nil {
		return following{}
	}
	return *t.Following
}

// noteCrash remembers that the instance has ended in the role that its goal asks for.
func (t *turn) noteCrash() {
	t.Crashed = t.Goal.Want == Standby || (t.Goal.Want == Active && t.Role == app.Active && t.Epoch == t.Goal.Epoch)
}

// defersRestart says whether an instance that has crashed stays Idle.
func (t *turn) defersRestart() bool {
	deferred := (t.Goal.Want == Active && t.Deferred.Active) || (t.Goal.Want == Standby && t.Deferred.Standby)
	return deferred && t.Crashed && t.Phase == Idle
}

// exit chooses the callback for the way from the present phase to the next.
func (t *turn) exit(next Phase) exit {
	switch {
	case next == Quiescing && t.Demotes:
		return byDemote
	case t.Detaches && (t.Phase == Running || t.Phase == Quiesced):
		return byDetach
	}
	return byStop
}

// afterLease is the phase in which an instance leaves a role for which it has no lease.
func (t *turn) afterLease() Phase {
	if t.Demotes {
		return Quiescing
	}
	return Stopping
}

// demoting says whether App.Stop is still to come if the callback under way fails.
func (t *turn) demoting() bool { return t.Phase == Quiescing && t.Demotes }

// mustFollow says whether a standby that has started has yet to be told of the active.
func (t *turn) mustFollow() bool {
	f := t.follows()
	return t.Role == app.Standby && t.Step == len(t.Limits.Phases) && f.Active.Epoch != 0 && f.Active.Epoch != f.Told
}

func (t *turn) follow() {
	f := t.follows()
	f.Told = f.Active.Epoch
	t.Following, t.Calling = &f, true
	t.do(follow{Gen: t.Gen, Active: f.Active}, arm{Gen: t.Gen, What: followDeadline, After: t.Limits.StartTimeout})
}

func (t *turn) mustMaintain() bool { return t.follows().Maintain.Number != t.follows().MaintainTold }

func (t *turn) maintain() {
	f := t.follows()
	f.MaintainTold = f.Maintain.Number
	t.Following, t.Calling = &f, true
	t.do(maintain{Gen: t.Gen, On: f.Maintain.On}, arm{Gen: t.Gen, What: followDeadline, After: t.Limits.StartTimeout})
}

// informing names the one of the two callbacks that is under way.
func (t *turn) informing() string {
	if f := t.follows(); f.MaintainTold != f.MaintainDone {
		return "maintain"
	}
	return "follow"
}

func (t *turn) followed(ev followed) {
	if !t.Calling || ev.Gen != t.Gen {
		return
	}
	t.Calling = false
	t.do(disarm{})
	if ev.Err != "" {
		t.crash(t.informing()+": "+ev.Err, false)
		return
	}
	f := t.follows()
	f.Done, f.MaintainDone = f.Told, f.MaintainTold
	t.Following = &f
	t.tell()
}

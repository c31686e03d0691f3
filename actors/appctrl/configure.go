package appctrl

import "github.com/gendac/gendac/actors/app"

// call begins the callback that a running instance is due, one at a time: the next phase of its start, or the news of a
// configuration that it does not have, or of another active. Any other instance finds that when it enters a role.
func (t *turn) call() {
	switch {
	case t.Phase != Running || t.Calling:
	case t.Step < t.Gate:
		t.Calling = true
		t.do(enterPhase{Gen: t.Gen, Name: t.Limits.Phases[t.Step], Start: t.start()}, arm{Gen: t.Gen, What: phaseDeadline, After: t.Limits.StartTimeout})
	case t.Given != t.Config:
		t.Given, t.Calling = t.Config, true
		t.do(reconfigure{Gen: t.Gen, Config: t.Config}, arm{Gen: t.Gen, What: configDeadline, After: t.Limits.StartTimeout})
	case t.mustMaintain():
		t.maintain()
	case t.mustFollow():
		t.follow()
	}
}

// reached notes a step of the start that has succeeded. After the last one the instance runs.
func (t *turn) reached() {
	if t.Step == len(t.Limits.Phases) {
		t.Err, t.Since = "", t.in.At
		t.Ran = entry{Role: t.Role, Running: true, Epoch: t.Epoch}
	}
	t.tell()
}

// proceed lets the next phase begin, if it is meant for this attempt and this step of it.
func (t *turn) proceed(ev Proceed) {
	if t.Phase == Running && ev.Gen == t.Gen && ev.Step == t.Step+1 && t.Step < len(t.Limits.Phases) {
		t.Gate = ev.Step
	}
}

func (t *turn) phased(ev phased) {
	if !t.Calling || ev.Gen != t.Gen {
		return
	}
	t.Calling = false
	t.do(disarm{})
	if ev.Err != "" {
		t.startLost("phase "+t.Limits.Phases[t.Step]+": "+ev.Err, false)
		t.leave(Stopping)
		return
	}
	t.Step++
	t.reached()
}

// configured takes the answer of an instance that was told. A standby that has to start again does so in place, like after a crash that
// does not count. An active one goes on: somebody else decides when it may stop.
func (t *turn) configured(ev configured) {
	if !t.Calling || ev.Gen != t.Gen {
		return
	}
	t.Calling = false
	t.do(disarm{})
	switch {
	case ev.Restart && t.Role == app.Active:
		t.tell()
	case ev.Restart:
		t.Err = "starts again for its new configuration"
		t.leave(Stopping)
	case ev.Err != "":
		t.crash("configuration: "+ev.Err, false)
	default:
		t.Has = t.Given
		t.tell()
	}
}

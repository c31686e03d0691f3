package appctrl

// A tenure lasts from the first entry into a role until the instance is dismissed: see app.Context.Dismissed.
type tenure struct{ over chan struct{} }

// begin returns the channel of the present tenure, and begins one if there is none.
func (t *tenure) begin() <-chan struct{} {
	if t.over == nil {
		t.over = make(chan struct{})
	}
	return t.over
}

// follow ends the tenure if the state dismisses the instance.
func (t *tenure) follow(s state) {
	if s.Down || s.Goal.Want == Absent || s.Phase == Failed || s.Phase == Completed {
		t.end()
	}
}

func (t *tenure) end() {
	if t.over != nil {
		close(t.over)
		t.over = nil
	}
}

package moving

// A Unit is what a unit of entities knows of itself.
type Unit struct {
	Group     string
	Place     string // that it has opened
	IsSettled bool   // it has keys, or has opened the place that its group has declared
	IsChecked bool   // its member can follow this move
}

// A Duty says what a unit does about its keys.
type Duty uint8

// The duties.
const (
	Serve Duty = iota
	Pause      // give up all keys, and say so
	Wait       // neither claim nor give up any
)

// DutyOf pauses the groups that stay in the source too, because they could still send a durable message to one that moves.
func DutyOf(r Record, u Unit) Duty {
	switch {
	case !u.IsSettled:
		return Wait
	case r.Phase != Paused || u.Place != r.Source():
		return Serve
	case r.Moves(u.Group) && !u.IsChecked:
		return Wait
	}
	return Pause
}

// Claims counts the units of a group that may act.
type Claims struct {
	Serving, Paused int
}

// IsStill reports whether a group lets the last pass begin. One that moves needs a unit which has found that it can follow.
func (r Record) IsStill(group string, c Claims) bool {
	return c.Serving == 0 && (c.Paused > 0 || !r.Moves(group))
}

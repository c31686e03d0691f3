package admission

// A Standing is what a member knows of a name that its specification does not list.
type Standing struct {
	InGroup bool // it votes or learns: it was removed, and hands over what it has
	Vouched bool // another member, whose records may be later, has said that it is a member
	InFile  bool // this member was started with it
	Led     bool // this member has a leader
}

// Heard reports whether the name counts as a member all the same. The file counts only without a leader: the records may be old then.
func (s Standing) Heard() bool { return s.InGroup || s.Vouched || (s.InFile && !s.Led) }

package spec

// checkThin refuses a thin type whose members would have to vote.
func (s *Spec) checkThin(field string, t MemberType) error {
	problem := ""
	switch {
	case !t.Thin:
		return nil
	case !t.Open:
		problem = "is for an open type: say open: true"
	case t.Votes:
		problem = "a member without a replica cannot vote: give votes: true to another type"
	case s.ServerType() == "" && s.Nameless():
		problem = "thin members need servers: give another type votes: true"
	default:
		return nil
	}
	return &Error{Field: field + ".thin", Value: "true", Problem: problem}
}

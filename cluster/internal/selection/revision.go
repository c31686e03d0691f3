package selection

import "github.com/gendac/gendac/cluster/model"

// doubted reports whether the unit has failed lately on another process of a member's revision. That may be the fault of the revision, so
// members of other revisions are chosen first.
func (u *Unit) doubted(name string) bool {
	for i := range u.Order.Failures {
		f := &u.Order.Failures[i]
		if !f.Lost && u.Now.Before(PreferAgain(*f)) && u.sameRevision(f.Member.Name, name) {
			return true
		}
	}
	return false
}

func (u *Unit) sameRevision(a, b string) bool {
	revision := u.revisionOf(a)
	return revision != "" && revision == u.revisionOf(b)
}

func (u *Unit) revisionOf(name string) string {
	if s := u.Roster.Seat(name); s != nil {
		return s.Spec.Labels[model.RevisionLabel]
	}
	return ""
}

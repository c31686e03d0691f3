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

// unproven reports whether a member's process has yet to show that its release works. It gets a place only by a command, or if no other
// member can have it.
func (u *Unit) unproven(name string) bool {
	s := u.Roster.Seat(name)
	return s != nil && s.Program != nil && s.Program.Unproven
}

// RisksMore reports whether a move would take the running unit from a proven process to one that is not.
func (u *Unit) RisksMore(to model.Member) bool {
	return u.unproven(to.Name) && !u.unproven(u.Order.Active.Member.Name)
}

// isCanary reports whether the running unit is needed where it is, for the trial of a revision.
func (u *Unit) isCanary() bool {
	holder := u.Order.Active.Member.Name
	return u.unproven(holder) && u.revisionOf(holder) != ""
}

// hasOtherRevision reports whether a member has another revision than the unit's active. Revisions have no order, so it may be unable to read
// what the active has migrated, however new its process is.
func (u *Unit) hasOtherRevision(name string) bool {
	theirs, ours := u.revisionOf(name), u.revisionOf(u.Order.Active.Member.Name)
	return theirs != "" && ours != "" && theirs != ours
}

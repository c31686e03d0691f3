package leader

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// formers are the proofs of ends that members have brought from their data directories: see store.MemberRecord.Ended. The leader passes them
// to its group, whose view then shows them like those that a guard has sent.
type formers struct {
	inherited map[model.Member]bool // the processes that had records when the term began; older ones hold nothing
	pending   map[model.Member]bool // the processes whose proofs have not been passed on in this term
}

// beginFormers starts a term, whose group may know none of the proofs.
func (l *leader) beginFormers() {
	l.formers = formers{}
	if l.term == 0 {
		return
	}
	l.formers = formers{inherited: maps.Clone(l.heard), pending: map[model.Member]bool{}}
	for _, r := range l.said {
		l.formers.note(r)
	}
}

func (f *formers) note(r store.MemberRecord) {
	if f.pending != nil && len(r.Ended) > 0 {
		f.pending[r.Member] = true
	} else {
		delete(f.pending, r.Member)
	}
}

// passOnEnds waits with each proof until its bearer can have units. Otherwise the first member that is back would get those of all.
func (l *leader) passOnEnds() {
	if len(l.formers.pending) == 0 {
		return
	}
	up := upMembers(l.spec, l.facts.Members)
	for _, bearer := range slices.SortedFunc(maps.Keys(l.formers.pending), model.Member.Compare) {
		if !up[bearer] {
			continue
		}
		delete(l.formers.pending, bearer)
		for _, incarnation := range l.said[bearer].Ended {
			former := model.Member{Name: bearer.Name, Incarnation: incarnation}
			if l.formers.inherited[former] || l.heard[former] || l.plan.Mentions(former) {
				l.do(provenEnd{former})
			}
		}
	}
}

// provenEnd tells the group that nothing of a process runs any more.
type provenEnd struct{ member model.Member }

func (provenEnd) effect() {}

func (e provenEnd) String() string { return fmt.Sprint("proven end of ", e.member) }

package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/model"
)

// doubted says whether the record of a unit with copies of its data is missing, or is from a backup. It lasts until the next activation.
func (cs *copies) doubted() bool {
	s := cs.service()
	if s.Holder != "" && !s.Restored {
		return false
	}
	return cs.of.rules.Standbys > 0 || slices.ContainsFunc(cs.probed(), cs.replicates)
}

// comparesCopies says whether the next active is chosen by comparing all copies with each other.
func (cs *copies) comparesCopies() bool {
	return cs.doubted() && slices.ContainsFunc(cs.probed(), func(name string) bool { return cs.record(name).Compares() })
}

// copiesOf returns what promotion.Record.Copies needs: the copies of all candidates if the record is doubted, otherwise the followers'.
func (cs *copies) copiesOf(application string) (all []promotion.Copy) {
	if !cs.doubted() {
		for _, name := range cs.service().Followers {
			all = append(all, promotion.Copy{Member: name, Probe: cs.of.probe(cs.who.up(name), application)})
		}
		return all
	}
	for seat := range cs.choice.Candidates() {
		c := cs.copyAt(cs.who.up(seat.Name), application)
		c.Member = seat.Name
		all = append(all, c)
	}
	return all
}

// unseenAt returns the members whose copies the record knows nothing of, once a member is activated.
func (cs *copies) unseenAt(next model.Member) []string {
	unseen := slices.Clone(cs.service().Unseen)
	if cs.doubted() {
		for _, name := range cs.probed() {
			unseen = append(unseen, cs.record(name).Unprobed()...)
		}
	}
	slices.Sort(unseen)
	return slices.DeleteFunc(slices.Compact(unseen), func(name string) bool { return name == next.Name })
}

// keepsHistory says whether a member refuses to follow the running active, because it has a history of which the record does not know.
func (cs *copies) keepsHistory(member model.Member, application string) bool {
	s := cs.service()
	if cs.choice.LacksActive() || s.Runs != cs.by.Epoch {
		return false
	}
	verdict := promotion.KeepsHistory(s.Marks[application], cs.of.probe(member, application), promotion.StandingOf(s, member.Name))
	return verdict.Code == promotion.Unrecorded
}

// isSuperseded says whether another member is known to have later data.
func (cs *copies) isSuperseded(member model.Member) bool {
	return cs.judge(member, promotion.Failover).Code == promotion.Superseded
}

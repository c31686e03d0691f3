package planner

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The alarms of units with probes.
const (
	NotPromotable   = model.AlarmNotPromotable   // a standby could not take over by its probe, or a unit has no active because nobody can
	ActiveElsewhere = model.AlarmActiveElsewhere // a service is active on a member that has no activation for it
)

// forces says whether somebody wants the unit at a member whatever its probes say.
func (t *turn) forces(member model.Member) bool {
	w, o := t.asked.order, &t.order
	return w != nil && w.Force && (t.choice.CalledTo(member.Name) || w.ID == o.Wish && o.Quiesce && o.Target == member)
}

func (t *turn) forceCommand(name string) string {
	return fmt.Sprintf("To promote it anyway, and lose what it lacks: gendac move %v %s --force", t.name, name)
}

// unpromotable says why the probes speak against a member as the next active; empty if they do not. With lost, the present one cannot
// hand over.
func (t *turn) unpromotable(member model.Member, lost bool) string {
	if len(t.probed()) == 0 || t.forces(member) {
		return ""
	}
	for _, name := range t.probed() {
		if why := t.objection(member, name, lost); why != "" {
			return name + " at " + member.Name + " " + why
		}
	}
	if t.choice.LacksActive() && t.service().Survey.For != "" && !t.answered(member) {
		return member.Name + " has not been probed since the unit lost its active"
	}
	return ""
}

func (t *turn) objection(member model.Member, name string, lost bool) string {
	p, m, s := t.probe(member, name), t.mark(name), t.service()
	holds := s.Holder == member.Name
	switch {
	case p.Role == "":
		return "is in an unknown state: " + cmp.Or(p.Reason, "its probe does not say")
	case p.Role == app.FoundActive && (t.unguarded() == member.Name || holds && !t.choice.LacksActive()):
		return ""
	case p.Role == app.FoundActive && !p.Stale:
		return "is active without an order"
	case p.Unpromotable:
		return "is not promotable: " + cmp.Or(p.Reason, "its probe says so")
	case s.Holder == "":
		return ""
	case holds && p.Role == app.FoundStopped && !p.HasPosition && !t.mayWake(member):
		return "" // only its start can tell, and nobody has had more
	case m.HasPosition && !p.HasPosition:
		return "does not tell its position"
	case lost && m.HasSync && (holds || slices.Contains(m.Sync, member.Name) || t.hasAllOfUnstarted(member, name)):
		return ""
	case !t.shares(member.Name):
		return "has not followed " + s.Holder + ", which was active last"
	case lost && m.HasSync:
		return "is not in sync with " + s.Holder + ", which may have acknowledged writes without it"
	case m.HasPosition && p.Position < m.Position:
		return fmt.Sprintf("is too far behind: at %d, and %s had %d in epoch %d", p.Position, s.Holder, m.Position, m.Epoch)
	case holds, lost && m.HasPosition:
		return ""
	}
	r, _ := t.report(member, name, 0)
	if most := t.rules.Services.MaxLag; p.HasLag && r.Lag > most {
		return fmt.Sprintf("is %v behind, and max_lag is %v", spec.Duration(r.Lag), spec.Duration(most))
	}
	if !p.HasLag && !m.HasPosition && t.rules.MaxLag > 0 && t.replicates(name) {
		return "tells neither a position nor a lag, and the group has a max_lag"
	}
	return ""
}

// hasAllOfUnstarted says whether the latest activation has ended before it ran, and a member has all that it has.
func (t *turn) hasAllOfUnstarted(member model.Member, name string) bool {
	last := t.last()
	if last == nil || t.service().Runs == last.Epoch || !t.shares(member.Name) || !t.ended(last) {
		return false
	}
	p := t.probe(last.Member, name)
	return isFinal(p) && p.HasPosition && t.probe(member, name).Position >= p.Position
}

// promotable yields those of the members whom the probes allow: who is forced, then the furthest. Equals keep their order.
func (t *turn) promotable(members iter.Seq[model.Member]) iter.Seq[model.Member] {
	var all []model.Member
	for member := range members {
		if !slices.Contains(all, member) && t.unpromotable(member, t.choice.LacksActive()) == "" {
			all = append(all, member)
		}
	}
	slices.SortStableFunc(all, func(a, b model.Member) int {
		order := first(t.forces(b)) - first(t.forces(a))
		for _, name := range t.probed() {
			p, q := t.probe(a, name), t.probe(b, name)
			order = cmp.Or(order, first(q.HasPosition)-first(p.HasPosition), cmp.Compare(q.Position, p.Position))
		}
		return order
	})
	return slices.Values(all)
}

// awaitsForce says why a unit has no active although a member could have it but for its probes; empty if that is not why.
func (t *turn) awaitsForce() string {
	if len(t.probed()) == 0 || t.halted != nil {
		return ""
	}
	var refused []model.Member
	var whys []string
	for member := range t.able() {
		why := t.unpromotable(member, true)
		if why == "" {
			return ""
		}
		if !slices.Contains(refused, member) && len(whys) < maxWhys/2 {
			refused, whys = append(refused, member), append(whys, why)
		}
	}
	if len(refused) == 0 {
		return ""
	}
	name := t.probed()[0]
	best := slices.MaxFunc(refused, func(a, b model.Member) int {
		return cmp.Or(first(t.shares(a.Name))-first(t.shares(b.Name)), cmp.Compare(t.probe(a, name).Position, t.probe(b, name).Position))
	})
	return fmt.Sprintf("%s. To promote %s anyway, and lose what it lacks: gendac move %v %[2]s --force", strings.Join(whys, "; "), best.Name, t.name)
}

// whyStray names a service that is active in the wrong place; empty if none is.
func (t *turn) whyStray() string {
	for _, member := range t.service().Strays {
		if name := t.strayAt(member); name != "" {
			return fmt.Sprintf("%s at %s has no activation, and its probe says %v", name, member.Name, t.probe(member, name))
		}
	}
	return ""
}

// alarmService tells of services in the wrong place, and of standbys that have been of no use for max_lag.
func (t *turn) alarmService() {
	if why := t.whyStray(); why != "" {
		t.raise(ActiveElsewhere, why+". It is told to leave that role, and nobody is promoted before it has")
	}
	if len(t.probed()) == 0 || !t.settled() || t.trials.assumed {
		return
	}
	for _, member := range t.order.Standby {
		why := t.unpromotable(member, true)
		if why == "" || !t.ready(member) {
			continue
		}
		if stage := (Stage{What: ToQualify, Member: member}); t.outlasted(stage) {
			t.raise(NotPromotable, why+", so it would not take over. "+t.forceCommand(member.Name))
		}
	}
}

// longBehind says why a switchover to a standby is refused rather than put off; empty if it is not.
func (t *turn) longBehind(member model.Member) string {
	if t.unpromotable(member, false) == "" || !t.over(Stage{What: ToQualify, Member: member}) {
		return ""
	}
	return t.behind(member)
}

// usableFirst returns the standbys from the first on that the probes allow to take over; all if none is.
func (t *turn) usableFirst(standbys []model.Member) []model.Member {
	if i := slices.IndexFunc(standbys, t.usable); i > 0 && len(t.probed()) > 0 {
		return standbys[i:]
	}
	return standbys
}

// outlasted stays in a stage, and says whether that is over. If not, it asks for a turn then.
func (t *turn) outlasted(stage Stage) bool {
	if !slices.ContainsFunc(t.kept, stage.is) {
		t.wakeAt(t.remember(stage))
	}
	return t.over(stage)
}

// positions is what the probes have found at a member, in brackets; nothing without probes.
func (t *turn) positions(member model.Member) string {
	var texts []string
	for _, name := range t.probed() {
		if p := t.probe(member, name); p != &unprobed {
			texts = append(texts, name+": "+p.String())
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return " [" + strings.Join(texts, "; ") + "]"
}

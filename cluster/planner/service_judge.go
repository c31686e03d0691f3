package planner

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/promotion"
	"github.com/gendac/gendac/cluster/model"
)

// The alarms of units with probes.
const (
	NotPromotable   = model.AlarmNotPromotable   // a standby could not take over by its probe, or a unit has no active because nobody can
	ActiveElsewhere = model.AlarmActiveElsewhere // a service is active on a member that has no activation for it
)

// forces says whether somebody wants the unit at a member whatever its probes say.
func (t *turn) forces(member model.Member) bool {
	w, o := t.asked.Command, &t.order
	return w != nil && w.Force && (t.choice.CalledTo(member.Name) || w.ID == o.Wish && o.Quiesce && o.Target == member)
}

// wasForced is forces at the moment of the activation, when the wish counts as begun.
func (t *turn) wasForced(member model.Member) bool {
	w := t.asked.Command
	return t.forces(member) || (w != nil && w.Force && w.Member == member.Name && w.ID == t.order.Wish)
}

// A dataVerdict is the first objection to a member's data, and the application that it is about. Without an application, NotProbed says
// that the member has yet to answer the survey.
type dataVerdict struct {
	promotion.Verdict
	app string
}

func (v dataVerdict) eligible() bool { return v.Code == promotion.Eligible }

func occasion(lost bool) promotion.Occasion {
	if lost {
		return promotion.Failover
	}
	return promotion.Switchover
}

// judge asks whether the data of a member is fit to be active.
func (t *turn) judge(member model.Member, occasion promotion.Occasion) dataVerdict {
	if len(t.probed()) == 0 || t.forces(member) {
		return dataVerdict{}
	}
	for _, name := range t.probed() {
		if v := promotion.Judge(t.record(name), t.copyAt(member, name), occasion); v.Code != promotion.Eligible {
			return dataVerdict{v, name}
		}
	}
	if t.choice.LacksActive() && t.service().Survey.For != "" && !t.answered(member) {
		return dataVerdict{Verdict: promotion.Verdict{Code: promotion.NotProbed}}
	}
	return dataVerdict{}
}

// qualifies says whether the probes allow a member to be the next active. With lost, the present one cannot hand over.
func (t *turn) qualifies(member model.Member, lost bool) bool {
	return t.judge(member, occasion(lost)).eligible()
}

// record gathers what is known about the data of an application.
func (t *turn) record(application string) promotion.Record {
	s := t.service()
	r := promotion.Record{
		Holder: s.Holder, Followers: s.Followers, Mark: t.mark(application), Replicated: slices.ContainsFunc(t.probed(), t.replicates),
		MaxLag: t.rules.Services.MaxLag, NeedsLag: t.rules.MaxLag > 0 && t.replicates(application),
	}
	for _, name := range r.Mark.Sync {
		r.Synchronous = append(r.Synchronous, t.probe(t.up(name), application))
	}
	switch last := t.last(); {
	case s.Runs == t.order.Epoch:
	case last != nil && t.ended(last):
		r.Unstarted = t.probe(last.Member, application)
	case last == nil && s.Restart.Epoch != 0:
		r.Unstarted = t.probe(s.Restart.Member, application)
	}
	return r
}

func (t *turn) copyAt(member model.Member, application string) promotion.Copy {
	r, _ := t.report(member, application, 0)
	c := promotion.Copy{Member: member.Name, Probe: t.probe(member, application), Lag: r.Lag}
	holds := t.service().Holder == member.Name
	c.Serves = t.unguarded() == member.Name || (holds && !t.choice.LacksActive())
	c.Wakes = holds && t.mayWake(member)
	return c
}

// promotable yields those of the members whom the probes allow: who is forced, who restarts in place with all that it had, then the
// furthest. Equals keep their order.
func (t *turn) promotable(members iter.Seq[model.Member]) iter.Seq[model.Member] {
	var all []model.Member
	for member := range members {
		if !slices.Contains(all, member) && t.qualifies(member, t.choice.LacksActive()) {
			all = append(all, member)
		}
	}
	slices.SortStableFunc(all, func(a, b model.Member) int {
		return cmp.Or(first(t.forces(b))-first(t.forces(a)), first(t.restartsIntact(b))-first(t.restartsIntact(a)), t.compareData(a, b))
	})
	return slices.Values(all)
}

// compareData is negative if the data of the first member has come further.
func (t *turn) compareData(a, b model.Member) (order int) {
	for _, name := range t.probed() {
		order = cmp.Or(order, promotion.Compare(t.mark(name), t.probe(a, name), t.probe(b, name)))
	}
	return order
}

// awaitsForce says why a unit has no active although a member could have it but for its probes; empty if that is not why.
func (t *turn) awaitsForce() string {
	if len(t.probed()) == 0 || t.asked.Halted != nil {
		return ""
	}
	var refused []model.Member
	var whys []string
	for member := range t.able() {
		if t.qualifies(member, true) {
			return ""
		}
		if !slices.Contains(refused, member) && len(whys) < maxWhys/2 {
			refused, whys = append(refused, member), append(whys, t.unpromotable(member, true))
		}
	}
	if len(refused) == 0 {
		return ""
	}
	best := slices.MinFunc(refused, func(a, b model.Member) int {
		return cmp.Or(first(t.isForeign(a))-first(t.isForeign(b)), first(t.shares(b.Name))-first(t.shares(a.Name)), t.compareData(a, b))
	})
	if t.isForeign(best) {
		return fmt.Sprintf("%s. Bring a member with the data back, or restore it. To give all of it up: gendac move %v %s --force",
			strings.Join(whys, "; "), t.name, best.Name)
	}
	return fmt.Sprintf("%s. To promote %s anyway, and lose what it lacks: gendac move %v %[2]s --force", strings.Join(whys, "; "), best.Name, t.name)
}

// isForeign says whether a member has none of the unit's data.
func (t *turn) isForeign(member model.Member) bool {
	code := t.judge(member, promotion.Failover).Code
	return code == promotion.Empty || code == promotion.OtherData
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
	if len(t.probed()) == 0 || !t.settled() {
		return
	}
	for _, member := range t.order.Standby {
		if !t.ready(member) || t.qualifies(member, true) || t.isReserve(member) {
			continue
		}
		if stage := (Stage{What: ToQualify, Member: member}); t.outlasted(stage) {
			t.raise(NotPromotable, t.unpromotable(member, true)+", so it would not take over. "+t.forceCommand(member.Name))
		}
	}
}

// isReserve says whether a standby keeps up, and is not synchronous only because another one is.
func (t *turn) isReserve(member model.Member) bool {
	takesOver := func(other model.Member) bool { return t.ready(other) && t.qualifies(other, true) }
	return t.judge(member, promotion.Failover).Code == promotion.NotInSync && t.qualifies(member, false) && slices.ContainsFunc(t.order.Standby, takesOver)
}

// leaveUnwritable moves a unit whose active has been unable to take writes for max_lag to a standby that has all its writes.
func (t *turn) leaveUnwritable() {
	name, unwritable := t.unwritable()
	if !unwritable {
		return
	}
	holder := t.order.Active.Member
	if !t.outlasted(Stage{What: ToQualify, Epoch: t.order.Epoch}) {
		return
	}
	why := name + " at " + holder.Name + " cannot take writes: " + cmp.Or(t.probe(holder, name).Reason, "its probe says so")
	next, found := t.instead(holder)
	if !found || t.asked.Locked != nil || !t.warm(next, why+", and its successor has to stand by first") {
		t.raise(NotActive, why)
		return
	}
	t.avoid(model.Failure{Member: holder, Epoch: t.order.Epoch, Err: why, Active: true, Definition: t.rules.Definition}, why)
	t.quiesce(next, why)
}

// unwritable returns an application of the running active that cannot take writes.
func (t *turn) unwritable() (application string, found bool) {
	for _, name := range t.probed() {
		if t.settled() && t.probe(t.order.Active.Member, name).Unwritable {
			return name, true
		}
	}
	return "", false
}

// longBehind says why a switchover to a standby is refused rather than put off; empty if it is not.
func (t *turn) longBehind(member model.Member) string {
	if t.qualifies(member, false) || !t.over(Stage{What: ToQualify, Member: member}) {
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

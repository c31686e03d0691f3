package planner

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// The alarms of units with probes.
const (
	NotPromotable   = model.AlarmNotPromotable   // a standby could not take over by its probe, or a unit has no active because nobody can
	ActiveElsewhere = model.AlarmActiveElsewhere // a service is active on a member that has no activation for it
)

// forces says whether somebody wants the unit at a member whatever its probes say.
func (cs *copies) forces(member model.Member) bool {
	w, o := cs.asked.Command, cs.by
	return w != nil && w.Force && (cs.choice.CalledTo(member.Name) || w.ID == o.Wish && o.Quiesce && o.Target == member)
}

// wasForced is forces at the moment of the activation, when the wish counts as begun.
func (cs *copies) wasForced(member model.Member) bool {
	w := cs.asked.Command
	return cs.forces(member) || (w != nil && w.Force && w.Member == member.Name && w.ID == cs.by.Wish)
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
func (cs *copies) judge(member model.Member, occasion promotion.Occasion) dataVerdict {
	if len(cs.probed()) == 0 || cs.forces(member) {
		return dataVerdict{}
	}
	for _, name := range cs.probed() {
		if cs.keepsHistory(member, name) {
			return dataVerdict{promotion.Verdict{Code: promotion.Unrecorded}, name}
		}
		if v := promotion.Judge(cs.record(name), cs.copyAt(member, name), occasion); v.Code != promotion.Eligible {
			return dataVerdict{v, name}
		}
	}
	if cs.choice.LacksActive() && cs.service().Survey.For != "" && !cs.answered(member) {
		return dataVerdict{Verdict: promotion.Verdict{Code: promotion.NotProbed}}
	}
	return dataVerdict{}
}

// qualifies says whether the probes allow a member to be the next active. With lost, the present one cannot hand over.
func (cs *copies) qualifies(member model.Member, lost bool) bool {
	return cs.judge(member, occasion(lost)).eligible()
}

// record gathers what is known about the data of an application.
func (cs *copies) record(application string) promotion.Record {
	s := cs.service()
	r := promotion.Record{
		Holder: s.Holder, Followers: s.Followers, Mark: cs.mark(application), Replicated: slices.ContainsFunc(cs.probed(), cs.replicates),
		MaxLag: cs.of.rules.Services.MaxLag, NeedsLag: cs.of.rules.MaxLag > 0 && cs.replicates(application),
	}
	r.Doubted, r.Copies = cs.doubted(), cs.copiesOf(application)
	r.Own = cs.of.probe(cs.who.up(s.Holder), application)
	r.Withheld = slices.ContainsFunc(cs.of.reports, func(report record.Report) bool {
		p := report.Probe
		return p != nil && report.Instance.App == application && p.Unpromotable && !p.Empty
	})
	for _, name := range r.Mark.Sync {
		r.Synchronous = append(r.Synchronous, cs.of.probe(cs.who.up(name), application))
	}
	switch last := cs.last(); {
	case s.Runs == cs.by.Epoch:
	case last != nil && cs.ended(last):
		r.Unstarted = cs.of.probe(last.Member, application)
	case last == nil: // also when the restart has been given up because of this very successor
		r.Unstarted = r.Own
	}
	return r
}

func (cs *copies) copyAt(member model.Member, application string) promotion.Copy {
	r, _ := cs.of.report(member, application, 0)
	c := promotion.Copy{Member: member.Name, Probe: cs.of.probe(member, application), Lag: r.Lag}
	holds := cs.service().Holder == member.Name
	c.Serves = cs.unguarded() == member.Name || (holds && !cs.choice.LacksActive())
	c.Wakes = holds && (cs.mayWake(member) || !cs.choice.Fit(member)) // an unfit member is activated only to adopt what runs
	c.Wakes = c.Wakes || (cs.doubted() && cs.mayWake(member))
	return c
}

// promotable yields those of the members whom the probes allow: who is forced, who restarts in place with all that it had, then the
// furthest, then who wrote last. Equals keep their order.
func (cs *copies) promotable(members iter.Seq[model.Member]) iter.Seq[model.Member] {
	var all []model.Member
	for member := range members {
		if !slices.Contains(all, member) && cs.qualifies(member, cs.choice.LacksActive()) {
			all = append(all, member)
		}
	}
	slices.SortStableFunc(all, func(a, b model.Member) int {
		return cmp.Or(
			first(cs.forces(b))-first(cs.forces(a)),
			first(cs.restartsIntact(b))-first(cs.restartsIntact(a)),
			cs.compareData(a, b),
			first(cs.wroteLast(b))-first(cs.wroteLast(a)),
		)
	})
	return slices.Values(all)
}

// wroteLast says whether a member has written the named history of a unit that is stopped. A start there keeps what is not replicated.
func (cs *copies) wroteLast(member model.Member) bool {
	return (cs.last() == nil || cs.doubted()) && slices.ContainsFunc(cs.probed(), func(name string) bool {
		m := cs.mark(name)
		return m.History != "" && m.Writer == member.Name
	})
}

// compareData is negative if the data of the first member has come further.
func (cs *copies) compareData(a, b model.Member) (order int) {
	for _, name := range cs.probed() {
		order = cmp.Or(order, promotion.Compare(cs.mark(name), cs.of.probe(a, name), cs.of.probe(b, name)))
	}
	return order
}

// awaitsForce returns the first members that could have the unit but for their probes; none if that is not why it has no active.
func (t *turn) awaitsForce() (refused []model.Member) {
	if len(t.probed()) == 0 || t.asked.Halted != nil {
		return nil
	}
	for member := range t.able() {
		if t.qualifies(member, true) {
			return nil
		}
		if !slices.Contains(refused, member) && len(refused) < maxWhys/2 {
			refused = append(refused, member)
		}
	}
	return refused
}

// isForeign says whether a member has none of the unit's data.
func (cs *copies) isForeign(member model.Member) bool {
	code := cs.judge(member, promotion.Failover).Code
	return code == promotion.Empty || code == promotion.OtherData
}

// stray returns a service that is active in the wrong place.
func (cs *copies) stray() (member model.Member, application string, found bool) {
	for _, member := range cs.service().Strays {
		if name := cs.strayAt(member); name != "" {
			return member, name, true
		}
	}
	return model.Member{}, "", false
}

// alarmService tells of services in the wrong place, and of standbys that have been of no use for max_lag.
func (t *turn) alarmService() {
	if _, _, found := t.stray(); found {
		t.raise(ActiveElsewhere, t.say.strayService()+". It is told to leave that role, and nobody is promoted before it has")
	}
	if why, found := uncleanStop(t.of.reports); found {
		t.raise(model.AlarmStopUnclean, why)
	}
	if why := divergedCopies(t.of.reports); why != "" {
		t.raise(model.AlarmWritesDiverged, why)
	}
	if len(t.probed()) == 0 || !t.settled() {
		return
	}
	if why, fails := t.failingProbe(t.order.Active.Member, "is active"); fails && !t.stayIn(Stage{What: toBeProbed, Epoch: t.order.Epoch}) {
		t.raise(model.AlarmProbeFailing, why)
	} else if former := t.up(t.order.Active.From); former != (model.Member{}) && former != t.order.Active.Member {
		why, fails := t.failingProbe(former, "was active before, and may still be")
		if fails && !t.stayIn(Stage{What: toBeProbed, Epoch: t.order.Epoch, Member: former}) {
			t.raise(model.AlarmProbeFailing, why)
		}
	}
	for _, member := range t.order.Standby {
		if !t.ready(member) || t.qualifies(member, true) || t.isReserve(member) {
			continue
		}
		code := t.judge(member, promotion.Failover).Code
		keptApart := code == promotion.OtherData || code == promotion.Ahead || code == promotion.Unrecorded // it does not follow, so waiting is of no use
		if stage := (Stage{What: ToQualify, Member: member}); !t.stayIn(stage) || keptApart {
			t.raise(NotPromotable, t.say.unpromotable(member, true)+", so it would not take over. "+t.say.forceCommand(member.Name))
		}
	}
}

// uncleanStop describes the first stopped service that may have left something behind.
func uncleanStop(reports []record.Report) (why string, found bool) {
	for _, r := range reports {
		if p := r.Probe; p != nil && p.Unclean && !p.Stale {
			return r.Instance.App + " has stopped at " + r.Member.Name + ", and may have left something behind: " + p.Reason, true
		}
	}
	return "", false
}

// divergedCopies describes the copies that services have kept of writes which a failover has left behind; "" if there are none.
func divergedCopies(reports []record.Report) string {
	var copies []string
	for _, r := range reports {
		if r.Probe != nil && r.Probe.Diverged != "" {
			copies = append(copies, r.Instance.App+" at "+r.Member.Name+" has kept writes that the active may lack, in "+r.Probe.Diverged)
		}
	}
	return strings.Join(copies, "; ")
}

// failingProbe describes the first probe at a member that has run and has found no role.
func (cs *copies) failingProbe(member model.Member, standing string) (why string, fails bool) {
	for _, name := range cs.probed() {
		if p := cs.of.probe(member, name); p.Role == "" && !p.Stale {
			return "the probe of " + name + " fails at " + member.Name + ", which " + standing + ": " + p.Reason, true
		}
	}
	return "", false
}

// isReserve says whether a standby keeps up, and is not synchronous only because another one is.
func (cs *copies) isReserve(member model.Member) bool {
	takesOver := func(other model.Member) bool { return cs.ready(other) && cs.qualifies(other, true) }
	return cs.judge(member, promotion.Failover).Code == promotion.NotInSync && cs.qualifies(member, false) && slices.ContainsFunc(cs.by.Standby, takesOver)
}

// leaveUnwritable moves a unit whose active has been unable to take writes for max_lag to a standby that has all its writes.
func (t *turn) leaveUnwritable() (w wait) {
	name, unwritable := t.unwritable()
	if !unwritable || t.stayIn(Stage{What: ToQualify, Epoch: t.order.Epoch}) {
		return w
	}
	holder := t.order.Active.Member
	why := name + " at " + holder.Name + " cannot take writes: " + cmp.Or(t.probe(holder, name).Reason, "its probe says so")
	next, found := t.instead(holder)
	allowed := found && t.asked.Forbids(pacing.Unwritable) == pacing.Go
	if allowed {
		w = t.prepareMove(pacing.Unwritable, next, why+", and its successor has to stand by first")
	}
	if !allowed || w.blocks() {
		t.raise(NotActive, why)
		return w
	}
	t.avoid(record.Failure{Member: holder, Epoch: t.order.Epoch, Err: why, Active: true, Definition: t.rules.Definition}, why)
	return t.quiesce(next, why)
}

// unwritable returns an application of the running active that cannot take writes.
func (cs *copies) unwritable() (application string, found bool) {
	for _, name := range cs.probed() {
		if cs.settled() && cs.of.probe(cs.by.Active.Member, name).Unwritable {
			return name, true
		}
	}
	return "", false
}

// longBehind says whether a switchover to a standby is refused rather than put off.
func (t *turn) longBehind(member model.Member) bool {
	return t.behind(member) && !t.qualifies(member, false) && t.over(Stage{What: ToQualify, Member: member})
}

// usableFirst returns the standbys from the first on that the probes allow to take over; all if none is.
func (cs *copies) usableFirst(standbys []model.Member) []model.Member {
	if i := slices.IndexFunc(standbys, cs.usable); i > 0 && len(cs.probed()) > 0 {
		return standbys[i:]
	}
	return standbys
}

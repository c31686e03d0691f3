package assembly

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

func (t *trial) evidence(records store.View) rollout.Trial {
	n, s := t.member, t.member.Specification()
	t.began = cmp.Or(t.began, n.cfg.Now())
	if len(s.Spec.Groups) > t.groups { // a canary may have failed for lack of the new group
		t.histories.Store(new(map[string]rollout.History))
		clear(t.taken)
	}
	t.groups = len(s.Spec.Groups)
	records.Reports = byOwnClock(records.Reports, n.clock)
	facts := rollout.Trial{
		Self: n.cfg.Name, Now: n.cfg.Now(), Spec: s.Spec, Units: s.Units, Records: records, File: *t.amender.file.Load(),
		Began: t.began, Histories: *t.histories.Load(), Immovable: t.immovable,
		Signs: n.exchange.Signs(), Deaths: len(rollout.Deaths(attemptsIn(n.dict), s.Spec, records.Membership.Members)[t.revision]),
	}
	units, leaders := t.calls.byGroup(entityhost.Stats(n.cfg.System))
	facts.Calls, facts.Leaders = map[string]rollout.Calls{}, t.leaders(leaders)
	isGoCode := func(name string) bool { return !s.Spec.Applications[name].Guarded() }
	for _, rules := range s.Units.Groups() {
		if slices.ContainsFunc(rules.Run, isGoCode) {
			facts.Calls[rules.Group] = units[rules.Group]
		}
	}
	for _, a := range n.exchange.Heard() {
		sign, hasSign := fitness.SignOf(a, facts.Signs)
		callersAreWell := hasSign && sign.Failing.Total() == 0
		if (a.Name == model.AlarmCallsFailing && !callersAreWell) || a.Name == model.AlarmStoreFailing {
			facts.Failing = append(facts.Failing, rollout.Complaint{Member: a.Member, Group: a.Unit, Blameless: sign.Blameless})
		}
	}
	return facts
}

// leaders returns the leader behaviours that this process declares or has called.
func (t *trial) leaders(calls map[string]rollout.Calls) (leaders []rollout.Leader) {
	names := slices.Collect(maps.Keys(calls))
	for _, declared := range t.member.cfg.Leaders {
		names = append(names, declared.Declared().Name())
	}
	slices.Sort(names)
	running := t.member.Groups.Running()
	for _, name := range slices.Compact(names) {
		l := rollout.Leader{Group: name, Calls: calls[name]}
		if g := running[name]; g != nil {
			view := g.View()
			l.Leads = view.Leader.Name
			for _, voter := range view.Voters {
				l.Voters = append(l.Voters, voter.Name)
			}
		}
		leaders = append(leaders, l)
	}
	return leaders
}

// signs returns what other members need in order to compare this process's revision with theirs.
func (t *trial) signs(entities []entityhost.GroupStats) (signs []outcome.Sign) {
	units, leaders := t.calls.byGroup(entities)
	histories := *t.histories.Load()
	for _, group := range slices.Sorted(maps.Keys(units)) {
		hasAlarm := slices.ContainsFunc(entities, func(g entityhost.GroupStats) bool { return g.Group == group && g.CallsFailing.Why != "" })
		if calls := units[group]; hasAlarm || calls.Why != "" || calls.Crashes > 0 {
			sign := calls.Sign(group, histories[group])
			sign.Blameless = sign.Blameless && (t.revision != "" || calls.Why == "") // without a revision, no canary has compared the callers
			signs = append(signs, sign)
		}
	}
	for _, group := range slices.Sorted(maps.Keys(leaders)) {
		if sign, has := leaders[group].LeaderSign(group); has {
			signs = append(signs, sign)
		}
	}
	for i := range signs {
		signs[i].Member = t.member.cfg.Name
	}
	return signs
}

package leader

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/crashloop"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// keepHouse adds to a batch what can wait until the orders are right: what everybody can read of the members and the alarms, if
// it has changed, and the end of what incarnations have said that are gone for good.
func (l *leader) keepHouse(b *batch, now time.Time) {
	loopEnds := l.published.Crashes.NextEnd()
	if !l.house && (loopEnds.IsZero() || now.Before(loopEnds)) {
		return
	}
	l.house = false
	m := l.membership(now)
	alarms := slices.Concat(m.Crashes.Alarms(), l.fenceAlarms(), l.unableAlarms())
	planned, more := l.plan.Alarms(store.MaxAlarms - len(alarms))
	m.Alarms, m.More = slices.Concat(alarms, planned), more
	l.publish(b, m, now)
	listed := map[model.Member]bool{}
	for _, member := range l.facts.Members {
		listed[member.Member] = true
	}
	for _, member := range l.listedAfter {
		listed[model.Member(member.Member)] = true
	}
	b.records = append(b.records, l.forgetWishes()...)
	most := l.pace.forgottenPerWrite(len(l.facts.Members), len(l.orders))
	for _, member := range slices.SortedFunc(maps.Keys(l.heard), model.Member.Compare) {
		if listed[member] || l.plan.Mentions(member) {
			continue
		}
		if len(b.forgotten) == most || len(b.records) >= store.MaxRecords {
			b.forgetsMore, l.house = true, true
			break
		}
		delete(l.heard, member) // an incarnation that has no member record causes no news of its erasure
		b.forgotten = append(b.forgotten, member)
		b.records = append(b.records, store.Forget(member)...)
	}
}

// membership returns the present state of the members, with the alarms that were published last.
func (l *leader) membership(now time.Time) store.Membership {
	m := store.Membership{Alarms: l.published.Alarms, More: l.published.More}
	for _, member := range l.facts.Members {
		m.Members = append(m.Members, record.MemberStatus{Member: member.Member, State: member.State})
	}
	m.Features = l.features(m.Members)
	joined := make(map[model.Member]crashloop.End, len(l.said))
	for member, record := range l.said {
		joined[member] = record.FormerEnd
	}
	m.Crashes = l.published.Crashes.With(crashloop.Change{Before: l.published.Members, After: m.Members, Leaving: l.leaving, Joined: joined, Leader: l.self, Now: now})
	return m
}

// publish begins a batch with a membership, unless the dictionary has it.
func (l *leader) publish(b *batch, m store.Membership, now time.Time) {
	if r := store.MembershipRecord(m, l.published.Rev); r.Value != l.published.Value {
		if l.waits(r, now) {
			l.house = true
		} else {
			b.records, b.membership = append(b.records, r), &m
		}
	}
}

// withhold tells the group who is to get no leases, when that has changed in this term. Nobody gets them again before the
// orders are stored that make it harmless.
func (l *leader) withhold(members []model.Member) {
	if l.withheldIn != l.term {
		l.withheldIn, l.withheld = l.term, nil // a new term begins with nobody
	}
	if len(l.queue.of) > 0 || l.flying != nil || len(l.failed) > 0 {
		for _, member := range l.withheld {
			if !slices.Contains(members, member) {
				members = append(members, member)
			}
		}
	}
	if !slices.Equal(l.withheld, members) {
		l.withheld = slices.Clone(members)
		l.do(withhold{term: l.term, members: l.withheld})
	}
}

package assembly

import (
	"context"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// olderPeers finds the running members whose release is older than 0.8, the oldest that this one works with. Releases 0.7 and 0.8 announce
// the same features, so each of their processes is asked for the time once: only 0.8 tells it.
type olderPeers struct {
	mu      sync.Mutex
	isOlder map[model.Member]bool // the verdicts on linked processes that do not announce feature.TellsTime
}

// review judges the linked members anew: after a full stop, the records still describe processes that have ended. It calls tellsTime for a
// few of those that it has no verdict on.
func (o *olderPeers) review(records *store.View, isLinked func(model.Member) bool, tellsTime func(name string) (bool, error)) {
	o.mu.Lock()
	was := o.isOlder
	o.mu.Unlock()
	isOlder := map[model.Member]bool{}
	var unjudged []model.Member
	for _, m := range records.Membership.Members {
		program := records.Members[m.Member].Program
		verdict, isJudged := was[m.Member]
		switch {
		case program == nil || slices.Contains(program.Features, feature.TellsTime) || !isLinked(m.Member):
		case !slices.Contains(program.Features, feature.GroupSurvey):
			isOlder[m.Member] = true
		case isJudged:
			isOlder[m.Member] = verdict
		default:
			unjudged = append(unjudged, m.Member)
		}
	}
	rand.Shuffle(len(unjudged), reflect.Swapper(unjudged)) // so that members that never answer do not hide the others
	for _, m := range unjudged[:min(len(unjudged), surveyedAtOnce)] {
		if tells, err := tellsTime(m.Name); err == nil {
			isOlder[m] = !tells
		}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.isOlder = isOlder
}

// alarms has one for each older member.
func (o *olderPeers) alarms() (alarms []admin.Alarm) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, m := range slices.SortedFunc(maps.Keys(o.isOlder), model.Member.Compare) {
		if o.isOlder[m] {
			alarms = append(alarms, admin.Alarm{
				Name:   model.AlarmMemberOutdated,
				Text:   model.AlarmMemberOutdated + ": " + m.Name + " runs a release older than 0.8, and cannot safely share a cluster with this one",
				Remedy: "stop that member and upgrade it; if several are that old, roll all members to 0.8 first, or stop all and upgrade them together",
			}.Declared())
		}
	}
	return alarms
}

// watchOlder looks for older members until this one ends. A thin member leaves that to the servers, since it lacks the records.
func (n *Member) watchOlder() {
	by, can := n.transport.(Surveyor)
	if !can || n.thin != nil {
		return
	}
	life, cancel := n.lifetime()
	defer cancel()
	isLinked := func(m model.Member) bool {
		_, linked := n.transport.AddressOfProcess(m.Name, m.Incarnation)
		return linked
	}
	tellsTime := func(name string) (bool, error) {
		m, isFound := n.Found().Find(name)
		if !isFound {
			return false, admin.ErrUnknownMember
		}
		ctx, cancel := context.WithTimeout(life, surveyEvery)
		defer cancel()
		theirs, err := origin{}.exchange(ctx, by, name, m.Addr)
		return !theirs.Time.Wall.IsZero(), err
	}
	tick := time.NewTicker(surveyEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-n.ended:
			return
		}
		records := n.records.View(model.Unit{}) // no unit has this name, so no orders are copied
		n.older.review(&records, isLinked, tellsTime)
	}
}

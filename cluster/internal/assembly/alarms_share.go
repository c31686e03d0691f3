package assembly

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/feature"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

// An alarm that arises on one member is shown by all. It travels on the links, so it needs no leader and no room in the dictionary.
//
//  1. A member that has alarms sends them all to every other member, when they change and every reportEvery. When the last one ends, it
//     sends an empty report. A member without alarms sends nothing.
//  2. A report counts for reportLasts. That ends the alarms of a member that has died, and those whose end was lost on the way.
//  3. The leader passes a report on to the members that its sender has no link to.
//  4. A member of an older release sends no reports. One other member asks it every reportEvery, and reports for it.

const (
	alarmsEvery = time.Second // how often a member looks at its own alarms
	reportEvery = 3 * alarmsEvery
	reportLasts = 10 * time.Second
)

// An AlarmCarrier is a Transport that takes alarms to other members.
type AlarmCarrier interface {
	// SendAlarms hands a report to Member.HearAlarms of a linked member. It does not block.
	SendAlarms(to string, report []byte) error
	// AskAlarms returns the Findings of a member of an older release.
	AskAlarms(ctx context.Context, member string) ([]admin.Alarm, error)
}

// shareAlarms reports this member's alarms until it ends.
func (n *Member) shareAlarms() {
	carrier, can := n.transport.(AlarmCarrier)
	if !can {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	tick := time.NewTicker(alarmsEvery)
	defer tick.Stop()
	var sent []admin.Alarm
	for count := 1; ; count++ {
		select {
		case <-tick.C:
		case <-n.ended:
			return
		}
		records := n.records.View(model.Unit{}) // no unit has this name, so no orders are copied
		isDue := count%int(reportEvery/alarmsEvery) == 0
		alarms := reportable(n.shared(&records))
		if !slices.Equal(alarms, sent) || (isDue && len(alarms) > 0) {
			n.report(carrier, alarmReport{Member: n.cfg.Name, Alarms: alarms}, olderMembers(n.Specification(), &records))
			sent = alarms
		}
		if !isDue {
			continue
		}
		if older := olderMembers(n.Specification(), &records); len(older) > 0 {
			go n.pollOlder(ctx, carrier, older)
		}
	}
}

// shared returns the findings that other members show. That a member is without a leader is left out: every election causes it for a moment.
func (n *Member) shared(records *store.View) []admin.Alarm {
	view := n.group.View()
	if view.Leader.Name == "" {
		view.Problem = ""
	}
	return n.findings(records, view)
}

// olderMembers returns the members that are up and send no reports, each with the member that asks it. A thin member asks nobody,
// because it need not have the records.
func olderMembers(s *store.Specification, records *store.View) map[string]string {
	reports := map[string]bool{}
	for _, m := range records.Membership.Members {
		if program := records.Members[m.Member].Program; program != nil && m.State == model.Up && !s.Admissions.ByName[m.Member.Name].Thin {
			reports[m.Member.Name] = slices.Contains(program.Features, feature.AlarmReports)
		}
	}
	return pollersOf(reports)
}

// report sends a report to all members that understand it.
func (n *Member) report(carrier AlarmCarrier, r alarmReport, older map[string]string) {
	send := func(to string, frame []byte) {
		if _, isOlder := older[to]; !isOlder && to != n.cfg.Name && carrier.SendAlarms(to, frame) != nil {
			r.Unreached = append(r.Unreached, to)
		}
	}
	frame, leader := r.encode(), n.group.View().Leader.Name
	for _, name := range slices.Sorted(maps.Keys(n.Specification().Spec.Members)) {
		if name != leader {
			send(name, frame)
		}
	}
	if leader != "" {
		send(leader, r.encode())
	}
}

func (r alarmReport) encode() []byte {
	frame, err := json.Marshal(r)
	if err != nil { // a program's own alarm may have a time that JSON cannot hold
		r.Alarms = slices.Clone(r.Alarms)
		for i := range r.Alarms {
			r.Alarms[i].Since = time.Time{}
		}
		frame, _ = json.Marshal(r)
	}
	return frame
}

// pollOlder reports for the members of older releases that are this member's share.
func (n *Member) pollOlder(ctx context.Context, carrier AlarmCarrier, older map[string]string) {
	ctx, cancel := context.WithTimeout(ctx, reportEvery)
	defer cancel()
	hasAlarms := map[string]bool{}
	for _, a := range n.heard.current(time.Now()) {
		hasAlarms[a.Member] = true
	}
	var asked sync.WaitGroup
	for name, poller := range older {
		if poller != n.cfg.Name {
			continue
		}
		asked.Go(func() {
			alarms, err := carrier.AskAlarms(ctx, name)
			if err != nil || (len(alarms) == 0 && !hasAlarms[name]) { // without an answer, its last report expires
				return
			}
			r := alarmReport{Member: name, Alarms: reportable(alarms)}
			n.heard.note(r, time.Now())
			n.report(carrier, r, older)
		})
	}
	asked.Wait()
}

// HearAlarms takes the report that an AlarmCarrier has brought. It does not block.
func (n *Member) HearAlarms(frame []byte) {
	var r alarmReport
	if json.Unmarshal(frame, &r) != nil || r.Member == n.cfg.Name || !n.IsMember(r.Member) {
		return
	}
	n.heard.note(r, time.Now())
	carrier, can := n.transport.(AlarmCarrier)
	if !can || len(r.Unreached) == 0 {
		return
	}
	passed := alarmReport{Member: r.Member, Alarms: r.Alarms}.encode()
	for _, name := range r.Unreached {
		_ = carrier.SendAlarms(name, passed) // most are down
	}
}

// MemberAlarms returns the alarms of the whole cluster that are not the leader's, each as often as members have raised it. It asks no
// actor, and its cost does not grow with the units.
func (n *Member) MemberAlarms() []admin.Alarm {
	k := knowledge{self: n.member(), specification: n.Specification(), records: n.records.View(model.Unit{}), view: n.group.View()}
	arisen := slices.Concat(n.shared(&k.records), n.heard.current(time.Now()))
	if !slices.ContainsFunc(arisen, isFileAlarm) {
		arisen = append(arisen, n.files.alarms(k.specification, &k.records)...)
	}
	return slices.Concat(arisen, k.outdatedAlarms(n.records.Wishes), k.stallAlarms(), pauseNotices(n.records.Wishes()), dictionaryAlarms(n.dict.View().Bytes()))
}

package alarmshare

import (
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	alarmsEvery = time.Second // how often a member looks at its own alarms
	reportEvery = 3 * alarmsEvery
	reportLasts = 10 * time.Second
)

// A Carrier takes alarms to other members.
type Carrier interface {
	// SendAlarms hands a report to Exchange.Hear of a linked member. It does not block.
	SendAlarms(to string, report []byte) error
	// AskAlarms returns the findings of a member of an older release.
	AskAlarms(ctx context.Context, member string) ([]admin.Alarm, error)
}

// An Exchange is one member's end of the reports. Its methods are safe for any goroutine.
type Exchange struct {
	Self  string
	heard heardAlarms
}

// Peers are whom a report goes to.
type Peers struct {
	Specification *store.Specification
	Leader        string // empty: none
}

// Run reports a member's alarms until ended is closed. The function look returns them, its signs, and the records of the other members.
func (e *Exchange) Run(ended <-chan struct{}, carrier Carrier, look func() ([]admin.Alarm, []outcome.Sign, *store.View), peers func() Peers) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	tick := time.NewTicker(alarmsEvery)
	defer tick.Stop()
	var sent alarmReport
	for count := 1; ; count++ {
		select {
		case <-tick.C:
		case <-ended:
			return
		}
		isDue := count%int(reportEvery/alarmsEvery) == 0
		found, signs, records := look()
		alarms, to := reportable(found), peers()
		hasChanged := !slices.Equal(alarms, sent.Alarms) || !reflect.DeepEqual(signs, sent.Signs)
		if hasChanged || (isDue && len(alarms)+len(signs) > 0) {
			sent = alarmReport{Member: e.Self, Alarms: alarms, Signs: signs}
			e.report(carrier, sent, olderMembers(to.Specification, records), to)
		}
		if !isDue {
			continue
		}
		if older := olderMembers(to.Specification, records); len(older) > 0 {
			go e.pollOlder(ctx, carrier, older, peers)
		}
	}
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
func (e *Exchange) report(carrier Carrier, r alarmReport, older map[string]string, peers Peers) {
	send := func(to string, frame []byte) {
		if _, isOlder := older[to]; !isOlder && to != e.Self && carrier.SendAlarms(to, frame) != nil {
			r.Unreached = append(r.Unreached, to)
		}
	}
	frame, leader := r.encode(), peers.Leader
	for _, name := range slices.Sorted(maps.Keys(peers.Specification.Spec.Members)) {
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
func (e *Exchange) pollOlder(ctx context.Context, carrier Carrier, older map[string]string, peers func() Peers) {
	ctx, cancel := context.WithTimeout(ctx, reportEvery)
	defer cancel()
	hasAlarms := map[string]bool{}
	for _, a := range e.heard.current(time.Now()) {
		hasAlarms[a.Member] = true
	}
	var asked sync.WaitGroup
	for name, poller := range older {
		if poller != e.Self {
			continue
		}
		asked.Go(func() {
			alarms, err := carrier.AskAlarms(ctx, name)
			if err != nil || (len(alarms) == 0 && !hasAlarms[name]) { // without an answer, its last report expires
				return
			}
			r := alarmReport{Member: name, Alarms: reportable(alarms)}
			e.heard.note(r, time.Now())
			e.report(carrier, r, older, peers())
		})
	}
	asked.Wait()
}

// Hear takes a report about a member, and passes it on where its sender asks for that, unless carrier is nil. It does not block.
func (e *Exchange) Hear(frame []byte, carrier Carrier, isMember func(name string) bool) {
	var r alarmReport
	if json.Unmarshal(frame, &r) != nil || r.Member == e.Self || !isMember(r.Member) {
		return
	}
	e.heard.note(r, time.Now())
	if carrier == nil || len(r.Unreached) == 0 {
		return
	}
	passed := alarmReport{Member: r.Member, Alarms: r.Alarms, Signs: r.Signs}.encode()
	for _, name := range r.Unreached {
		_ = carrier.SendAlarms(name, passed) // most are down
	}
}

// Heard returns the alarms of other members, each as often as it was raised.
func (e *Exchange) Heard() []admin.Alarm { return e.heard.current(time.Now()) }

// Signs returns what other members say about calls that fail or crash there.
func (e *Exchange) Signs() []outcome.Sign { return e.heard.signs(time.Now()) }

// WithHeard adds the alarms of other members to a member's own, for a status.
func (e *Exchange) WithHeard(own []admin.Alarm) []admin.Alarm { return withHeard(own, e.Heard()) }

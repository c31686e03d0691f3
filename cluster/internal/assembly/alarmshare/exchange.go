package alarmshare

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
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

// Run reports a member's alarms until ended is closed. The function look returns them, and its signs.
func (e *Exchange) Run(ended <-chan struct{}, carrier Carrier, look func() ([]admin.Alarm, []outcome.Sign), peers func() Peers) {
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
		found, signs := look()
		alarms := reportable(found)
		hasChanged := !slices.Equal(alarms, sent.Alarms) || !reflect.DeepEqual(signs, sent.Signs)
		if hasChanged || (isDue && len(alarms)+len(signs) > 0) {
			sent = alarmReport{Member: e.Self, Alarms: alarms, Signs: signs}
			e.report(carrier, sent, peers())
		}
	}
}

// report sends a report to all other members.
func (e *Exchange) report(carrier Carrier, r alarmReport, peers Peers) {
	send := func(to string, frame []byte) {
		if to != e.Self && carrier.SendAlarms(to, frame) != nil {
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

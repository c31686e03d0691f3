package gendactest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// lacking returns the members that do not show an alarm in both their status and their metrics.
func (o office) lacking(name string) (members []string) {
	for _, m := range (&Cluster{run: o.run}).Members() {
		inStatus := strings.Contains(strings.Join(m.core.Status().Alarms, "\n"), name+": ")
		inMetrics := slices.ContainsFunc(m.core.MemberAlarms(), func(a admin.Alarm) bool { return a.Name == name })
		if inStatus != inMetrics {
			o.t.Errorf("%s has %s in its status: %t, and in its metrics: %t", m.Name(), name, inStatus, inMetrics)
		}
		if !inStatus {
			members = append(members, m.Name())
		}
	}
	return members
}

// failOn has a message to a key of a member fail.
func (o office) failOn(member string) {
	for key := "k"; len(key) < 50; key += "k" {
		if in, _ := entity.In("others", o.Active).Inspect(context.Background(), key); in.Member == member {
			o.counts("clerks", "ann", "send "+key, 1, time.Second)
			return
		}
	}
	o.t.Errorf("%s has no key", member)
}

// followers returns two members that do not lead, the client's last.
func (o office) followers() (first, second *Member) {
	leader := o.core.Status().Leader
	both := slices.DeleteFunc((&Cluster{run: o.run}).Members(), func(m *Member) bool { return m.Name() == leader })
	if both[0] == o.Member {
		return both[1], both[0]
	}
	return both[0], both[1]
}

func TestEveryMemberShowsTheAlarmOfOneUntilItEnds(t *testing.T) {
	for name, isCut := range map[string]bool{"linked": false, "through the leader": true} {
		t.Run(name, func(t *testing.T) {
			inOffice(t, func(o office) {
				origin, other := o.followers()
				o.failOn(origin.Name())
				if isCut {
					defer o.run.net.impair(condition{cuts: 1}, way{origin.Name(), other.Name()}, way{other.Name(), origin.Name()})()
				}
				time.Sleep(6 * time.Second)
				if without := o.lacking(model.AlarmMessageFailing); len(without) > 0 {
					t.Errorf("%v lack the alarm", without)
				}
				o.mended.Store(true) // the next attempt is after 6.3 s
				time.Sleep(2 * time.Second)
				if without := o.lacking(model.AlarmMessageFailing); len(without) < 3 {
					t.Errorf("only %v have seen the alarm end", without)
				}
			})
		})
	}
}

func TestAnAlarmOutlivesItsMemberOnlyWithItsCause(t *testing.T) {
	inOfficeWith(t, "3s kill m3 for 16s", func(o office) {
		o.failOn("m3")
		time.Sleep(14 * time.Second)
		if without := o.lacking(model.AlarmMessageFailing); len(without) > 0 {
			t.Errorf("%v lack the alarm of the successor", without)
		}
		if alarms := strings.Join(o.core.Status().Alarms, "\n"); strings.Contains(alarms, "(on m3") {
			t.Errorf("a dead member's alarm stays:\n%s", alarms)
		}
	})
}

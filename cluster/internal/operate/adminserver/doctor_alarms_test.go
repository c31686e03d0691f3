package adminserver

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func TestTheDoctorFindsAYoungAlarmOnceWhereverItArises(t *testing.T) {
	now := time.Now()
	for _, kind := range model.AlarmKinds() {
		isHarmless := kind.Severity == admin.Notice && kind.Name != model.AlarmCallsUnanswered
		if kind.Passing || isHarmless || kind.Name == model.AlarmCertificate {
			continue
		}
		own := admin.Alarm{Name: kind.Name, Text: "trouble", Since: now}.Declared()
		heard := own
		heard.Text, heard.Member = "trouble (on b1)", "b1"
		for where, c := range map[string]struct {
			shown   admin.Alarm
			members []admin.Checkup
		}{
			"here":                        {own, []admin.Checkup{{Member: "a1", Alarms: []admin.Alarm{own}}, {Member: "b1"}}},
			"on another member":           {heard, []admin.Checkup{{Member: "a1"}, {Member: "b1", Alarms: []admin.Alarm{own}}}},
			"on one that does not answer": {heard, []admin.Checkup{{Member: "a1"}, {Member: "b1", Err: "no answer"}}},
		} {
			count := 0
			for _, a := range Diagnose(admin.Overview{Status: admin.Status{Member: "a1", Leader: "a1"}, Alarms: []admin.Alarm{c.shown}}, c.members, now) {
				if a.Since.Equal(now) {
					count++
				}
			}
			if count != 1 {
				t.Errorf("%s %s is found %d times", kind.Name, where, count)
			}
		}
	}
}

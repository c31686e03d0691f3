package admin

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

func TestTheDoctorFindsAYoungAlarmOnceWhereverItArises(t *testing.T) {
	now := time.Now()
	for _, kind := range model.AlarmKinds() {
		isHarmless := kind.Severity == Notice && kind.Name != model.AlarmCallsUnanswered
		if kind.Passing || isHarmless || kind.Name == CertificateAlarm {
			continue
		}
		own := Alarm{Name: kind.Name, Text: "trouble", Since: now}.Declared()
		heard := own
		heard.Text, heard.Member = "trouble (on b1)", "b1"
		for where, c := range map[string]struct {
			shown   Alarm
			members []Checkup
		}{
			"here":                        {own, []Checkup{{Member: "a1", Alarms: []Alarm{own}}, {Member: "b1"}}},
			"on another member":           {heard, []Checkup{{Member: "a1"}, {Member: "b1", Alarms: []Alarm{own}}}},
			"on one that does not answer": {heard, []Checkup{{Member: "a1"}, {Member: "b1", Err: "no answer"}}},
		} {
			count := 0
			for _, a := range Diagnose(Overview{Status: Status{Member: "a1", Leader: "a1"}, Alarms: []Alarm{c.shown}}, c.members, now) {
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

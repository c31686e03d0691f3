package alarmshare

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

func TestAlarmsOfOtherMembersAreMergedAndBounded(t *testing.T) {
	on := func(member, name, text string) admin.Alarm {
		return admin.Alarm{Member: member, Name: name, Text: text}
	}
	var alike, different []admin.Alarm
	for i := range 12 {
		alike = append(alike, on(fmt.Sprint("m", i), model.AlarmStoreFailing, "down"))
		different = append(different, on(fmt.Sprint("m", i), model.AlarmStoreFailing, fmt.Sprint("down ", i)))
	}
	for name, c := range map[string]struct {
		own, heard []admin.Alarm
		count      int
		last       string
	}{
		"one":                  {nil, alike[:1], 1, "down (on m0)"},
		"alike":                {nil, alike, 1, "down (on m0, m1, m2 and 9 more)"},
		"also here":            {[]admin.Alarm{on("", model.AlarmStoreFailing, "down")}, alike, 1, "down"},
		"too many":             {nil, different, 11, "and 2 more alarms of these kinds on other members"},
		"a file with a reason": {[]admin.Alarm{on("", model.AlarmFileNotApplied, "file")}, []admin.Alarm{on("m1", model.AlarmFileNotApplied, "file: why")}, 1, "file: why (on m1)"},
	} {
		if got := adminserver.Texts(withHeard(c.own, c.heard)); len(got) != c.count || got[len(got)-1] != c.last {
			t.Errorf("%s: %q", name, got)
		}
	}
	if got := adminserver.Texts(withHeard(nil, append(different, on("z", model.AlarmMessageParked, "parked")))); !slices.Contains(got, "parked (on z)") {
		t.Errorf("many alarms of one kind hide another: %q", got)
	}
}

func TestAReportIsBoundedAndExpires(t *testing.T) {
	many := slices.Repeat([]admin.Alarm{{Name: model.AlarmEntityStuck, Text: strings.Repeat("ä", maxAlarmText)}}, 2*maxReported)
	var heard heardAlarms
	now := time.Now()
	heard.note(alarmReport{Member: "b1", Alarms: append(many, admin.Alarm{Name: model.AlarmMessageParked})}, now)
	got := heard.current(now.Add(reportLasts - 1))
	if len(got) != maxReported || len(got[0].Text) > maxAlarmText || got[1].Name != model.AlarmMessageParked || got[0].Member != "b1" {
		t.Errorf("%d alarms; the first has %d bytes, and the second is %+v", len(got), len(got[0].Text), got[1])
	}
	if got := heard.current(now.Add(reportLasts)); len(got) > 0 || len(heard.byMember) > 0 {
		t.Errorf("%d alarms outlast their report", len(got))
	}
}

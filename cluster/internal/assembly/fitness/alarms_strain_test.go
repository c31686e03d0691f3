package fitness

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

func TestAStarvedMemberNamesATimingAndExplainsNoLeader(t *testing.T) {
	for delay, want := range map[time.Duration]string{200 * time.Millisecond: "lease: 10s", 2 * time.Second: "lease: 20s"} {
		alarms := StrainAlarms(sched.Strain{Delay: delay}, true)
		if !strings.Contains(alarms[0].Remedy, want) {
			t.Errorf("for %v: %s", delay, alarms[0].Remedy)
		}
		found := adminserver.Diagnose(admin.Overview{}, []admin.Checkup{{Member: "s2", Alarms: alarms}}, time.Now())
		if !strings.Contains(found[0].Text, "no leader") || !strings.Contains(found[0].Text, "s2 is short of processor time") {
			t.Errorf("the doctor says %q", found[0].Text)
		}
		alarms[0].Member = "s2"
		members := []admin.Checkup{{Member: "s1", AdvisedLease: 3 * time.Second, TimingAdvice: "lease: 3s"}, {Member: "s2", Err: "timeout"}}
		found = adminserver.Diagnose(admin.Overview{Alarms: alarms}, members, time.Now())
		if !strings.Contains(found[0].Text, "s2 is short of processor time") || strings.Contains(fmt.Sprint(found), "lease: 3s") {
			t.Errorf("without the member's answer, the doctor says %v", found)
		}
		if !strings.Contains(fmt.Sprint(found), "too busy to answer") {
			t.Errorf("the doctor takes a busy member for a stopped one: %v", found)
		}
	}
}

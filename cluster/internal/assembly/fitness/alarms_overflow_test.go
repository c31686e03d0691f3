package fitness

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
)

func TestADropOnALinkIsAnAlarmOfTheMember(t *testing.T) {
	var budget quota.Budget
	budget.CountDrop("b:1")
	alarms := OverflowAlarms(budget.Overflows())
	if len(alarms) != 1 || alarms[0].Unit != "" || !strings.HasPrefix(alarms[0].Text, "mailbox-full: messages to the member at b:1 are dropped") {
		t.Errorf("%+v", alarms)
	}
}

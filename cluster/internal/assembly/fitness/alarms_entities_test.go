package fitness

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
)

func TestAHandlersErrorStaysOnTheLineOfItsAlarm(t *testing.T) {
	trouble := entityhost.Trouble{Since: time.Now(), Why: "a\r\nb\x1bc\u2028d\xff"}
	alarms := alarmsOfEntities(entityhost.GroupStats{OldestFailing: trouble, OldestParked: trouble, StoreFailing: trouble, LostWrites: trouble})
	for i := range 4 {
		if !strings.HasSuffix(alarms[i].Text, "a b c d?") {
			t.Errorf("%q", alarms[i].Text)
		}
	}
}

func TestAnAlarmSaysHowLongRequestIDsLast(t *testing.T) {
	alarms := alarmsOfEntities(entityhost.GroupStats{Group: "wallets", IDsLast: 95 * time.Minute, IDsCutShort: entityhost.Trouble{Since: time.Now()}})
	if len(alarms) != 1 || !strings.Contains(alarms[0].Text, "ids-cut-short: request ids last only 1h35m") {
		t.Errorf("%+v", alarms)
	}
}

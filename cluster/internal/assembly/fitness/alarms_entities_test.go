package fitness

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
)

func TestAHandlersErrorStaysOnTheLineOfItsAlarm(t *testing.T) {
	trouble := entity.Trouble{Since: time.Now(), Why: "a\r\nb\x1bc\u2028d\xff"}
	alarms := alarmsOfEntities(entity.GroupStats{OldestFailing: trouble, OldestParked: trouble, StoreFailing: trouble, LostWrites: trouble})
	for i := range 4 {
		if !strings.HasSuffix(alarms[i].Text, "a b c d?") {
			t.Errorf("%q", alarms[i].Text)
		}
	}
}

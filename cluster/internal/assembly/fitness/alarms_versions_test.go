package fitness

import (
	"errors"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestUnreadableRecordsAndOutdatedMembersAreCritical(t *testing.T) {
	old := model.Member{Name: "b", Incarnation: 1}
	k := Facts{
		Self:          "a",
		Specification: &store.Specification{Spec: &spec.Spec{Members: map[string]spec.Member{"b": {}}}},
		Records:       &store.View{Members: map[model.Member]store.MemberRecord{old: {Program: &record.Program{}}}},
	}
	wish := model.Wish{What: model.ConfirmStopped, State: model.Done}
	wishes := func() []store.Wish { return []store.Wish{{Wish: wish}} }
	if alarms := k.versionAlarms(wishes); len(alarms) > 0 {
		t.Errorf("with no new feature in use: %v", alarms)
	}
	wish.State, k.Records.Unreadable = model.Open, store.Unreadable{"x": errors.New("x has format 3"), "y": errors.New("y is torn")}
	alarms := k.versionAlarms(wishes)
	for i, want := range []string{
		"record-unreadable: a: x has format 3; and 1 more, see its log",
		"member-outdated: b does not know wish:confirm-stopped, which the cluster uses",
	} {
		if len(alarms) != 2 || alarms[i].Text != want || alarms[i].Severity != admin.Critical {
			t.Errorf("%v, want %s", alarms, want)
		}
	}
}

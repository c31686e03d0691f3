package events

import (
	"maps"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// TestAnAlarmLastsSinceItLastBegan: another reason does not begin it anew. What was there before the log is missing.
func TestAnAlarmLastsSinceItLastBegan(t *testing.T) {
	at := time.Unix(1e9, 0).UTC()
	held, lost, old := model.Alarm{Name: "held"}, model.Alarm{Unit: model.Unit{Group: "pair"}, Name: "redundancy-lost"}, model.Alarm{Name: "old"}
	because := held
	because.Why = "another reason"
	l, tell := NewLog(time.Now), newTeller()
	for minute, alarms := range [][]model.Alarm{{old}, {old, held, lost}, {old, held}, {old, because, lost}} {
		now := at.Add(time.Duration(minute) * time.Minute)
		published := store.Published{Membership: store.Membership{Alarms: alarms}}
		l.add(tell.take(&store.Changes{Membership: &published}, now), uint64(minute), uint64(minute), now)
	}
	want := map[model.Alarm]time.Time{held: at.Add(time.Minute), lost: at.Add(3 * time.Minute)}
	if got := l.Alarms(); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestAMemberIsInItsStateSinceThatWasTold, and nobody knows since when before.
func TestAMemberIsInItsStateSinceThatWasTold(t *testing.T) {
	at := time.Unix(1e9, 0).UTC()
	a1, b1 := model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "b1", Incarnation: 2}
	l, tell := NewLog(time.Now), newTeller()
	for minute, state := range []model.MemberState{model.Up, model.Suspect, model.Dead, model.Dead} {
		now := at.Add(time.Duration(minute) * time.Minute)
		published := store.Published{Membership: store.Membership{Members: []record.MemberStatus{{Member: a1, State: model.Up}, {Member: b1, State: state}}}}
		l.add(tell.take(&store.Changes{Membership: &published}, now), uint64(minute), uint64(minute), now)
	}
	if got, want := l.Members(), map[string]time.Time{"b1": at.Add(2 * time.Minute)}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

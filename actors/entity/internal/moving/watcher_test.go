package moving

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestAMoveTakesEffectOnlyIfItsUnitsPause(t *testing.T) {
	for pauses, want := range map[bool]Phase{true: Done, false: Failed} {
		synctest.Test(t, func(t *testing.T) {
			t.Cleanup(func() { time.Sleep(2 * time.Second) }) // Proto.Actor starts a goroutine for a dead letter, which the member's stop may cause
			dict, outside, ann := gdicttest.Start(t).Dict(), storetest.NewMemory(), storage.Address{Group: "g", Key: "ann"}
			role, leave := app.Enter(app.Entry{Role: app.Active, Epoch: 1})
			defer leave()
			u := &Participant{
				Role: role, Dict: dict, Owner: storage.Owner{Group: "g", Unit: "g", Epoch: 1}, Store: outside, Movable: true, Within: time.Second,
				Claims: ownership.New(dict, ownership.GroupOf("g", func(string, uint64) bool { return true }), ownership.OnlyCopy, 1),
			}
			inside, claimed := dictstore.New(dict), map[bool]int{true: 0, false: 1}[pauses]
			_, err1 := dict.Store(role, dictstore.PrefixOf("g").Store(), nil)
			_, err2 := inside.Commit(role, u.Owner, storage.Change{Key: ann.Key, Write: true, Record: storage.Record{State: []byte("1")}})
			err3 := u.Claims.Store(role, claimed, true, Read(dict.View()).Unchanged())
			_, err4 := Begin(role, dict, Record{Groups: []string{"g"}, ToStore: true})
			if err := errors.Join(err1, err2, err3, err4); err != nil {
				t.Fatal(err)
			}

			go NewWatcher("g", func() []*Participant { return []*Participant{u} }).Run(role, dict)
			time.Sleep(time.Minute)

			left, _ := inside.Load(role, ann)
			arrived, _ := outside.Load(role, ann)
			place, _ := PlaceOf(dict.View(), "g")
			hasMoved := [3]bool{left.State == nil, arrived.State != nil, place != ""}
			if move := Read(dict.View()); move.Phase != want || hasMoved != [3]bool{pauses, pauses, pauses} {
				t.Errorf("%+v: erased, copied and declared: %v", move, hasMoved)
			}
		})
	}
}

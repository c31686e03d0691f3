package entity_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

func TestAFullDictionaryTakesItsCures(t *testing.T) {
	st := stage{seen: &journal{}}
	verbs := play{"poison": poisons["poison"], "risk": poisons["risk"], "close": does((*puppet).Delete)}
	st.props = genserver.Props(func() genserver.Server { return &puppet{play: verbs, seen: st.seen} })
	runProps(t, st.props, entity.Config{Attempts: 1}, func(t *testing.T, s *site) {
		st.site = s
		s.says("a", "", "poison x", "x")
		actorstest.Sleep(time.Second)
		for i, err := 0, error(nil); err == nil; i++ {
			_, err = s.call(fmt.Sprint(i), "1", "add x")
		}
		s.must(s.member.Dict().Store(t.Context(), "own/history", make([]byte, 3000))) // the cluster's records go on growing
		s.must(s.Delete(t.Context(), "0"))
		s.says("1", "2", "close", "x")
		s.stored("0", "")
		s.stored("1", "")
		s.fails("a", "", "add y", entity.ErrFull, "")
		st.configure(entity.Config{Attempts: 1, Store: storetest.NewMemory(), Movable: true})
		st.moves(toStore, "done", "")
		s.says("a", "", "add y", "xy")
		st.saw("to a:risk", 1)
	}, gdict.MaxTotal(40_000), gdict.Reserve("own/", 20_000))
}

// A distantStore takes its time for each read of an inbox.
type distantStore struct{ *storetest.Memory }

func (d distantStore) Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	time.Sleep(50 * time.Millisecond)
	return d.Memory.Inbox(ctx, q)
}

func TestManyParkedMessagesFitIntoThePause(t *testing.T) {
	const parked = 200
	perform(t, entity.Config{Attempts: 1}, poisons, func(_ *testing.T, s stage) {
		for i := range parked {
			s.casts(fmt.Sprint(i), "poison")
		}
		actorstest.Sleep(time.Second)
		s.configure(entity.Config{Attempts: 1, Store: distantStore{storetest.NewMemory()}, Movable: true})
		s.moves(toStore, "done", "")
		for i := range parked {
			s.saw(fmt.Sprint("to ", i, ":risk"), 1)
		}
	})
}

func TestAMoveDoesNotPartGroupsThatExchangeMessages(t *testing.T) {
	verbs := play{"send": does(func(p *puppet) { p.Send(entity.Address{Group: "others", Key: "b"}, text("add x")) })}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "send", "")
		actorstest.Sleep(watch)
		s.refusesMove(entity.Move{Groups: []string{"notes"}, ToStore: true}, "move both")
		s.refusesMove(entity.Move{Groups: []string{"others"}, ToStore: true}, "move both")
		s.must(entity.StartMove(t.Context(), s.member.Dict(), entity.Move{Groups: []string{"notes", "others"}, ToStore: true}))
	})
}

package entity_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

// ageReply makes the reply with the id "1" older, and leaves the ticks of a unit that has served all that time. To sleep would take long.
func (s *site) ageReply(store storage.ReplyLister, age time.Duration) {
	ctx, stored := s.t.Context(), time.Now().Add(-age)
	var (
		ticks storeconn.Ticks
		hours storeconn.Hours
	)
	for tick := stored; tick.Before(time.Now()); tick = tick.Add(storeconn.LeastRemember / 4) {
		ticks, hours = ticks.Add(tick), hours.Add(tick)
	}
	_, unticked := s.member.Dict().Store(ctx, "entity/notes/served", hours.Append(ticks.Encode()))
	value, unread := store.Reply(ctx, at("a"), "1")
	reply := storage.Reply{ID: "1", At: stored, Value: wire.AppendRemembered(slices.Clip(value), nil, stored.UnixMicro())}
	owner := storage.Owner{Group: "notes", Unit: "notes", Epoch: s.last}
	if err := errors.Join(unticked, unread, store.Import(ctx, owner, []storage.Item{{Of: at("a"), Kind: storage.ReplyItem, Reply: reply}})); err != nil {
		s.t.Fatal(err)
	}
}

func TestARequestIDLastsForADay(t *testing.T) {
	for _, c := range []entity.Config{{}, {Store: storetest.NewMemory()}} {
		run(t, c, func(t *testing.T, s *site) {
			store, isOutside := c.Store.(storage.ReplyLister)
			if !isOutside {
				store = dictstore.New(s.member.Dict())
			}
			s.says("a", "1", "add x", "x")
			s.ageReply(store, 23*time.Hour+50*time.Minute)
			s.restart()
			actorstest.Sleep(11 * time.Minute)
			s.says("a", "1", "add x", "x")
			if g := s.stats(); g.IDsLast != 24*time.Hour || !g.IDsCutShort.Since.IsZero() {
				t.Errorf("%+v", g)
			}
			actorstest.Sleep(70 * time.Minute)
			s.says("a", "1", "add x", "xx")
		})
	}
}

// roomLimit is the size of a dictionary whose quarter has room for 200 replies of deposits.
const roomLimit = 1 << 20

// deposits makes calls with the ids from first on, whose replies take 1,300 bytes each.
func (s *site) deposits(first, count int, every time.Duration) {
	for i := first; i < first+count; i++ {
		s.says("a", fmt.Sprint(i), "read", strings.Repeat("x", 1000))
		actorstest.Sleep(every)
	}
}

// rememberedIDs returns how many of the ids before end are stored, and fails unless those are the latest.
func (s *site) rememberedIDs(end int) int {
	view := s.member.Dict().View()
	count := len(view.FetchKeys("entity/notes/request/"))
	for i := end - count; i < end; i++ {
		if !view.IsKey(fmt.Sprint("entity/notes/request/1/a/", i)) {
			s.t.Fatalf("the id %d is missing among the latest %d", i, count)
		}
	}
	return count
}

func TestRepliesKeepToAQuarterOfTheDictionary(t *testing.T) {
	for name, c := range map[string]struct {
		remember, every time.Duration
		least, most     int
		lasts           time.Duration
	}{
		"the oldest go first":           {0, 4 * time.Second, 190, 225, 14 * time.Minute},
		"none goes before five minutes": {0, time.Second, 300, 460, 7 * time.Minute},
		"the user's time holds":         {time.Hour, time.Second, 500, 500, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, entity.Config{Remember: c.remember}, func(t *testing.T, s *site) {
				s.says("a", "", "add "+strings.Repeat("x", 1000), strings.Repeat("x", 1000))
				s.deposits(0, 500, c.every)
				if kept := s.rememberedIDs(500); kept < c.least || kept > c.most {
					t.Errorf("%d replies are kept, want %d to %d", kept, c.least, c.most)
				}
				if g := s.stats(); (g.IDsLast-c.lasts).Abs() > 90*time.Second || g.IDsCutShort.Since.IsZero() != (c.remember != 0) {
					t.Errorf("ids last for %v, want about %v; cut short since %v", g.IDsLast, c.lasts, g.IDsCutShort.Since)
				}
				actorstest.Sleep(25 * time.Minute)
				if g := s.stats(); !g.IDsCutShort.Since.IsZero() || g.IDsLast < 25*time.Minute {
					t.Errorf("after the rush, ids last for %v; cut short since %v", g.IDsLast, g.IDsCutShort.Since)
				}
			}, gdict.MaxTotal(roomLimit))
		})
	}
}

// Without the old replies, all these writes fit.
func TestRepliesMakeRoomForState(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		s.says("a", "", "add "+strings.Repeat("x", 1000), strings.Repeat("x", 1000))
		s.deposits(0, 190, time.Second)
		store := func(key any, bytes int) {
			if _, err := s.member.Dict().Store(t.Context(), fmt.Sprint("user/", key), make([]byte, bytes)); err != nil {
				t.Fatal(err)
			}
		}
		store("base", roomLimit/4)
		actorstest.Sleep(15 * time.Minute)
		if kept := s.rememberedIDs(190); kept != 190 {
			t.Errorf("%d replies are kept in a dictionary that is half full", kept)
		}
		for i := range 32 { // faster than the ticks
			store(i, roomLimit/50)
			actorstest.Sleep(time.Second)
		}
		if kept := s.rememberedIDs(190); kept == 0 {
			t.Error("even the last few replies are erased")
		}
	}, gdict.MaxTotal(roomLimit))
}

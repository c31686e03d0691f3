package storeconn

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// twoCopies is a group whose claims always count.
type twoCopies struct{}

func (twoCopies) Count() (int, <-chan struct{}) { return 2, nil }
func (twoCopies) MayAct(string, uint64) bool    { return true }

// The first copy has the key ours, and the second the key theirs.
const ours, theirs = "größe", "ann"

// connect returns the connection of the first of two copies, with its monitor running.
func connect(t *testing.T, store storage.Store, pending func(context.Context, string, []string) ([]string, error)) *Conn {
	held := lease.New(func() time.Duration { return 0 }, time.Hour)
	role, leave := app.Enter(app.Entry{Role: app.Active, Epoch: 1, Lease: held, Term: held.Extend(time.Now(), time.Now().Add(time.Hour))})
	dict := startDict(t)
	t.Cleanup(leave)
	c := New(Config{
		Role: role, Life: role, Clock: timing.Uptime{Start: time.Now()}, Dict: dict, Owner: storage.Owner{Group: "g", Unit: "g/1", Epoch: 1},
		Claims: ownership.New(dict, ownership.GroupOf("g", twoCopies{}.MayAct), 1, 1), Copies: twoCopies{},
		Store: store, Within: time.Second, Remember: time.Minute, CheckTypes: func() error { return nil }, Recovered: func() {}, Pending: pending,
	})
	c.ReportTo(NewMonitor("g", func() []*Conn { return []*Conn{c} }))
	role.Go(c.Run)
	c.Claims.Want(2, false)
	if err := errors.Join(c.Await(role), c.Claims.Store(role, 2, store == nil, gdict.RevIs("no move", 0))); err != nil {
		t.Fatal(err)
	}
	c.Claims.Take()
	go c.monitor.Watch(role)
	go c.monitor.Sweep(role)
	return c
}

func commit(t *testing.T, c *Conn, change storage.Change) {
	t.Helper()
	if _, err := c.Commit(t.Context(), change); err != nil {
		t.Fatal(err)
	}
}

func TestAConnectionRecoversAndReportsWhatHappened(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := storetest.NewMemory()
		c := connect(t, store, nil)
		check := func(isFailing, hasLost bool) {
			t.Helper()
			time.Sleep(5 * time.Second)
			_, err := c.Load(t.Context(), storage.Address{Group: "g", Key: ours})
			time.Sleep(10 * time.Second)
			report := c.monitor.Report(c.Dict.View(), false)
			got := [3]bool{errors.Is(err, storage.ErrUnavailable), report.StoreFailing != Trouble{}, report.LostWrites != Trouble{}}
			if got != [3]bool{isFailing, isFailing, hasLost} {
				t.Errorf("%v, and %+v", err, report)
			}
		}
		restore := store.Backup()
		commit(t, c, storage.Change{Key: ours, Write: true, Record: storage.Record{State: []byte("1")}})
		store.Stall()
		check(true, false)
		store.Heal()
		check(false, false)
		restore()
		check(false, true)
	})
}

func TestOnlyRepliesThatNoRepetitionNeedsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, store := range []storage.Store{nil, storetest.NewMemory()} {
			c := connect(t, store, func(_ context.Context, group string, _ []string) ([]string, error) {
				if group == "silent" {
					return nil, errors.New("no answer")
				}
				return []string{string(delivery.TagOf("g", "k", "parked"))}, nil
			})
			if _, err := c.Dict.Store(t.Context(), dictstore.PrefixOf("silent").Store(), nil); err != nil {
				t.Fatal(err)
			}
			plain := storage.Reply{ID: "1", At: timing.Now(), Value: wire.AppendRemembered(nil, nil, timing.Now().UnixMicro())}
			copyFor := func(group, id string) storage.Reply {
				return c.CopyOfReply(delivery.TagOf(group, "k", id), "1", plain.Value)
			}
			cases := map[string]struct {
				key    string
				reply  storage.Reply
				isKept bool
			}{
				"its unit serves":               {ours, plain, false},
				"its unit is down":              {theirs, plain, true},
				"its message is stored":         {ours, copyFor("g", "parked"), true},
				"its message is gone":           {ours, copyFor("g", "done"), false},
				"its message's group is silent": {ours, copyFor("silent", "1"), true},
				"its message's group is purged": {ours, copyFor("purged", "1"), false},
			}
			for _, k := range cases {
				commit(t, c, storage.Change{Key: k.key, Replies: []storage.Reply{k.reply}})
			}
			time.Sleep(3 * time.Minute)
			for name, k := range cases {
				if value, err := c.Reply(t.Context(), storage.Address{Group: "g", Key: k.key}, k.reply.ID); err != nil || (value != nil) != k.isKept {
					t.Errorf("%T, %s: the reply is %q; %v", store, name, value, err)
				}
			}
		}
	})
}

// startDict lets the bubble outlast the goroutine that Proto.Actor starts for a dead letter, which the member's stop may cause.
func startDict(t *testing.T) *gdict.Dict {
	t.Cleanup(func() { time.Sleep(2 * time.Second) })
	return gdicttest.Start(t).Dict()
}

package dictstore

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// A worker is a thin member with its only server.
type worker struct {
	*genleader.Group
	dict, server *gdict.Dict

	queries, writes atomic.Int64
	afterQuery      func(n int64)
}

func (w *worker) LeaderCallWithin(ctx context.Context, bounds genleader.Bounds, req []byte) ([]byte, error) {
	if req[0] != 0 {
		w.writes.Add(1)
		return w.Group.LeaderCallWithin(ctx, bounds, req)
	}
	reply, err := w.Group.LeaderCallWithin(ctx, bounds, req)
	if n := w.queries.Add(1); w.afterQuery != nil {
		w.afterQuery(n)
	}
	return reply, err
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startWorker(t *testing.T) *worker {
	limit, quiet := gdict.MaxOps(1<<16), dicthost.Logger(slog.New(slog.DiscardHandler))
	w := &worker{server: gdict.New(dicthost.EntityLayout(entitylayout.Keys{}), limit), dict: gdict.New(dicthost.EntityLayout(entitylayout.Keys{}), limit, quiet, dicthost.Thin(dicthost.Part{Prefix: "epoch/"}))}
	members, servers := []genleader.Member{{Name: "server", Incarnation: 1}, {Name: "worker", Incarnation: 1}}, []string{"server"}
	var groups [2]*genleader.Group
	linked := make(chan struct{})
	for i, dict := range []*gdict.Dict{w.server, w.dict} {
		system := actorstest.System()
		group, err := genleader.New(system, genleader.Config{
			Self: members[i], Candidates: servers, Behaviour: dict.Behaviour(), Leases: true, Thin: i == 1, Logger: slog.New(slog.DiscardHandler),
			Send: func(_ string, frame []byte) error {
				<-linked
				groups[1-i].Deliver(members[i], frame)
				return nil
			},
		})
		check(t, err)
		groups[i] = group
		pid := system.Root.Spawn(group.Props())
		t.Cleanup(func() { check(t, system.Root.StopFuture(pid).Wait()) })
		for _, err := group.Inspect(t.Context()); err != nil; _, err = group.Inspect(t.Context()) { // a group drops links before its start
			time.Sleep(time.Millisecond)
		}
	}
	w.Group = groups[1]
	w.server.Attach(groups[0])
	w.dict.Attach(w)
	_, err := w.server.Store(t.Context(), "begun", nil)
	check(t, err)
	check(t, groups[0].Nominate(genleader.Nomination{Candidates: servers, Thin: members[1:]}))
	groups[0].LinkUp(members[1])
	groups[1].LinkUp(members[0])
	close(linked)
	check(t, FollowDuring(t.Context(), w.dict))
	return w
}

func withWorker(t *testing.T, f func(*testing.T, *worker)) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // for the timers of the groups
		f(t, startWorker(t))
	})
}

var (
	unit = storage.Owner{Group: "g"}
	ann  = storage.Address{Group: "g", Key: "ann"}
)

func commit(t *testing.T, s *Store, c storage.Change) uint64 {
	version, err := s.Commit(t.Context(), unit, c)
	if err != nil {
		t.Error(err)
	}
	return version
}

func TestTheDictionaryOfAThinMemberIsAStore(t *testing.T) {
	storetest.Test(t, func(t *testing.T) storage.Store { return newFencedStores(startWorker(t).dict) })
}

func TestLoadsShareRequests(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		stateOf := func(i int) string { return strings.Repeat(fmt.Sprint(i), 10_000) } // all take several answers
		for i := range 100 {
			commit(t, New(w.server), storage.Change{Key: fmt.Sprint(i), Write: true, Record: storage.Record{State: []byte(stateOf(i))}})
		}
		w.afterQuery = func(int64) { time.Sleep(time.Millisecond) }
		var loading sync.WaitGroup
		for i := range 100 {
			loading.Go(func() {
				if r, err := New(w.dict).Load(t.Context(), storage.Address{Group: "g", Key: fmt.Sprint(i)}); string(r.State) != stateOf(i) {
					t.Errorf("%d has %.20q: %v", i, r.State, err)
				}
			})
		}
		loading.Wait()
		if n := w.queries.Load(); n > 6 {
			t.Errorf("%d requests", n)
		}
	})
}

func TestARecordThatComesInTwoAnswersIsOfOneWrite(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		var version uint64
		write := func(n int64) {
			text := bytes.Repeat(fmt.Append(nil, n), 1<<20) // it fills an answer
			version = commit(t, New(w.server), storage.Change{Key: "ann", Write: true, Record: storage.Record{State: text, Machine: text, Version: version}})
		}
		write(0)
		w.afterQuery = func(n int64) {
			if n < 4 {
				write(n)
			}
		}
		store := New(w.dict)
		r, err := store.Load(t.Context(), ann)
		if err != nil || string(r.State) != string(r.Machine) {
			t.Fatalf("the state is %.8q, and the machine %.8q: %v", r.State, r.Machine, err)
		}
		if n := w.queries.Load(); n <= 2 {
			t.Errorf("%d requests: the record was not read again", n)
		}
		commit(t, store, storage.Change{Key: "ann", Write: true, Record: storage.Record{State: r.State, Version: r.Version}})
		if r, _ := New(w.server).Load(t.Context(), ann); len(r.Machine) > 0 {
			t.Error("a write without a machine has left the former one")
		}
	})
}

func TestAnInboxThatComesInSeveralAnswersHasNoGap(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		put := func(number uint64, body []byte) {
			_, _ = w.server.Store(t.Context(), PrefixOf("g").inbox("ann")+unnamedID+Hex(0)+Hex(number), EncodeMessage(storage.Message{Body: body}))
		}
		for number := range uint64(4) {
			put(10+number, make([]byte, 500<<10))
		}
		w.afterQuery = func(n int64) {
			if n == 1 { // a sender has chosen its first number long ago
				put(1, []byte("first"))
				put(20, []byte("second"))
			}
		}
		if page, err := New(w.dict).Inbox(t.Context(), storage.InboxQuery{To: ann, Limit: 10}); len(page) != 4 {
			t.Errorf("%d messages: %v", len(page), err)
		}
	})
}

func TestAWorkerIsToldOnlyOfItsOwnDueMessages(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		var all []storage.Message
		var want []storage.Wake
		for i := range 40 {
			key := fmt.Sprint("k/", 10+i)
			all = append(all, slices.Repeat([]storage.Message{{To: storage.Address{Group: "g", Key: key}}}, 20)...)
			if entitylayout.CopyOfHash(Hash(key), 5)%2 == 0 {
				want = append(want, storage.Wake{Key: key})
			}
		}
		commit(t, New(w.server), storage.Change{Key: "ann", Put: all})
		got, err := New(w.dict).DueAmong(t.Context(), storage.DueQuery{Group: "g", Limit: 40}, 5, []int32{2, 4})
		if !slices.Equal(got, want) || w.queries.Load() != 1 {
			t.Errorf("%v in %d requests, want %v: %v", got, w.queries.Load(), want, err)
		}
	})
}

func TestRepliesExpireInBulk(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		young := wire.AppendRemembered(nil, nil, 30)
		replies := []storage.Reply{{ID: "young", Value: young}}
		for i := range 5000 {
			replies = append(replies, storage.Reply{ID: fmt.Sprint(i), Value: wire.AppendRemembered(nil, nil, 10)})
		}
		commit(t, New(w.server), storage.Change{Key: "ann", Replies: replies})
		w.afterQuery = func(n int64) {
			if n == 1 { // an id is used again after the sweep has read its reply
				_, _ = w.server.Store(t.Context(), PrefixOf("g").request("ann", "0"), young)
			}
		}
		check(t, New(w.dict).Forget(t.Context(), unit, time.UnixMicro(20)))
		if left := w.server.View().FetchKeys(PrefixOf("g").Requests()); len(left) != 2 || w.writes.Load() != 3 {
			t.Errorf("%d replies are left after %d writes", len(left), w.writes.Load())
		}
	})
}

func TestAReminderThatIsPutOffDuringAReadHidesNoOther(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		remind := func(name int, due int64) {
			commit(t, New(w.server), storage.Change{Key: "ann", Put: []storage.Message{{To: ann, Name: fmt.Sprint(name), Due: time.Unix(due, 0)}}})
		}
		for i := range 30 {
			remind(i, int64(1+i))
		}
		w.afterQuery = func(n int64) {
			if n == 2 { // the index has been read
				remind(0, 90)
				remind(1, 90)
			}
		}
		page, err := New(w.dict).Inbox(t.Context(), storage.InboxQuery{To: ann, Until: time.Unix(100, 0), Limit: 2})
		if len(page) != 2 || page[0].Name != "2" || page[1].Name != "3" {
			t.Errorf("%+v: %v", page, err)
		}
	})
}

func TestAWorkersMessagesKeepTheirOrderAfterALargeTurn(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		store := New(w.dict)
		commit(t, store, storage.Change{Key: "bob", Put: slices.Repeat([]storage.Message{{To: ann}}, 20)})
		commit(t, store, storage.Change{Key: "bob", Put: []storage.Message{{To: ann, Body: []byte("last")}}})
		page, err := store.Inbox(t.Context(), storage.InboxQuery{To: ann, Limit: 30})
		if at := slices.IndexFunc(page, func(m storage.Message) bool { return len(m.Body) > 0 }); at != 20 {
			t.Errorf("the last message is at %d: %v", at, err)
		}
	})
}

func TestTheDataOfAMoveStaysLocalUntilTheMoverStops(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		isLocal := func() bool {
			time.Sleep(time.Minute)
			return w.dict.View().Follows(PrefixOf("g").State("ann"))
		}
		role, endRole := context.WithCancel(t.Context())
		stop, err := FollowData(role, w.dict, "g")
		check(t, err)
		if endRole(); !isLocal() {
			t.Error("the end of the role has taken the data from a step that is under way")
		}
		if stop(); isLocal() {
			t.Error("the data is still followed")
		}
	})
}

func TestAWorkerWeighsRepliesByASample(t *testing.T) {
	withWorker(t, func(t *testing.T, w *worker) {
		var replies []storage.Reply
		for i := range 20_000 {
			replies = append(replies, storage.Reply{ID: fmt.Sprint(i), Value: wire.AppendRemembered(nil, nil, 10)})
		}
		replies[0].Value = wire.AppendRemembered(nil, make([]byte, 900_000), 5)
		commit(t, New(w.server), storage.Change{Key: "ann", Replies: replies})
		local, err := New(w.server).SampleReplies(t.Context(), PrefixOf("g"), 5000)
		check(t, err)
		remote, err := New(w.dict).SampleReplies(t.Context(), PrefixOf("g"), 5000)
		check(t, err)
		var sum int64
		for _, sample := range remote {
			sum += sample.Bytes
		}
		used, _ := w.server.View().Bytes()
		if !slices.Equal(local, remote) || len(remote) > 1000 || math.Abs(float64(sum)/float64(used)-1) > 0.05 {
			t.Errorf("%d samples stand for %d of %d bytes; the server has %d samples", len(remote), sum, used, len(local))
		}
	})
}

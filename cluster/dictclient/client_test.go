package dictclient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// backend is a member with two dictionaries: the cluster's own, and one that its program has opened as shop.
type backend struct {
	adminserver.Backend
	own, shop *gdict.Dict
}

func (b *backend) Name() string                                { return "a1" }
func (b *backend) Audit() adminserver.Audit                    { return b }
func (b *backend) Record(model.Call)                           {}
func (b *backend) Calls(context.Context) ([]model.Call, error) { return nil, nil }
func (b *backend) Dict() *gdict.Dict                           { return b.own }
func (b *backend) Joined() error                               { return nil }
func (b *backend) OpenedDict(name string) (*gdict.Dict, func() error, error) {
	if name != "shop" {
		return nil, nil, fmt.Errorf("%w: %q", admin.ErrGroupNotOpen, name)
	}
	return b.shop, b.Joined, nil
}

// A door is the way to a member. It can be bad.
type door struct {
	*httptest.Server
	asked atomic.Int64
	cuts  func(n int64) bool // whether the n-th request is carried out, and its answer lost
}

func (d *door) addr() string { return d.Listener.Addr().String() }

// open serves a backend at another door.
func open(t *testing.T, b adminserver.Backend, cuts func(n int64) bool) *door {
	t.Helper()
	d := &door{cuts: cuts}
	h := adminserver.Handler(b)
	d.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n := d.asked.Add(1); d.cuts != nil && d.cuts(n) {
			h.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		h.ServeHTTP(w, r)
	}))
	t.Cleanup(func() {
		d.CloseClientConnections()
		d.Close()
	})
	return d
}

// start starts a member, and a client that asks it for shop at so many doors.
func start(t *testing.T, doors int, cuts func(n int64) bool) (*gdicttest.Member, *Client, []*door) {
	t.Helper()
	m := gdicttest.Start(t, gdict.Functions(shout))
	b := &backend{own: m.Dict(), shop: m.Dict()}
	cfg := Config{Dict: "shop"}
	var all []*door
	for range doors {
		all = append(all, open(t, b, cuts))
		cfg.Members = append(cfg.Members, all[len(all)-1].addr())
	}
	return m, client(t, cfg), all
}

func client(t *testing.T, cfg Config) *Client {
	t.Helper()
	c, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

var shout = gdict.Function{Name: "shout", Version: 1, Update: func(old, arg []byte) ([]byte, error) { return append(old, arg...), nil }}

// must fails the test for an error.
func must[A any](t *testing.T) func(A, error) A {
	t.Helper()
	return func(answer A, err error) A {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}
}

// TestAClientWritesWhatADictWrites: every operation, with the results and errors of gdict.
func TestAClientWritesWhatADictWrites(t *testing.T) {
	m, c, _ := start(t, 1, nil)
	ctx := t.Context()
	rev := must[uint64](t)(c.Store(ctx, "k", []byte("1")))
	conflict := (*gdict.ConflictError)(nil)
	if _, err := c.StoreIfMissing(ctx, "k", nil); !errors.As(err, &conflict) || conflict.Have != rev {
		t.Errorf("a key that exists: %v", err)
	}
	if _, err := c.CompareAndErase(ctx, "k", rev-1); !errors.As(err, &conflict) || conflict.Have != rev || conflict.Want != rev-1 {
		t.Errorf("erased at an old revision: %v", err)
	}
	must[uint64](t)(c.CompareAndStore(ctx, "k", rev, []byte("41")))
	if n := must[int64](t)(c.UpdateCounter(ctx, "k", 1)); n != 42 {
		t.Errorf("counted %d", n)
	}
	if e := must[gdict.Entry](t)(c.Update(ctx, "k", gdict.Function{Name: "shout", Version: 1}, []byte("!"))); string(e.Value) != "42!" {
		t.Errorf("updated to %q", e.Value)
	}
	if e := must[gdict.Entry](t)(c.UpdateOr(ctx, "new", gdict.Function{Name: "shout", Version: 1}, nil, []byte("first"))); string(e.Value) != "first" {
		t.Errorf("begun with %q", e.Value)
	}
	if n := must[int](t)(c.Append(ctx, "k", []byte("!"))); n != 4 {
		t.Errorf("%d bytes", n)
	}
	if n := must[int](t)(c.AppendList(ctx, "list", []byte("a"), []byte("b"))); n != 2 {
		t.Errorf("%d values", n)
	}
	done := must[gdict.TxnResult](t)(c.Txn(ctx, gdict.If(gdict.Missing("k")), gdict.Else(gdict.Erase("k"), gdict.Store("x", nil))))
	if done.Succeeded || len(done.Results) != 2 || done.Results[0].N != 1 {
		t.Errorf("%+v", done)
	}
	must[uint64](t)(c.StoreMany(ctx, map[string][]byte{"a/1": []byte("1"), "a/2": []byte("2")}))
	must[uint64](t)(c.Erase(ctx, "x"))
	if _, err := c.Get(ctx, "x", gdict.Linearizable); !errors.Is(err, gdict.ErrNotFound) {
		t.Errorf("it is there: %v", err)
	}
	view := must[gdict.View](t)(c.Read(ctx, gdict.Range{Prefix: "a/"}, gdict.Linearizable))
	if keys := strings.Join(view.FetchKeys(""), " "); keys != "a/1 a/2" || view.Rev() != m.Dict().View().Rev() {
		t.Errorf("%s at %d", keys, view.Rev())
	}
	if n := must[int](t)(c.ErasePrefix(ctx, "a/")); n != 2 {
		t.Errorf("erased %d", n)
	}
	limit := (*gdict.LimitError)(nil)
	if _, err := c.Store(ctx, strings.Repeat("k", 2000), nil); !errors.As(err, &limit) || errors.Is(err, genleader.ErrUncertain) {
		t.Errorf("a long key: %v", err)
	}
}

// TestAWriteWhoseAnswerIsLostIsDoneOnce: every third answer of each member gets lost, and the counter is exact.
func TestAWriteWhoseAnswerIsLostIsDoneOnce(t *testing.T) {
	_, c, _ := start(t, 2, func(n int64) bool { return n%3 == 0 })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			for range 10 {
				if _, err := c.UpdateCounter(ctx, "n", 1); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	if e := must[gdict.Entry](t)(c.Get(ctx, "n", gdict.Linearizable)); string(e.Value) != "80" {
		t.Errorf("80 additions make %s", e.Value)
	}
}

// TestAnUncertainWriteSaysSoAndGoesOn: no answer arrives at all, until the caller asks again.
func TestAnUncertainWriteSaysSoAndGoesOn(t *testing.T) {
	var works atomic.Bool
	_, c, _ := start(t, 1, func(int64) bool { return !works.Load() })
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	_, err := c.UpdateCounter(ctx, "n", 1)
	uncertain := (*gdict.UncertainError)(nil)
	if !errors.As(err, &uncertain) || !errors.Is(err, genleader.ErrUncertain) {
		t.Fatalf("no answer: %v", err)
	}
	works.Store(true)
	if done := must[gdict.TxnResult](t)(uncertain.Retry(t.Context())); done.Results[0].N != 1 {
		t.Errorf("it was done again: %+v", done)
	}
}

// TestWhatNoMemberDoesIsRefusedAtOnce, and an unreachable member is none.
func TestWhatNoMemberDoesIsRefusedAtOnce(t *testing.T) {
	m, _, doors := start(t, 2, nil)
	members := []string{doors[0].addr(), doors[1].addr()}
	own := client(t, Config{Members: members})
	if _, err := own.Txn(t.Context(), gdict.Then(gdict.Store("x", nil), gdict.ErasePrefix("gen"))); !errors.Is(err, admin.ErrReserved) || errors.Is(err, genleader.ErrUncertain) {
		t.Errorf("a key of the cluster's: %v", err)
	}
	none := client(t, Config{Members: members, Dict: "none"})
	for name, err := range map[string]error{
		"read":  func() error { _, err := none.Get(t.Context(), "k", gdict.Local); return err }(),
		"write": func() error { _, err := none.Store(t.Context(), "k", nil); return err }(),
		"watch": func() error { w := none.Watch(""); <-w.Events(); return w.Err() }(),
	} {
		if !errors.Is(err, admin.ErrGroupNotOpen) {
			t.Errorf("%s of what is not open: %v", name, err)
		}
	}
	if _, err := New(Config{}); !errors.Is(err, ErrNoMembers) {
		t.Error(err)
	}
	doors[0].Close()
	partly := client(t, Config{Members: members, Dict: "shop"})
	must[uint64](t)(partly.Store(t.Context(), "k", []byte("v")))
	if e := must[gdict.Entry](t)(partly.Get(t.Context(), "k", gdict.Local)); string(e.Value) != "v" {
		t.Errorf("%q", e.Value)
	}
	m.Fail(genleader.ErrNoLeader)
	short := func() context.Context {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		t.Cleanup(cancel)
		return ctx
	}
	if _, err := partly.Store(short(), "k", nil); !errors.Is(err, genleader.ErrNoLeader) || errors.Is(err, genleader.ErrUncertain) {
		t.Errorf("without a leader: %v", err)
	}
	if _, err := partly.Get(short(), "k", gdict.Linearizable); !errors.Is(err, genleader.ErrNoLeader) {
		t.Errorf("without a leader: %v", err)
	}
}

// poisoned is a group whose leader stops over each write.
type poisoned struct{ asked atomic.Int64 }

func (p *poisoned) LeaderCallWithin(context.Context, genleader.Bounds, []byte) ([]byte, error) {
	p.asked.Add(1)
	return nil, genleader.ErrLeaderStopped
}

func TestAWriteOverWhichALeaderStopsIsNotSentToTheNext(t *testing.T) {
	group, dict := &poisoned{}, gdict.New()
	dict.Attach(group)
	one, other := open(t, &backend{own: dict}, nil), open(t, &backend{own: dict}, nil)
	c, err := New(Config{Members: []string{one.addr(), other.addr()}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Store(t.Context(), "k", nil); !errors.Is(err, genleader.ErrUncertain) || group.asked.Load() != 1 {
		t.Errorf("sent %d times: %v", group.asked.Load(), err)
	}
}

// TestWhoeverMayNotAskIsRefusedForGood: no member is asked a second time, and a write is not uncertain.
func TestWhoeverMayNotAskIsRefusedForGood(t *testing.T) {
	for _, err := range []error{admin.ErrForbidden, admin.ErrHost, admin.ErrPeer, admin.ErrAccess, admin.ErrToken, admin.ErrCertificate} {
		if said := (&admin.Refusal{Code: admin.CodeOf(err)}); !final(said) {
			t.Errorf("%s: another member would be asked", said.Code)
		}
	}
	if final(admin.ErrNoLeader) {
		t.Error("without a leader no other member would be asked")
	}
}

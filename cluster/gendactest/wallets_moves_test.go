package gendactest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/bench/rig/banktest"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

func drawMoves(d *dice, within time.Duration) (moves []fault) {
	for at := time.Second; at < within; at += d.between(200*time.Millisecond, 2*time.Second, 10*time.Millisecond) {
		moves = append(moves, fault{at: at, what: "store-move", last: time.Second})
	}
	return moves
}

// strikeMove moves the wallets to where they are not. If a move is on, it aborts every other time.
func strikeMove(r *run, f fault) error {
	members := (&Cluster{run: r}).Members()
	if len(members) == 0 {
		return errNotYet
	}
	turn := int(f.at / (10 * time.Millisecond))
	dict := members[turn%len(members)].Dict()
	r.judge.note("store-move")
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), f.last)
		defer cancel()
		view := dict.View().OnlyFollowed() // a thin member may not have joined yet
		if !entity.LatestMove(view).Ended && turn%2 == 0 {
			_, _ = entity.AbortMove(ctx, dict)
			return
		}
		_, _ = entity.StartMove(ctx, dict, entity.Move{Groups: []string{"wallets"}, ToStore: !usesStore(view)})
	}()
	return nil
}

func usesStore(view gdict.View) bool {
	declared, _ := view.Find("entity/wallets/store")
	return len(declared.Value) > 0
}

// judgeLeftovers fails for anything in the place that the wallets do not use.
func (m *mishaps) judgeLeftovers(view gdict.View) error {
	if !usesStore(view) {
		return m.store.Export(context.Background(), []string{"wallets"}, func(item storage.Item) error {
			return fmt.Errorf("the wallets use the dictionary, and the store has %+v", item)
		})
	}
	for _, kind := range []string{"state/", "machine/", "request/", "inbox/", "due/"} {
		if left := view.FetchKeys("entity/wallets/" + kind); len(left) > 0 {
			return fmt.Errorf("the wallets use the store, and the dictionary has %q", left)
		}
	}
	return nil
}

// A slowStore takes some time for each export and import, so that calls meet every phase of a move.
type slowStore struct{ *switchedStore }

func (s slowStore) Export(ctx context.Context, groups []string, yield func(storage.Item) error) error {
	defer time.Sleep(100 * time.Millisecond)
	return s.switchedStore.Export(ctx, groups, yield)
}

func (s slowStore) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	time.Sleep(100 * time.Millisecond)
	return s.switchedStore.Import(ctx, owner, items)
}

func TestNoCallFailsWhileWalletsMoveBackAndForth(t *testing.T) {
	var (
		k             = &teller{mishaps: mishaps{hasStore: true, isMovable: true, store: &switchedStore{storetest.NewMemory()}}}
		failed, moves atomic.Int32
		was           bool
	)
	transfer := func(ctx context.Context, m *Member) {
		if _, err := banktest.Read(ctx, entity.In("wallets", m.Active)); err != nil && ctx.Err() == nil {
			t.Log(err)
			failed.Add(1)
		}
		k.transfer(ctx, m)
	}
	counts := Invariant("moves", func(c *Cluster) error {
		if is := usesStore(c.Members()[0].Dict().View()); is != was {
			moves.Add(1)
			was = is
		}
		if c.Rest && (moves.Load() < 5 || failed.Load() > 0) {
			return errors.New("too few moves, or calls have failed")
		}
		return nil
	})
	c := defaults([]Option{Before(k.begin), Load(100*time.Millisecond, transfer), counts, Invariant("wallets", k.audit)})
	c.ownFaults = map[string]func(*run, fault) error{"store-move": strikeMove}
	s := script{seed: 1}
	for i := range 5 {
		s.faults = append(s.faults, fault{at: time.Duration(1+3*i) * time.Second, what: "store-move", last: time.Second})
	}
	config := entity.Config{Store: slowStore{k.store}, Movable: true}
	if out := play(t, c, parse(t, walletSite), app.Registry{"wallet": banktest.AppWith(config, k.poison.swallow)}, s); len(out.problems) > 0 {
		t.Errorf("%v after %d moves and %d failed calls", out.problems, moves.Load(), failed.Load())
	}
}

// playMove plays faults to the wallets, and returns the problems. Each member has a release of its own.
func playMove(t *testing.T, k *teller, configOf func(member string) entity.Config, faults []fault, atRest func(entity.MoveStatus) error) []problem {
	c := defaults([]Option{Before(k.begin), Load(100*time.Millisecond, k.transfer), Invariant("wallets", k.audit), Invariant("move", func(c *Cluster) error {
		if !c.Rest {
			return nil
		}
		return atRest(entity.LatestMove(c.Members()[0].Dict().View()))
	})})
	c.ownFaults = map[string]func(*run, fault) error{"store-move": strikeMove}
	newApp := func() app.App { return &configuredByMember{configOf: configOf, k: k} }
	return play(t, c, parse(t, walletSite), app.Registry{"wallet": newApp}, script{seed: 1, faults: faults}).problems
}

// A configuredByMember is the application of the wallets with the Config of its member.
type configuredByMember struct {
	app.App
	configOf func(member string) entity.Config
	k        *teller
}

func (b *configuredByMember) Start(ctx *app.Context, s app.Start) error {
	b.App = banktest.AppWith(b.configOf(ctx.Member()), b.k.poison.swallow)()
	return b.App.Start(ctx, s)
}

func TestAMoveFailsIfAMemberCannotFollow(t *testing.T) {
	for _, behind := range []string{"a1", "b1", "c1"} {
		k := &teller{mishaps: mishaps{hasStore: true, store: &switchedStore{}}}
		configOf := func(member string) entity.Config { return entity.Config{Store: k.store, Movable: member != behind} }
		problems := playMove(t, k, configOf, []fault{{at: time.Second, what: "store-move", last: time.Second}}, func(s entity.MoveStatus) error {
			if !strings.Contains(s.Why, "on "+behind+", wallets needs") {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
		if len(problems) > 0 {
			t.Errorf("%s lacks Movable: %v", behind, problems)
		}
	}
}

func TestAMoveWithoutARunningGroupRaisesAnAlarmAndGoesOn(t *testing.T) {
	config := entity.Config{Store: storetest.NewMemory(), Movable: true}
	apps := app.Registry{"wallet": banktest.AppWith(config, (&teller{}).poison.swallow)}
	var done atomic.Bool
	Run(t, parse(t, walletSite), apps, Replay("seed 1"), Within(time.Minute), oneClient(func(m *Member) {
		ctx, halt := context.Background(), model.Wish{What: model.Halt, Unit: model.Unit{Group: "wallets"}}
		after := func(err error) (alarms string) {
			if err != nil {
				t.Error(err)
			}
			time.Sleep(10 * time.Second)
			return strings.Join(m.core.Status().Alarms, "\n")
		}
		_, err := m.core.Control().Do(ctx, halt)
		if alarms := after(err); strings.Contains(alarms, "store-failing") {
			t.Errorf("without a move: %s", alarms)
		}
		_, err = entity.StartMove(ctx, m.Dict(), entity.Move{Groups: []string{"wallets"}})
		if alarms := after(err); !strings.Contains(alarms, "store-failing: the move of wallets is still checking") {
			t.Errorf("while the group is halted: %s", alarms)
		}
		alarms := after(m.core.Control().End(ctx, halt))
		if move := entity.LatestMove(m.Dict().View()); move.Phase != "done" || strings.Contains(alarms, "store-failing") {
			t.Errorf("after its start: %+v: %s", move, alarms)
		}
		done.Store(true)
	}))
	if !done.Load() {
		t.Error("the client has not finished")
	}
}

// The leader has no unit, and its disk stalls. So the units of the removed group run on without keys while its store moves.
func TestAMovePastUnitsWithoutKeysRaisesNoAlarm(t *testing.T) {
	k := &teller{mishaps: mishaps{hasStore: true, store: &switchedStore{}}}
	s, err := parseScript("seed 1\n1310ms block a1 for 440ms\n1480ms stall-disk leader: for 3.87s\n1763ms drop-group wallets")
	if err != nil {
		t.Fatal(err)
	}
	s.faults = append(s.faults, fault{at: 2 * time.Second, what: "store-move", last: time.Second})
	c := defaults(append(k.options(), Operations(), Within(8*time.Second)))
	c.ownFaults = map[string]func(*run, fault) error{"store-move": strikeMove}
	config := entity.Config{Store: slowStore{k.store}, Movable: true}
	if out := play(t, c, parse(t, walletSite), app.Registry{"wallet": banktest.AppWith(config, k.poison.swallow)}, s); len(out.problems) > 0 {
		t.Errorf("%v\n%s", out.problems, out.timeline())
	}
}

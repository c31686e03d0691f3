package entity_test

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
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

type (
	jar        struct{ Cents int64 }
	jarWithLid struct{ Cents, Lid int64 }
	jarWithCap struct{ Cents, Cap int64 }
	shake      struct{ entity.Returns[bool] }
)

func jarsOf[S any](store entity.Store, accept ...string) func() app.App {
	kind := entity.Of("notes", entity.OnCall(func(*entity.Entity, *S, shake) (bool, error) { return true, nil }))
	kind.Config.Store, kind.Config.Movable, kind.Accept = store, true, accept
	return kind.App()
}

func (s *site) release(newApp func() app.App) {
	s.newApp = newApp
	s.restart()
	actorstest.Sleep(100 * time.Millisecond)
}

func (s *site) shakes(words string) {
	s.t.Helper()
	_, err := entity.Ask(actorstest.Context(s.t), s.Group, "a", shake{})
	if (err == nil) != (words == "") || err != nil && !strings.Contains(err.Error(), words) {
		s.t.Errorf("%v; wanted %q", err, words)
	}
}

func copiedTypes(t *testing.T, db entity.Store, group string) string {
	value, err := db.Reply(t.Context(), entity.Address{Group: "/types", Key: group}, "latest")
	if err != nil {
		t.Error(err)
	}
	return string(value)
}

// plantTypes writes the copy in its stored format.
func (s *site) plantTypes(db *storetest.Memory, group, record string) {
	s.must(nil, db.Import(s.t.Context(), storage.Owner{}, []storage.Item{{
		Of: entity.Address{Group: "/types", Key: group}, Kind: storage.ReplyItem, Reply: storage.Reply{ID: "latest", Value: []byte(record)},
	}}))
}

const typesWithCork = `{"state":{"latest":{"":"struct",".Cork":"int64"}}}`

func TestAStoreRemembersTheTypesThatItsClusterHasForgotten(t *testing.T) {
	for name, c := range map[string]struct {
		knowsFirst bool
		next       func(entity.Store, ...string) func() app.App
		consent    string
	}{
		"renamed":                {false, jarsOf[jarWithCap], "state.Lid dropped"},
		"retyped":                {false, jarsOf[struct{ Cents string }], "state.Cents string"},
		"renamed after a backup": {true, jarsOf[jarWithCap], "state.Lid dropped"},
	} {
		t.Run(name, func(t *testing.T) {
			db := storetest.NewMemory()
			run(t, entity.Config{Store: db}, func(t *testing.T, s *site) {
				if c.knowsFirst {
					s.release(jarsOf[jar](db))
				}
				forget := s.backUp()
				s.release(jarsOf[jarWithLid](db))
				s.newApp = c.next(db)
				db.Refuse() // the unit starts long before it can compare
				forget(false)
				actorstest.Sleep(time.Second)
				db.Heal()
				actorstest.Sleep(2 * time.Second)
				s.shakes(c.consent)
				if why := s.failure.Load(); why == nil || !errors.Is(*why, shape.ErrChanged) {
					t.Error("the unit has not failed")
				}
				s.must(s.member.Dict().Erase(t.Context(), "entity/notes/types"))
				if err := entityhost.PreflightOf(s.newApp)(t.Context(), s.member.Dict(), "notes", true); !errors.Is(err, shape.ErrChanged) {
					t.Errorf("the preflight: %v", err)
				}
				s.release(jarsOf[jarWithLid](db))
				s.shakes("")
				s.release(c.next(db, c.consent))
				s.shakes("")
			})
		})
	}
}

type refusesImports struct {
	*storetest.Memory
	refuses atomic.Bool
}

func (r *refusesImports) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	if r.refuses.Load() {
		return errRefused
	}
	return r.Memory.Import(ctx, owner, items)
}

func TestTheCopyOfTheTypesFollowsTheData(t *testing.T) {
	db := &refusesImports{Memory: storetest.NewMemory()}
	perform(t, entity.Config{Store: db}, nil, func(t *testing.T, s stage) {
		dict := s.member.Dict()
		isCopied := func(when string) {
			actorstest.Sleep(5 * time.Second)
			if record, _ := dict.Find("entity/notes/types"); copiedTypes(t, db, "notes") != string(record.Value) || len(record.Value) == 0 {
				t.Errorf("%s: %s is copied as %s", when, record.Value, copiedTypes(t, db, "notes"))
			}
		}
		restore := db.Backup()
		db.refuses.Store(true)
		s.release(jarsOf[jar](db))
		actorstest.Sleep(5 * time.Second)
		s.shakes("")
		during := s.stats().StoreFailing.Why
		db.refuses.Store(false)
		isCopied("after a failure")
		if after := s.stats().StoreFailing.Why; !strings.Contains(during, "types cannot be copied") || after != "" {
			t.Errorf("the trouble is %q during the failure, and %q after it", during, after)
		}
		restore()
		db.Refuse()
		actorstest.Sleep(3 * time.Second)
		db.Heal()
		isCopied("after a restore of the store")
		s.must(dict.Erase(t.Context(), "entity/notes/types"))
		isCopied("after the record was erased")

		s.moves(toDictionary, "done", "")
		if left := copiedTypes(t, db, "notes"); left != "" {
			t.Errorf("the move has left %s", left)
		}
		s.plantTypes(db.Memory, "notes", typesWithCork)
		s.moves(toStore, "done", "")
		isCopied("after a move")
		if copied := copiedTypes(t, db, "notes"); strings.Contains(copied, "Cork") {
			t.Errorf("the types of other data are kept: %s", copied)
		}

		s.configure(entity.Config{Store: db})
		s.leave(db)
		s.plantTypes(db.Memory, "old", typesWithCork)
		s.must(entityhost.Purge(t.Context(), dict, surroundings{s.site}.Group, func(string, uint64) bool { return false }, "old"))
		if left := copiedTypes(t, db, "old"); left != "" {
			t.Errorf("the purge has left %s", left)
		}
	})
}

func TestACopyOfTheTypesIsReadOrNamed(t *testing.T) {
	for copied, words := range map[string]string{typesWithCork: "state.Cork dropped", "{": `reply to "notes" of the group /types`} {
		db := storetest.NewMemory()
		run(t, entity.Config{Store: db}, func(_ *testing.T, s *site) {
			actorstest.Sleep(2 * time.Second)
			s.plantTypes(db, "notes", copied)
			s.release(jarsOf[jar](db))
			s.shakes(words)
		})
	}
}

func TestAReleaseThatHasRunSinceTheBackupStartsInThePause(t *testing.T) {
	db := storetest.NewMemory()
	run(t, entity.Config{Store: db}, func(_ *testing.T, s *site) {
		s.release(jarsOf[jarWithLid](db))
		restore := s.backUp()
		s.release(jarsOf[jar](db))
		s.release(jarsOf[jarWithCap](db))
		s.isPaused.Store(true)
		restore(false)
		s.isPaused.Store(false)
		actorstest.Sleep(2 * time.Second)
		s.shakes("")
	})
}

func TestAGroupThatHasNotMovedComparesItsTypesAfterThePause(t *testing.T) {
	db := storetest.NewMemory()
	run(t, entity.Config{}, func(_ *testing.T, s *site) {
		s.says("b", "", "add x", "x")
		s.release(jarsOf[jarWithLid](db))
		s.newApp = jarsOf[jarWithCap](db)
		s.isPaused.Store(true)
		s.backUp()(false)
		s.isPaused.Store(false)
		actorstest.Sleep(2 * time.Second)
		s.shakes("state.Lid dropped")
	})
}

func TestWhenThePreflightOfAMovableGroupReadsItsStore(t *testing.T) {
	for name, c := range map[string]struct {
		keys  []string
		reads bool
	}{
		"founded anew":          {nil, true},
		"restored":              {[]string{"store", "store-check"}, true},
		"before its move":       {[]string{"store"}, false},
		"with undeclared state": {[]string{"state/a"}, false},
	} {
		db := storetest.NewMemory()
		run(t, entity.Config{}, func(t *testing.T, s *site) {
			dict := s.member.Dict()
			s.plantTypes(db, "others", typesWithCork)
			for _, key := range c.keys {
				s.must(dict.Store(t.Context(), "entity/others/"+key, nil))
			}
			for i, err := 0, error(nil); err == nil; i++ { // a full dictionary still takes the record
				_, err = dict.Store(t.Context(), fmt.Sprint(i), nil)
			}
			if err := entityhost.PreflightOf(jarsOf[jar](db))(t.Context(), dict, "others", true); errors.Is(err, shape.ErrChanged) != c.reads {
				t.Errorf("%s: %v", name, err)
			}
		}, gdict.MaxTotal(20_000), gdict.Reserve("own/", 10_000))
	}
}

type (
	coin      struct{ Cents int64 }
	agreeCoin struct{ Cents int64 }
)

func init() { entity.Register[coin]("coin") }

func TestADurableMessageIsComparedWhenItIsSent(t *testing.T) {
	receiver := entity.Of("others", entity.OnMessage(func(*entity.Entity, *jar, agreeCoin) error { return nil }))
	receiver.Accept = []string{"agreeCoin.Pence dropped"}
	receiver.App()
	const renamed, wider = `".Pence":"int64"`, `".Cents":"int64",".Memo":"string"`
	for name, c := range map[string]struct {
		group          string
		msg            any
		former, latest string // without latest, the message is refused
	}{
		"renamed, to its own group": {"notes", coin{}, renamed, ""},
		"renamed, to another group": {"others", coin{}, renamed, ""},
		"the receiver consents":     {"others", agreeCoin{}, renamed, `".Cents":"int64"`},
		"the receiver knows more":   {"others", coin{}, wider, wider},
	} {
		t.Run(name, func(t *testing.T) {
			db := storetest.NewMemory()
			send := does(func(p *puppet) { p.Send(entity.Address{Group: c.group, Key: "b"}, c.msg, entity.After(time.Hour)) })
			perform(t, entity.Config{Store: db}, play{"send": send}, func(t *testing.T, s stage) {
				actorstest.Sleep(2 * time.Second)
				dict := s.member.Dict()
				place, _ := dict.Find("entity/notes/store")
				s.must(dict.Store(t.Context(), "entity/others/store", place.Value))
				typeName, _ := entity.TypeName(c.msg)
				s.plantTypes(db, c.group, fmt.Sprintf(`{%q:{"latest":{"":"struct",%s}}}`, typeName, c.former))
				s.restart()
				if c.latest == "" {
					s.fails("a", "", "send x", process.ErrUnsupported, "coin.Pence dropped")
					s.says("a", "", "read", "")
					return
				}
				s.says("a", "", "send x", "x")
				actorstest.Sleep(time.Second)
				if record, _ := dict.Find("entity/others/types"); !strings.Contains(string(record.Value), `"latest":{"":"struct",`+c.latest+"}") {
					t.Errorf("the record is %s", record.Value)
				}
			})
		})
	}
}

func TestADurableMessageIsComparedWhenItArrives(t *testing.T) {
	remind := does(func(p *puppet) { p.Send(at("b"), text("add r"), entity.After(time.Minute)) })
	perform(t, entity.Config{}, play{"remind": remind}, func(t *testing.T, s stage) {
		s.says("a", "", "remind x", "x")
		actorstest.Sleep(time.Second)
		record, _ := s.member.Dict().Find("entity/notes/types")
		s.must(s.member.Dict().Store(t.Context(), "entity/notes/types", []byte(strings.Replace(string(record.Value), "#1", "#2", 1))))
		s.restart()
		actorstest.Sleep(time.Minute)
		s.says("b", "", "read", "")
		if why := s.stats().TypeChanged.Why; !strings.Contains(why, "#2 dropped") {
			t.Errorf("the alarm says %q", why)
		}
	})
}

func TestThePartsOfAMachineAreCompared(t *testing.T) {
	type (
		context = genstatem.Context[jar, int]
		result  = genstatem.Result[jar]
	)
	props := genstatem.Props(genstatem.Spec[jar, int]{
		Init: func(ctx *context) result {
			if err := entity.From(ctx).Keep(&ctx.Data); err != nil {
				return ctx.Exit(err)
			}
			return ctx.Next(jar{}, genstatem.NamedTimeout("later", time.Hour, coin{}))
		},
		Any: genstatem.State[jar, int]{On: func(ctx *context, event genstatem.Event) result {
			if event.Content != (shake{}) {
				return ctx.Keep(genstatem.Postpone())
			}
			return ctx.Keep(genstatem.Reply(event.From, true))
		}},
	})
	jarsOf[jar](nil) // registers shake
	for _, name := range []string{"machine entity_test.jar", "coin", "google.protobuf.StringValue"} {
		runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
			s.casts("a", "postponed")
			s.shakes("")
			actorstest.Sleep(time.Second)
			record, _ := s.member.Dict().Find("entity/notes/types")
			begins := `"` + name + `":{"latest":{`
			before, after, _ := strings.Cut(string(record.Value), begins)
			s.must(s.member.Dict().Store(t.Context(), record.Key, []byte(before+begins+strings.Replace(after, `".`, `".Former`, 1))))
			s.restart()
			s.shakes(name + ".Former")
		})
	}
}

func TestAnAdoptedStoreBringsTheTypesAlong(t *testing.T) {
	db := storetest.NewMemory()
	perform(t, entity.Config{}, nil, func(_ *testing.T, s stage) {
		s.says("b", "", "add x", "x")
		s.release(jarsOf[jar](db))
		restore := s.backUp()
		s.moves(toStore, "done", "")
		s.release(jarsOf[jarWithLid](db))
		s.newApp = jarsOf[jarWithCap](db)
		restore(false)
		actorstest.Sleep(2 * time.Second)
		s.startMove(entity.Move{ToStore: true, Adopt: true})
		actorstest.Sleep(5 * time.Second)
		s.shakes("state.Lid dropped")
	})
}

// A swappedStore becomes another database behind the same address.
type swappedStore struct {
	*storetest.Memory
	isSwapped atomic.Bool
}

func (s *swappedStore) Open(ctx context.Context, owner storage.Owner) (string, error) {
	name, err := s.Memory.Open(ctx, owner)
	return fmt.Sprint(name, s.isSwapped.Load()), err
}

func TestARunningUnitComparesTheTypesOfAnotherDatabase(t *testing.T) {
	db := &swappedStore{Memory: storetest.NewMemory()}
	run(t, entity.Config{Store: db}, func(t *testing.T, s *site) {
		s.release(jarsOf[jar](db))
		actorstest.Sleep(2 * time.Second)
		db.isSwapped.Store(true)
		s.plantTypes(db.Memory, "notes", typesWithCork)
		s.must(s.member.Dict().Txn(t.Context(), gdict.Then(gdict.Erase("entity/notes/store"), gdict.Erase("entity/notes/types"))))
		actorstest.Sleep(3 * time.Second)
		s.shakes("state.Cork dropped")
	})
}

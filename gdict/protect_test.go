package gdict

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

func errorOf[T any](_ T, err error) error { return err }

func TestAProtectedHandleChangesNoReservedKey(t *testing.T) {
	ctx := t.Context()
	for name, write := range map[string]func(d *Dict, key string) error{
		"Store":           func(d *Dict, k string) error { return errorOf(d.Store(ctx, k, nil)) },
		"StoreIfMissing":  func(d *Dict, k string) error { return errorOf(d.StoreIfMissing(ctx, k+"2", nil)) },
		"StoreMany":       func(d *Dict, k string) error { return errorOf(d.StoreMany(ctx, map[string][]byte{"a": nil, k: nil})) },
		"CompareAndStore": func(d *Dict, k string) error { return errorOf(d.CompareAndStore(ctx, k, 1, nil)) },
		"CompareAndErase": func(d *Dict, k string) error { return errorOf(d.CompareAndErase(ctx, k, 1)) },
		"Erase":           func(d *Dict, k string) error { return errorOf(d.Erase(ctx, k)) },
		"a long prefix":   func(d *Dict, k string) error { return errorOf(d.ErasePrefix(ctx, k)) },
		"a short prefix":  func(d *Dict, k string) error { return errorOf(d.ErasePrefix(ctx, k[:len(k)-3])) },
		"UpdateCounter":   func(d *Dict, k string) error { return errorOf(d.UpdateCounter(ctx, k, 1)) },
		"Append":          func(d *Dict, k string) error { return errorOf(d.Append(ctx, k, []byte("x"))) },
		"AppendList":      func(d *Dict, k string) error { return errorOf(d.AppendList(ctx, k+"2", []byte("x"))) },
		"Update":          func(d *Dict, k string) error { return errorOf(d.Update(ctx, k, raise, []byte("1"))) },
		"UpdateOr":        func(d *Dict, k string) error { return errorOf(d.UpdateOr(ctx, k+"2", raise, nil, nil)) },
		"Else":            func(d *Dict, k string) error { return errorOf(d.Txn(ctx, If(Missing("own/k")), Else(Erase(k)))) },
		"InTerm":          func(d *Dict, k string) error { return errorOf(d.InTerm(1).Erase(ctx, k)) },
		"Guarded":         func(d *Dict, k string) error { return errorOf(d.Guarded(nil).Erase(ctx, k)) },
		"Protected":       func(d *Dict, k string) error { return errorOf(d.Protected("z").Erase(ctx, k)) },
		"Relay": func(d *Dict, k string) error {
			r, err := parseRelayed(encodeRequest(erase{key: []byte(k)}, requestID{}))
			return errors.Join(err, errorOf(d.relay(ctx, r)))
		},
	} {
		d := New(Functions(raise))
		newTestLog(d)
		if _, err := d.StoreMany(ctx, map[string][]byte{"own/k": []byte("1"), "owner/k": []byte("1")}); err != nil {
			t.Fatal(err)
		}
		if err := write(d.Protected("own/"), "own/k"); !errors.As(err, new(*RefusedError)) || d.View().Rev() != 1 {
			t.Errorf("%s of a reserved key: %v, at revision %d", name, err, d.View().Rev())
		}
		if err := write(d.Protected("own/"), "owner/k"); err != nil || d.View().Rev() != 2 {
			t.Errorf("%s of another key: %v, at revision %d", name, err, d.View().Rev())
		}
	}
}

func TestAProtectedHandleCannotBeGivenAnotherGroup(t *testing.T) {
	d := New().Protected("own/")
	for name, call := range map[string]func(){"Attach": func() { d.Attach(nil) }, "Behaviour": func() { d.Behaviour() }} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("it was allowed")
				}
			}()
			call()
		})
	}
}

// TestOnlyItsActorEndsTheOwnerOfAReservedKey, also if a restricted handle has made the first owner on this member.
func TestOnlyItsActorEndsTheOwnerOfAReservedKey(t *testing.T) {
	inGroup(t, 1, func(t *testing.T, _ *bus, nodes map[string]*node, _ []string) {
		ctx, d, system := t.Context(), nodes["n1"].dict, nodes["n1"].system
		var overtaken error
		user := d.Protected("own/").Guarded(func() (string, uint64, error) { return "epoch", 0, overtaken })
		pid := system.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
		users, err1 := user.OwnActor(ctx, system, pid)
		owner, err2 := d.OwnActor(ctx, system, pid)
		if err := errors.Join(err1, err2, errorOf(d.Store(ctx, "own/k", nil, OwnedBy(owner.WhileLeased()))), user.Disown(ctx, users)); err != nil {
			t.Fatal(err)
		}
		if err := user.Disown(ctx, owner); !errors.As(err, new(*RefusedError)) || !d.View().IsKey("own/k") {
			t.Errorf("Disown: %v", err)
		}
		overtaken = errors.New("overtaken")
		system.Root.Stop(pid)
		time.Sleep(time.Second)
		if d.View().IsKey("own/k") {
			t.Error("the key outlives its actor")
		}
	})
}

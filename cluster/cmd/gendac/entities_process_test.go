//go:build process

package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type (
	purseAdd struct {
		entity.Returns[int64]
		Cents int64
		To    string // if it is set, the cents go there as a durable message
	}
	purseCredit struct{ Cents int64 }
)

func init() {
	entity.Register[purseAdd]("purse.Add")
	entity.Register[purseCredit]("purse.credit")
}

type purseActor struct {
	genserver.Defaults
	mended *atomic.Bool
	self   *entity.Entity
	cents  int64
}

func (p *purseActor) Init(ctx *genserver.Context) error {
	p.self = entity.From(ctx)
	return p.self.Keep(&p.cents)
}

func (p *purseActor) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	add := req.(purseAdd)
	switch {
	case add.Cents < 0:
		return genserver.ReplyError(errors.New("no debts"))
	case add.To != "":
		p.self.Send(entity.Address{Group: p.self.Address().Group, Key: add.To}, purseCredit{Cents: add.Cents})
	default:
		p.cents += add.Cents
	}
	return add.Reply(p.cents)
}

func (p *purseActor) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	if !p.mended.Load() {
		return genserver.ReplyError(errors.New("a bad release"))
	}
	p.cents += msg.(purseCredit).Cents
	return genserver.NoReply()
}

// startPurses runs the groups purses and spare on m1, and returns the admin address of m2, which runs no entities, and a file without purses.
func startPurses(t *testing.T, store entity.Store, mended *atomic.Bool) (addr, without string) {
	text := fmt.Sprintf(`
cluster: bank
members: {m1: {addr: %q}, m2: {addr: %q}}
applications: {purse: {}}
groups:
  - {name: spare, run: [purse], on: [m1]}
`, rig.Addr(t), rig.Addr(t))
	what, err := spec.Parse([]byte(text + "  - {name: purses, copies: 3, run: [purse], on: [m1]}\n"))
	rig.Check(t, err)
	props := genserver.Props(func() genserver.Server { return &purseActor{mended: mended} })
	var n *node.Node
	for _, cfg := range []node.Config{
		{Name: "m1", Apps: app.Registry{"purse": entity.OfProps("", props, entity.Config{Store: store, Attempts: 2, Exposed: entity.Expose(purseAdd{})}).App()}},
		{Name: "m2", Admin: "127.0.0.1:0", Apps: app.Registry{"purse": func() app.App { return idle{} }}},
	} {
		cfg.Spec, cfg.InMemory = what, true
		started, err := node.Start(cfg)
		rig.Check(t, err)
		n = started
		t.Cleanup(func() { _ = started.Stop(context.Background(), node.Force()) }) // the test has what it needs
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	rig.Check(t, errors.Join(n.Control().AwaitVersion(ctx, 1), n.Control().AwaitActive(ctx, model.Unit{})))
	return n.Admin(), write(t, text)
}

func TestEntitiesAreCalledAndOperatedFromAnotherMember(t *testing.T) {
	t.Parallel()
	for name, store := range map[string]entity.Store{"dictionary": nil, "store": storetest.NewMemory()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var mended atomic.Bool
			addr, without := startPurses(t, store, &mended)
			prints := func(patience time.Duration, wantStatus int, want string, args ...string) []string {
				t.Helper()
				for until := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
					status, out, problem := gendac(t, append(args, "--admin", addr)...)
					if found := regexp.MustCompile(want).FindStringSubmatch(out + problem); found != nil && status == wantStatus {
						return found
					}
					if time.Now().After(until) {
						t.Fatalf("%q: status %d, wanted %d and %q in:\n%s%s", args, status, wantStatus, want, out, problem)
					}
				}
			}
			const now, soon = 0, time.Minute
			prints(soon, 0, `^0\n$`, "call", "spare", "x", "Add")
			prints(soon, 0, `^50\n$`, "call", "purses", "ann", "Add", `{"Cents": 50}`, "--id", "1")
			prints(now, 0, `^50\n$`, "call", "purses", "ann", "Add", `{"Cents": 50}`, "--id", "1")
			prints(now, 4, "another request", "call", "purses", "ann", "Add", `{"Cents": 51}`, "--id", "1")
			prints(now, 4, "no debts", "call", "purses", "ann", "Add", `{"Cents": -1}`)
			prints(now, 2, `unknown field "Cent"`, "call", "purses", "ann", "Add", `{"Cent": 1}`)
			prints(now, 3, "exposes purse.Add", "call", "purses", "ann", "credit", `{"Cents": 1}`)
			prints(now, 3, "unknown group", "call", "sacks", "ann", "Add")

			prints(now, 0, "", "call", "purses", "ann", "Add", `{"Cents": 7, "To": "bob"}`)
			prints(now, 0, "", "call", "purses", "ann", "Add", `{"Cents": 8, "To": "c/d"}`)
			prints(soon, 0, `(?s)parked.*parked`, "messages", "list", "purses", "--parked")
			id := prints(now, 0, `^(\w+)  parked  purse.credit to bob from purses ann, age \d+s\n.*attempts: 2 .*\n.*a bad release\n.*{"Cents":7}\n$`,
				"messages", "list", "purses", "--key", "bob")[1]
			prints(now, 2, "--all", "messages", "drop", "purses")
			prints(now, 2, "--type is empty", "messages", "drop", "purses", "--type", "", "--all")
			prints(now, 0, "2 messages would be dropped", "messages", "drop", "purses", "--dry-run")
			prints(now, 0, "1 message dropped", "messages", "drop", "purses", id, "--reason", "refunded")
			prints(now, 3, "no message", "messages", "drop", "purses", id)
			mended.Store(true)
			prints(now, 0, "1 message retried", "messages", "retry", "purses", "--parked", "--all")
			prints(soon, 0, "^no messages", "messages", "list", "purses")
			prints(now, 0, `^8\n$`, "call", "purses", "c/d", "Add")

			prints(now, 0, `^ann\nc/d\n$`, "keys", "list", "purses")
			prints(now, 0, `^ann\nmore than 1 key`, "keys", "list", "purses", "--limit", "1")
			prints(now, 0, "c/d of purses is deleted", "keys", "delete", "purses", "c/d")
			prints(now, 0, `^$`, "keys", "list", "purses", "c")
			prints(soon, 0, `(?s)1 changed: drop purses `+id+`.*refunded.*purses c/d`, "audit")

			prints(now, 4, "remove it first", "purge", "purses")
			prints(now, 0, `group purses leaves 1 key and 0 pending messages in the `+name, "apply", "-f", without, "--stop-removed")
			prints(now, 0, `^purses has 1 key`, "purge", "purses", "--dry-run")
			prints(soon, 0, "purses is purged", "purge", "purses")
			prints(now, 3, "nothing is stored", "purge", "purses")
		})
	}
}

//go:build process

package browser

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// The wallets run on b1, and the browser asks a1.
const bank = `
cluster: bank
timing: {election: 2s, lease: 20s, start_after: 25s}
members: {a1: {addr: %q}, b1: {addr: %q}}
applications: {wallet: {}}
groups: [{name: wallets, copies: 2, on: [b1], run: [wallet]}]
`

type (
	deposit struct {
		entity.Returns[receipt]
		Cents int64
		Share string // the key that gets a credit
	}
	receipt struct{ Cents int64 }
	credit  struct{ Cents int64 }
	wallet  struct {
		genserver.Defaults
		state receipt
	}
)

func init() {
	entity.Register[deposit]("bank.Deposit")
	entity.Register[receipt]("bank.Receipt")
	entity.Register[credit]("bank.Credit")
}

func (w *wallet) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&w.state) }

func (w *wallet) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	d := req.(deposit)
	w.state.Cents += d.Cents
	if d.Share != "" {
		entity.From(ctx).Send(entity.Address{Group: "wallets", Key: d.Share}, credit{Cents: 25})
	}
	if d.Cents == 0 {
		time.Sleep(40 * time.Millisecond)
	}
	return d.Reply(w.state)
}

func (w *wallet) HandleCast(*genserver.Context, any) genserver.Return {
	return genserver.ReplyError(errors.New("the ledger is closed"))
}

// openBank has a parked message to bob, and 40 callers of ann. It returns the address of a1's page.
func openBank(t *testing.T) string {
	s, err := spec.Parse(fmt.Appendf(nil, bank, rig.Addr(t), rig.Addr(t)))
	rig.Check(t, err)
	var n *node.Node
	for _, name := range []string{"b1", "a1"} {
		apps := app.Registry{"wallet": entity.OfProps("", genserver.Props(func() genserver.Server { return &wallet{} }), entity.Config{Attempts: 3}).App()}
		started, err := node.Start(node.Config{Name: name, Spec: s, Apps: apps, InMemory: true, Admin: "127.0.0.1:0"})
		rig.Check(t, err)
		t.Cleanup(func() { _ = started.Stop(context.Background(), node.Force()) }) // the last of two has no majority
		n = started
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*patience)
	wallets := entity.In("wallets", n.Active)
	for key, d := range map[string]deposit{"ann": {Cents: 50, Share: "bob"}, "bob": {Cents: 700}, "bobby": {Cents: 1}} {
		_, err := entity.AskOnce(ctx, wallets, key, "first", d)
		rig.Check(t, err)
	}
	var callers sync.WaitGroup
	t.Cleanup(func() { cancel(); callers.Wait() })
	for range 40 {
		callers.Go(func() {
			for ctx.Err() == nil {
				_, _ = entity.Ask(ctx, wallets, "ann", deposit{}) // only the load matters
			}
		})
	}
	return "http://" + n.Admin() + "/ui/"
}

// beginsWithAlarms wants the alarms above every other section on a phone, and on its first screen.
func (b *browser) beginsWithAlarms() {
	b.t.Helper()
	b.look(375, "dark")
	const script = `(top => top < 320 && [...document.querySelectorAll("main section")].every(s => s.getBoundingClientRect().top + scrollY >= top))
		(document.querySelector("#alarms").getBoundingClientRect().top + scrollY)`
	if !eval[bool](b, script) {
		b.t.Errorf("on a phone, the alarms of %s do not come first", eval[string](b, "location.href"))
	}
	b.look(1200, "light")
}

func TestEntitiesAreFoundFromAnotherMember(t *testing.T) {
	t.Parallel()
	b := newBrowser(t)
	b.enter(openBank(t))
	b.sees("#alarms", "message-parked")
	b.sees("#alarms", "(on b1)")
	b.beginsWithAlarms()

	b.do(chromedp.Click(`nav a[href="entities"]`))
	b.sees("#hot section:first-child th[scope=row]", "ann")
	b.sees("#hot section:last-child th[scope=row]", "ann")
	b.sees("#messages", `parkedbank.Credit to bob from wallets ann {"Cents":25}`)
	b.sees("#messages", "the ledger is closed")
	b.beginsWithAlarms()
	b.examine("entities")

	b.do(chromedp.SendKeys("[name=prefix]", "bo\r"))
	b.sees("#keys", "bobbobby")
	b.do(chromedp.Click("#keys a"))
	b.sees("#state", `"Cents": 700`)
	b.sees("#messages", "3 failed attempts")
	b.examine("entity")
}

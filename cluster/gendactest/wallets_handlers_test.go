package gendactest

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/rig/banktest"
	"github.com/gendac/gendac/cluster/spec"
)

// playWithDrawnCode plays a script to wallets that are genservers, in half of the seeds. In the others they are typed handlers, or change
// between the two in rolling upgrades.
func (k *teller) playWithDrawnCode(t *testing.T, s script, c *settings, what *spec.Spec, config entity.Config) {
	servers := app.Registry{"wallet": banktest.AppWith(config, k.poison.swallow)}
	handlers := app.Registry{"wallet": banktest.HandlersWith(config, k.poison.swallow)}
	c.serves = func(ctx context.Context, m *Member) error {
		_, err := banktest.Read(ctx, entity.In("wallets", m.Active))
		return err
	}
	d := chance(s.seed, 7, 2)
	if d.roll(2) == 0 {
		playScript(t, s, c, what, servers)
		return
	}
	apps := handlers
	if canRollOut := len(what.OpenTypes()) == 0; canRollOut && d.roll(2) == 0 {
		if c.next = servers; d.roll(2) == 0 {
			apps, c.next = servers, handlers
		}
		s = withRollouts(s, c.within, what)
	}
	o := &overdrafts{}
	Load(700*time.Millisecond, o.ask)(c)
	playScript(t, s, c, what, apps)
	c.total.struck["overdraft"] += int(o.refused.Load())
}

// overdrafts are the requests whose handler fails after it has changed something. The teller's audit finds what stays of them.
type overdrafts struct{ refused atomic.Int64 }

func (o *overdrafts) ask(ctx context.Context, m *Member) {
	now := uint64(m.run.now() / time.Millisecond) // unlike a count, it is the same when a script is played again
	d := chance(m.run.seed, 6, 0, now)
	if banktest.Overdraw(ctx, entity.In("wallets", m.Active), fmt.Sprint("overdraft-", now), uint64(d.roll(1<<30))) {
		o.refused.Add(1)
	}
}

func TestAFailedHandlerLeavesNothingInTheBooks(t *testing.T) {
	for _, batch := range []bool{false, true} {
		k, o := &teller{}, &overdrafts{}
		c := defaults(append(k.options(), Load(100*time.Millisecond, o.ask)))
		s := script{seed: 1, faults: []fault{{at: 5 * time.Second, what: "kill", on: []string{"a1"}, last: time.Second}}}
		out := play(t, c, parse(t, walletSite), app.Registry{"wallet": banktest.HandlersWith(entity.Config{Batch: batch}, nil)}, s)
		if len(out.problems) > 0 || o.refused.Load() < 20 || k.total.Reminders == 0 {
			t.Errorf("with Batch %v: %v after %d refusals and %+v", batch, out.problems, o.refused.Load(), k.total)
		}
	}
}

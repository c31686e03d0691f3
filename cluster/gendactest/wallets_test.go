package gendactest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/banktest"
)

// walletSite is the site of TestOperations with entities and durable messages.
const walletSite = `
cluster: wallets
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {}, b1: {}, c1: {}}
applications: {wallet: {}}
groups:
  - {name: wallets, copies: 3, run: [wallet]}
`

func walletApps() app.Registry { return app.Registry{"wallet": banktest.App()} }

// playWallets plays the seed of TestOperations on walletSite too, if it is one in four.
func playWallets(t *testing.T, seed uint64, k *teller, total tally) {
	if seed%4 != 0 {
		return
	}
	c := defaults(append(k.options(), Operations(), Within(12*time.Second), Every(1500*time.Millisecond)))
	c.inMemory, c.total = seed%7 == 0, total
	playSeed(t, seed, c, parse(t, walletSite), walletApps())
}

// A teller makes the transfers of the runs, and audits each run.
type teller struct {
	mu       sync.Mutex
	begun    uint64
	receipts []banktest.Receipt
	total    banktest.Summary // of all runs
}

func (k *teller) options() []Option {
	return []Option{Before(func() { k.begun, k.receipts = 0, nil }), Load(300*time.Millisecond, k.transfer), Invariant("wallets", k.audit)}
}

func (k *teller) transfer(ctx context.Context, m *Member) {
	k.mu.Lock()
	k.begun++
	n := k.begun
	k.mu.Unlock()
	d := chance(m.run.seed, 6, n)
	receipt := banktest.Transfer(ctx, entity.In("wallets", m.Active), fmt.Sprint(n), uint64(d.roll(1<<30)))
	k.mu.Lock()
	defer k.mu.Unlock()
	k.receipts = append(k.receipts, receipt)
}

// audit calls no wallet before all messages must have arrived, so that none is woken by the audit instead.
func (k *teller) audit(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	m := c.Members()[0]
	pending := func() []string { return m.Dict().View().FetchKeys("entity/wallets/due/") }
	for end := c.Now() + banktest.LongestDelay + time.Minute; len(pending()) > 0; time.Sleep(250 * time.Millisecond) {
		if c.Now() > end {
			return fmt.Errorf("all is well, and these messages stay: %q", pending())
		}
	}
	statement, err := banktest.Read(context.Background(), entity.In("wallets", m.Active))
	if err != nil {
		return err
	}
	sum, err := statement.Judge(k.receipts)
	k.total.Transfers += sum.Transfers
	k.total.Reminders += sum.Reminders
	return err
}

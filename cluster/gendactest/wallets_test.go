package gendactest

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/rig/banktest"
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

// playWallets plays the seed of TestOperations on walletSite too: one in four with the dictionary, one in four with a store that fails,
// and one in eight with moves between the two.
func playWallets(t *testing.T, seed uint64, k *teller, total tally) {
	if *onlySite != "" && *onlySite != "wallets" {
		return
	}
	if seed%16 == 7 {
		playChangeOfStore(t, seed)
	}
	if k.isMovable = seed%8 == 5; seed%2 != 0 && !k.isMovable {
		return
	}
	c := defaults(append(k.options(), Operations(), Within(12*time.Second), Every(1500*time.Millisecond)))
	c.inMemory, c.total = seed%7 == 0, total
	k.hasStore = seed%4 == 2 || k.isMovable
	k.playMishaps(t, seed, c)
}

// A teller makes the transfers of the runs, and audits each run.
type teller struct {
	mu       sync.Mutex
	begun    uint64
	receipts []banktest.Receipt
	total    banktest.Summary // of all runs
	mishaps
}

func (k *teller) options() []Option {
	return []Option{Before(k.begin), Load(300*time.Millisecond, k.transfer), Invariant("wallets", k.audit)}
}

func (k *teller) begin() {
	k.begun, k.receipts = 0, nil
	k.mishaps.begin()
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
	if n <= k.forgivenUpTo {
		receipt.Number = 0
	}
	k.receipts = append(k.receipts, receipt)
}

// audit calls no wallet before all messages must have arrived, so that none is woken by the audit instead.
func (k *teller) audit(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	m := c.Members()[0]
	for end := c.Now() + banktest.LongestDelay + 2*time.Minute; k.pending(m) != ""; time.Sleep(250 * time.Millisecond) {
		if c.Now() > end {
			return fmt.Errorf("all is well, and these messages stay: %s", k.pending(m))
		}
	}
	if err := k.judgeAlarms(c); err != nil {
		return err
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

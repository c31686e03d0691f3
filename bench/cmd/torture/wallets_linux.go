package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/internal/history"
	"github.com/gendac/gendac/bench/rig/banktest"
)

const (
	wordBooks     = "books"     // the member answers with the statement of all wallets
	receiptPrefix = "transfer " // begins the status that tells of a transfer: its id, wallet and number
)

// transfer makes one transfer after the other until ctx ends. It tells of each before the call too, because this process may be killed.
func (m *tortured) transfer(ctx context.Context) {
	wallets, dice := entity.In(walletGroup, m.node.Active), rand.New(rand.NewPCG(m.seed, clients))
	for ctx.Err() == nil {
		time.Sleep(time.Duration(dice.Int64N(int64(4 * pause))))
		id, roll := fmt.Sprint(m.process, ".", m.nextID()), dice.Uint64()
		tell := func(r banktest.Receipt) {
			m.write(history.Record{Kind: history.Status, Problem: fmt.Sprint(receiptPrefix, id, " ", r.Wallet, r.Number)})
		}
		tell(banktest.Receipt{Wallet: banktest.Payer(roll)})
		tell(banktest.Transfer(context.Background(), wallets, id, roll))
	}
}

// books returns the statement as JSON, or why there is none.
func (m *tortured) books(ctx context.Context) string {
	statement, err := banktest.Read(ctx, entity.In(walletGroup, m.node.Active))
	if err != nil {
		return err.Error()
	}
	text, _ := json.Marshal(statement) // it has come as JSON
	return string(text)
}

// takeReceipt returns false for a status of another kind.
func (c *cluster) takeReceipt(status string) bool {
	text, is := strings.CutPrefix(status, receiptPrefix)
	if !is {
		return false
	}
	var (
		id string
		r  banktest.Receipt
	)
	if _, err := fmt.Sscan(text, &id, &r.Wallet, &r.Number); err != nil {
		c.note(fmt.Sprintf("the receipt %q: %v", text, err))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.receipts[id] = r
	return true
}

// auditWallets is for when the clients are quiet. It gives the messages time to arrive, but no wrong note in the books goes away.
func (c *cluster) auditWallets() {
	time.Sleep(banktest.LongestDelay)
	c.mu.Lock()
	receipts := slices.Collect(maps.Values(c.receipts))
	c.mu.Unlock()
	p := c.running[c.names[0]]
	err := c.await("balanced", func() string {
		time.Sleep(time.Second)
		if _, err := fmt.Fprintln(p.stdin, wordBooks); err != nil {
			return err.Error()
		}
		var text string
		select {
		case text = <-p.did:
		case <-time.After(patience):
			return "the statement"
		}
		var statement banktest.Statement
		if json.Unmarshal([]byte(text), &statement) != nil {
			return text
		}
		sum, err := statement.Judge(receipts)
		if err != nil {
			return err.Error()
		}
		if sum.Reminders == 0 {
			return "any reminder that has fired"
		}
		c.say("%d transfers and %d reminders judged: money is conserved, and each has fired once", sum.Transfers, sum.Reminders)
		return ""
	})
	if err != nil {
		c.note("the wallets are " + err.Error())
	}
}

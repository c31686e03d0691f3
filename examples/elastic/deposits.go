package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity"
)

const (
	customers    = 4
	accountsEach = 25
	callWithin   = 20 * time.Second
)

// A ledger is what the customers know of their deposits. Each has accounts of its own, so it knows what every balance has to be.
type ledger struct {
	accounts *entity.Group

	mu       sync.Mutex
	balances map[string]int64
	deposits int
	slowest  time.Duration
	err      error
}

// deposit has all customers pay into their accounts until ctx ends, or a call fails.
func (l *ledger) deposit(ctx context.Context) {
	var all sync.WaitGroup
	for customer := range customers {
		all.Go(func() {
			for i := 0; ctx.Err() == nil && l.pay(fmt.Sprintf("%d-%d", customer, i%accountsEach), 1); i++ {
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	all.Wait()
}

// pay adds an amount to an account, and reports whether the new balance is right.
func (l *ledger) pay(name string, amount int64) bool {
	ctx, cancel := context.WithTimeout(context.Background(), callWithin)
	defer cancel()
	began := time.Now()
	balance, err := entity.AskOnce(ctx, l.accounts, name, rand.Text(), Deposit{Cents: amount})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.balances[name] += amount
	l.deposits, l.slowest = l.deposits+int(amount), max(l.slowest, time.Since(began))
	if err == nil && balance != l.balances[name] {
		err = fmt.Errorf("has %d, and %d were paid in", balance, l.balances[name])
	}
	if err != nil {
		l.err = errors.Join(l.err, fmt.Errorf("account %s: %w", name, err))
	}
	return err == nil
}

// audit reads every balance once more. It is called when deposit has returned.
func (l *ledger) audit() error {
	for name := range l.balances {
		if !l.pay(name, 0) {
			break
		}
	}
	return l.err
}

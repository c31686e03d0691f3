package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/examples/shop/shop"
)

const (
	expire = 5 * time.Second
	pieces = 30
	price  = 7
)

var budgets = map[string]int64{"ann": 1000, "bob": 3 * price}

// fill supplies the shop. Each request has an id, so it may be repeated.
func fill(ctx context.Context, m *gendactest.Member) error {
	_, err := entity.AskOnce(ctx, entity.In(shop.Stock, m.Active), "tea", "first", shop.Restock{Pieces: pieces, Price: price})
	for _, name := range []string{"ann", "bob"} {
		_, failed := entity.AskOnce(ctx, entity.In(shop.Wallets, m.Active), name, "first", shop.Deposit{Cents: budgets[name]})
		err = errors.Join(err, failed)
	}
	return err
}

// buy places an order, and pays for two in three. Whatever a failed call has done, the audit must hold.
func buy(ctx context.Context, m *gendactest.Member, n int64) {
	orders, key := entity.In(shop.Orders, m.Active), fmt.Sprint(n)
	place := shop.Place{Wallet: []string{"ann", "bob"}[n%2], Item: "tea", Pieces: 1}
	if _, err := entity.AskOnce(ctx, orders, key, "place", place); err == nil && n%3 > 0 {
		_, _ = entity.AskOnce(ctx, orders, key, "pay", shop.Pay{})
	}
}

// audit finds every order at an end, and every piece and cent either where it was or sold.
func audit(m *gendactest.Member, orders int64, seen map[shop.Status]int) error {
	ctx, paid := context.Background(), int64(0)
	for n := range orders {
		status, err := entity.Ask(ctx, entity.In(shop.Orders, m.Active), fmt.Sprint(n+1), shop.Look{})
		if err != nil || status == shop.Reserving || status == shop.Open || status == shop.Paying {
			return errors.Join(fmt.Errorf("the order %d is %s", n+1, status), err)
		}
		if seen[status]++; status == shop.Paid {
			paid++
		}
	}
	left, err := entity.Ask(ctx, entity.In(shop.Stock, m.Active), "tea", shop.Restock{})
	cents := map[string]int64{}
	for _, name := range []string{"ann", "bob", shop.Till} {
		balance, failed := entity.Ask(ctx, entity.In(shop.Wallets, m.Active), name, shop.Deposit{})
		cents[name], err = balance, errors.Join(err, failed)
	}
	spent := budgets["ann"] + budgets["bob"] - cents["ann"] - cents["bob"]
	if left != pieces-paid || spent != paid*price || cents[shop.Till] != spent {
		return errors.Join(fmt.Errorf("%d orders are paid, %d pieces are left, and the wallets have %v", paid, left, cents), err)
	}
	return err
}

func TestTheShopKeepsItsBooksUnderFaults(t *testing.T) {
	long.Test(t)
	what, err := spec.Load("cluster.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var (
		orders atomic.Int64
		filled atomic.Bool
		seen   = map[shop.Status]int{}
	)
	gendactest.Run(t, what, shop.Expiring(nil, new(expire)).Registry(), gendactest.Seeds(3), gendactest.Within(20*time.Second),
		gendactest.Before(func() {
			orders.Store(0)
			filled.Store(false)
		}),
		gendactest.Load(200*time.Millisecond, func(ctx context.Context, m *gendactest.Member) {
			if filled.Load() {
				buy(ctx, m, orders.Add(1))
			} else if fill(ctx, m) == nil {
				filled.Store(true)
			}
		}),
		gendactest.Invariant("the books", func(c *gendactest.Cluster) error {
			if !c.Rest {
				return nil
			}
			time.Sleep(3 * expire)
			return audit(c.Members()[0], orders.Load(), seen)
		}))
	for _, end := range []shop.Status{shop.Paid, shop.Expired, shop.Declined, shop.SoldOut} {
		if seen[end] == 0 {
			t.Errorf("no order was %s: %v", end, seen)
		}
	}
}

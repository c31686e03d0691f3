package shop

import (
	"errors"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
)

// Till is the key of the shop's own wallet.
const Till = "shop"

// Deposit adds to a wallet, and returns its balance.
type Deposit struct {
	entity.Returns[int64]
	Cents int64
}

type (
	charge struct {
		Cents int64
		Order entity.Address // is told whether it was covered
	}
	charged struct{ Covered bool }
	credit  struct{ Cents int64 }
)

// maxAmount keeps sums and products far from the end of an int64.
const maxAmount = 1_000_000_000

var errAmount = errors.New("a number must be from 0 to a billion")

type wallet struct {
	genserver.Defaults
	self  *entity.Entity
	cents int64
}

func (w *wallet) Init(ctx *genserver.Context) error {
	w.self = entity.From(ctx)
	return w.self.Keep(&w.cents)
}

func (w *wallet) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	deposit := req.(Deposit)
	if deposit.Cents < 0 || deposit.Cents > maxAmount {
		return genserver.ReplyError(errAmount)
	}
	w.cents += deposit.Cents
	return deposit.Reply(w.cents)
}

func (w *wallet) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	switch msg := msg.(type) {
	case charge:
		covered := msg.Cents <= w.cents
		if covered { // the debit and the message are stored together, so no money is lost or made
			w.cents -= msg.Cents
			w.self.Send(entity.Address{Group: Wallets, Key: Till}, credit{Cents: msg.Cents})
		}
		w.self.Send(msg.Order, charged{Covered: covered})
	case credit:
		w.cents += msg.Cents
	}
	return genserver.NoReply()
}

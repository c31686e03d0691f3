package shop

import (
	"errors"

	"github.com/gendac/gendac/actors/entity"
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

// wallets returns the entities whose state is a number of cents.
func wallets() *entity.Kind {
	return entity.Of(Wallets, entity.OnCall(onDeposit), entity.OnMessage(onCharge), entity.OnMessage(onCredit))
}

func onDeposit(_ *entity.Entity, cents *int64, d Deposit) (int64, error) {
	if d.Cents < 0 || d.Cents > maxAmount {
		return 0, errAmount
	}
	*cents += d.Cents
	return *cents, nil
}

func onCharge(self *entity.Entity, cents *int64, c charge) error {
	covered := c.Cents <= *cents
	if covered { // the debit and the message are stored together, so no money is lost or made
		*cents -= c.Cents
		self.Send(entity.Address{Group: Wallets, Key: Till}, credit{Cents: c.Cents})
	}
	self.Send(c.Order, charged{Covered: covered})
	return nil
}

func onCredit(_ *entity.Entity, cents *int64, c credit) error {
	*cents += c.Cents
	return nil
}

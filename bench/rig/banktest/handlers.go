package banktest

import (
	"context"
	"errors"
	"maps"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
)

// An overdraft is a request that every wallet refuses.
type overdraft struct {
	entity.Returns[int]
	To int
}

var errOverdraft = errors.New("banktest: an overdraft is refused")

func init() { entity.Register[overdraft]("bank.overdraft") }

// HandlersWith is AppWith for wallets that are made of typed handlers. They have the same state and messages, so either can take the
// place of the other. Handlers have no continuations, and book such credits at once.
func HandlersWith(c entity.Config, beforeCredit func(*entity.Entity)) func() app.App {
	book := func(self *entity.Entity, b *books, c credit) error {
		if beforeCredit != nil {
			beforeCredit(self)
		}
		return onCredit(self, b, c)
	}
	kind := entity.Of("wallets",
		entity.OnCall(onTransfer), entity.OnCall(onOverdraft), entity.OnCall(onShowBooks), entity.OnMessage(book), entity.OnMessage(onReminder))
	kind.Config = shortLived(c)
	return kind.App()
}

func onTransfer(self *entity.Entity, b *books, t transfer) (int, error) { return b.pay(self, t), nil }

func onShowBooks(_ *entity.Entity, b *books, _ showBooks) (books, error) {
	shown := *b
	shown.Pending = maps.Clone(b.Pending) // the caller may read it during the next turn
	return shown, nil
}

func onOverdraft(self *entity.Entity, b *books, o overdraft) (int, error) {
	spoil(self, b, o.To)
	return 0, errOverdraft
}

func onReminder(_ *entity.Entity, b *books, r reminder) error {
	b.remind(r)
	return nil
}

func onCredit(self *entity.Entity, b *books, c credit) error {
	b.Cents += c.Cents
	d, _ := self.Delivery()
	switch {
	case c.Way == afterAnError && d.Attempt == 1:
		spoil(self, b, c.From)
		return errFirstAttempt
	case c.Way == afterAFailure && d.Attempt == 1:
		panic(errFirstAttempt)
	}
	b.count(c)
	return nil
}

// spoil does what the error of its handler has to undo. Judge notices each step that stays: by the sum of all cents, by a credit
// without a number, and by the transfers that a deleted wallet has forgotten.
func spoil(self *entity.Entity, b *books, to int) {
	own, _ := strconv.Atoi(self.Key())
	b.Cents--
	self.Send(entity.Address{Group: self.Address().Group, Key: strconv.Itoa(to)}, credit{From: own})
	self.Delete()
}

// Overdraw makes one request that has to fail and change nothing, and reports whether the wallet has refused it. A wallet of HandlersWith
// first changes its state, sends a credit and deletes itself. The id must be new.
func Overdraw(ctx context.Context, g *entity.Group, id string, dice uint64) (isRefused bool) {
	key, rest := strconv.Itoa(Payer(dice)), dice/Wallets
	request := overdraft{To: int(rest / 2 % Wallets)}
	var err error
	if rest%2 == 0 {
		_, err = entity.Ask(ctx, g, key, request)
	} else {
		_, err = entity.AskOnce(ctx, g, key, id, request)
	}
	return err != nil && strings.Contains(err.Error(), errOverdraft.Error()) // only the text of an error comes from another member
}

// Package banktest is a load of entities and durable messages that can be judged, for simulations and for the torture.
//
// Each transfer debits a wallet, sends the credit to another, and sets a reminder; some cancel an earlier one. A wallet notes whatever
// reaches it twice, early, out of order or after its cancellation. When the load has ended, Judge finds what has not arrived.
// Some credits are booked in a continuation, and some fail at their first attempt.
package banktest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
)

const (
	// Wallets is how many there are.
	Wallets = 12
	// LongestDelay is that of a reminder.
	LongestDelay = 6 * time.Second
)

// App returns the application. Its entities are passivated sooner than most reminders fire.
func App() func() app.App { return AppWith(entity.Config{}, nil) }

// AppWith is App with a Store or a Timeout. If beforeCredit is not nil, a wallet calls it whenever it gets a credit.
func AppWith(c entity.Config, beforeCredit func(*entity.Entity)) func() app.App {
	return entity.OfProps("", genserver.Props(func() genserver.Server { return &wallet{beforeCredit: beforeCredit} }), shortLived(c)).App()
}

func shortLived(c entity.Config) entity.Config {
	c.Idle, c.Remember = 2*time.Second, 30*time.Second
	return c
}

// A way is how a credit is booked.
type way int

const (
	atOnce        way = iota
	later             // in a continuation
	inHalves          // the cents at once, and the number in a continuation
	afterAnError      // its first attempt books the cents, and then fails
	afterAFailure     // likewise, and ends the actor
	ways
)

// continuationTime is how long a wallet waits for a continuation.
const continuationTime = 300 * time.Millisecond

var errFirstAttempt = errors.New("banktest: this credit fails at first")

type (
	transfer struct {
		entity.Returns[int] // its number among those of the wallet, from 1
		To                  int
		Cents               int64
		Delay               time.Duration
		Way                 way
	}
	credit struct {
		From, Number int // among the credits from that wallet to this one
		Cents        int64
		Way          way
	}
	reminder struct {
		Number int
		Due    time.Time
	}
	showBooks struct{ entity.Returns[books] }
)

type books struct {
	Cents, Transfers int64
	Sent, Received   [Wallets]int
	Pending          map[int]bool // reminders
	Fired            int
	Wrong            string // the first
}

func init() {
	entity.Register[transfer]("bank.transfer")
	entity.Register[credit]("bank.credit")
	entity.Register[reminder]("bank.reminder")
	entity.Register[showBooks]("bank.showBooks")
	entity.Register[books]("bank.books")
}

type wallet struct {
	genserver.Defaults
	self  *entity.Entity
	books books

	beforeCredit func(*entity.Entity)
}

func (w *wallet) Init(ctx *genserver.Context) error {
	w.self, w.books.Pending = entity.From(ctx), map[int]bool{}
	return w.self.Keep(&w.books)
}

func (w *wallet) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	switch req := req.(type) {
	case transfer:
		return req.Reply(w.books.pay(w.self, req))
	case overdraft:
		return genserver.ReplyError(errOverdraft)
	}
	return req.(showBooks).Reply(w.books)
}

// pay returns the number of the transfer.
func (b *books) pay(e *entity.Entity, t transfer) int {
	self := e.Address()
	own, _ := strconv.Atoi(self.Key)
	if b.Pending == nil {
		b.Pending = map[int]bool{}
	}
	b.Transfers++
	b.Cents -= t.Cents
	b.Sent[t.To]++
	e.Send(entity.Address{Group: self.Group, Key: strconv.Itoa(t.To)}, credit{From: own, Number: b.Sent[t.To], Cents: t.Cents, Way: t.Way})

	number := int(b.Transfers)
	b.Pending[number] = true
	options := []entity.SendOption{entity.After(t.Delay)}
	if number%2 == 1 {
		options = append(options, entity.Named(strconv.Itoa(number)))
	} else if number%4 == 0 {
		delete(b.Pending, number-1)
		e.Cancel(self, strconv.Itoa(number-1))
	}
	e.Send(self, reminder{Number: number, Due: time.Now().Add(t.Delay - time.Millisecond)}, options...)
	return number
}

func (w *wallet) HandleCast(ctx *genserver.Context, msg any) genserver.Return {
	switch msg := msg.(type) {
	case credit:
		return w.book(ctx, msg)
	case reminder:
		w.books.remind(msg)
	}
	return genserver.NoReply()
}

func (b *books) remind(r reminder) {
	if !b.Pending[r.Number] {
		b.note("the reminder %d has fired twice, or after its cancellation", r.Number)
	}
	if early := time.Until(r.Due); early > clockSteps {
		b.note("the reminder %d has fired %v early", r.Number, early)
	}
	delete(b.Pending, r.Number)
	b.Fired++
}

func (w *wallet) book(ctx *genserver.Context, c credit) genserver.Return {
	if w.beforeCredit != nil {
		w.beforeCredit(w.self)
	}
	d, _ := w.self.Delivery()
	add := func() { w.books.Cents += c.Cents }
	goOn := func(rest ...func()) genserver.Return {
		ctx.ReenterAfter(actor.NewFuture(ctx.ActorSystem(), continuationTime), func(any, error) {
			for _, step := range rest {
				step()
			}
		})
		return genserver.NoReply()
	}
	if c.Way == later {
		return goOn(add, func() { w.books.count(c) })
	}
	add()
	switch {
	case c.Way == inHalves:
		return goOn(func() { w.books.count(c) })
	case c.Way == afterAnError && d.Attempt == 1:
		return genserver.ReplyError(errFirstAttempt)
	case c.Way == afterAFailure && d.Attempt == 1:
		return genserver.Stop(errFirstAttempt)
	}
	w.books.count(c)
	return genserver.NoReply()
}

func (b *books) count(c credit) {
	b.Received[c.From]++
	if received := b.Received[c.From]; c.Number != received {
		b.note("the credit %d from %d has come as number %d", c.Number, c.From, received)
	}
}

// clockSteps is by how much the wall clock may be set back during a run.
const clockSteps = 50 * time.Millisecond

func (b *books) note(format string, args ...any) {
	if b.Wrong == "" {
		b.Wrong = fmt.Sprintf(format, args...)
	}
}

// A Receipt is what a client knows of one transfer.
type Receipt struct {
	Wallet int
	Number int // that the wallet has given it; 0: the call has failed
}

// Payer returns the wallet that Transfer debits with these dice.
func Payer(dice uint64) int { return int(dice % Wallets) }

// Transfer makes one transfer, which the dice decide. The id must be new.
func Transfer(ctx context.Context, g *entity.Group, id string, dice uint64) Receipt {
	from, rest := Payer(dice), dice/Wallets
	roll := func(n uint64) uint64 {
		value := rest % n
		rest /= n
		return value
	}
	t := transfer{To: int(roll(Wallets/3)) * 3, Cents: 1 + int64(roll(100)), Delay: LongestDelay * time.Duration(1+roll(60)) / 60}
	if drawn := way(roll(2 * uint64(ways))); drawn < ways {
		t.Way = drawn
	}
	number, _ := entity.AskOnce(ctx, g, strconv.Itoa(from), id, t)
	return Receipt{Wallet: from, Number: number}
}

// A Statement has the books of all wallets. It can be sent as JSON.
type Statement [Wallets]books

// Read asks all wallets. Call it when the load has ended, and the messages have had the time to arrive.
func Read(ctx context.Context, g *entity.Group) (s Statement, err error) {
	for i := range s {
		if s[i], err = entity.Ask(ctx, g, strconv.Itoa(i), showBooks{}); err != nil {
			return s, err
		}
	}
	return s, nil
}

// A Summary counts what Judge has seen.
type Summary struct{ Transfers, Reminders int }

// Judge compares the books with each other, and with the receipts of all transfers that were begun.
func (s *Statement) Judge(receipts []Receipt) (sum Summary, err error) {
	cents := int64(0)
	for i := range s {
		if err := errors.Join(judgeMessages(s, i), judgeReceipts(i, int(s[i].Transfers), receipts)); err != nil {
			return sum, fmt.Errorf("wallet %d: %w", i, err)
		}
		cents += s[i].Cents
		sum.Transfers += int(s[i].Transfers)
		sum.Reminders += s[i].Fired
	}
	if cents != 0 {
		return sum, fmt.Errorf("the wallets began with no money, and have %d cents", cents)
	}
	return sum, nil
}

func judgeMessages(all *Statement, i int) error {
	if all[i].Wrong != "" {
		return errors.New(all[i].Wrong)
	}
	if len(all[i].Pending) > 0 {
		return fmt.Errorf("these reminders have not fired: %v", all[i].Pending)
	}
	for from, received := range all[i].Received {
		if sent := all[from].Sent[i]; sent != received {
			return fmt.Errorf("%d has sent %d credits, and %d have arrived", from, sent, received)
		}
	}
	return nil
}

func judgeReceipts(wallet, transfers int, receipts []Receipt) error {
	begun, acknowledged := 0, map[int]bool{}
	for _, r := range receipts {
		if r.Wallet != wallet {
			continue
		}
		begun++
		if r.Number > transfers || (r.Number > 0 && acknowledged[r.Number]) {
			return fmt.Errorf("the acknowledged transfer %d is lost", r.Number)
		}
		acknowledged[r.Number] = true
	}
	if transfers > begun {
		return fmt.Errorf("%d requests have made %d transfers", begun, transfers)
	}
	return nil
}

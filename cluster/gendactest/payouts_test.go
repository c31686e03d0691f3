package gendactest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
)

// In this load a withdrawal sends payouts to its own key. Each payout charges a fee by a nested call, and then asks a provider, which has
// an outage. An operator works on messages and keys meanwhile.

// payoutDraws are what some seed must have done.
var payoutDraws = []string{"payout-retry", "payout-park", "payout-drop", "payout-delete", "payout-close", "payout-bad-reply", "payout-hours"}

type (
	withdrawal struct {
		entity.Returns[any]
		Name                 string
		Payouts              int
		Closes, AnswersBadly bool
		IsBlocked            bool // the provider never takes its first payout, so the others wait until they are dropped
	}
	payout struct {
		Withdrawal string
		Number     int
	}
	chargeFee struct {
		entity.Returns[bool]
		For payout
	}
	showFees    struct{ entity.Returns[[]payout] }
	payoutState struct {
		Withdrawals int
		Fees        []payout
	}
)

// A payDesk has the clients, the operator and the provider of the runs of one seed.
type payDesk struct {
	*provider
	isOperating atomic.Bool
}

// playPayouts plays one seed in four. Hours of virtual time are dear, so only one seed in 200 has an outage of hours and the default
// limits. The others shorten both alike.
func playPayouts(t *testing.T, seed uint64, total tally) {
	if seed%4 != 3 || (*onlySite != "" && *onlySite != "payouts") {
		return
	}
	desk, store, d := &payDesk{}, &switchedStore{}, chance(seed, 21)
	kind := entity.Of("wallets", entity.OnCall(onWithdrawal), entity.OnMessage(desk.onPayout), entity.OnCall(onChargeFee), entity.OnCall(onShowFees))
	begins, lasts := d.between(2*time.Second, 8*time.Second, time.Second), 2*time.Hour
	if seed%200 == 99 {
		total.struck["payout-hours"]++
	} else {
		kind.Config.Remember, kind.Config.Attempts = 8*time.Second, 3
		lasts = 40 * time.Second
	}
	if d.roll(2) == 0 {
		kind.Config.Store = store
	}
	c := defaults([]Option{
		Operations(), Within(12 * time.Second), Every(3 * time.Second),
		Before(func() { desk.provider, store.Memory = newProvider(begins, lasts), storetest.NewMemory() }),
		Load(500*time.Millisecond, desk.withdraw), Load(700*time.Millisecond, desk.operate), atRest(desk.audit),
	})
	c.total = total
	playSeed(t, seed, c, parse(t, strings.Replace(walletSite, "cluster: wallets", "cluster: payouts", 1)), app.Registry{"wallet": kind.App()})
	for what, n := range desk.drawn {
		total.struck[what] += n
	}
}

func onWithdrawal(self *entity.Entity, s *payoutState, w withdrawal) (any, error) {
	s.Withdrawals++
	for i := range w.Payouts {
		self.Send(self.Address(), payout{w.Name, i})
	}
	if w.Closes {
		self.Delete()
	}
	if w.AnswersBadly {
		return map[string]any{"withdrawals": s.Withdrawals}, nil
	}
	return s.Withdrawals, nil
}

func (desk *payDesk) onPayout(self *entity.Entity, _ *payoutState, p payout) error {
	d, _ := self.Delivery()
	if _, err := entity.AskOnce(self.Context(), self.Group("wallets"), "fees", d.ID, chargeFee{For: p}); err != nil {
		return err
	}
	err := desk.pay(p, d.ID)
	if errors.Is(err, errProviderDown) && self.Key() == "open/0" {
		return entity.ErrTryAgain
	}
	return err
}

func onChargeFee(_ *entity.Entity, s *payoutState, c chargeFee) (bool, error) {
	s.Fees = append(s.Fees, c.For)
	return true, nil
}

func onShowFees(_ *entity.Entity, s *payoutState, _ showFees) ([]payout, error) { return s.Fees, nil }

func (desk *payDesk) withdraw(ctx context.Context, m *Member) {
	now := uint64(m.run.now() / time.Millisecond)
	d := chance(m.run.seed, 21, 1, now)
	w := withdrawal{Name: fmt.Sprint(now), Payouts: 1 + d.roll(2), Closes: d.roll(4) == 0, AnswersBadly: d.roll(8) == 0}
	key := fmt.Sprint("open/", d.roll(6))
	if d.roll(8) == 0 {
		key, w = "blocked/"+w.Name, withdrawal{Name: w.Name, Payouts: 7, IsBlocked: true}
	}
	desk.expect(key, w)
	if _, err := entity.AskOnce(ctx, entity.In("wallets", m.Active), key, w.Name, w); err == nil {
		desk.acknowledged(w)
	}
}

func (desk *payDesk) operate(ctx context.Context, m *Member) {
	if !desk.isOperating.CompareAndSwap(false, true) {
		return
	}
	defer desk.isOperating.Store(false)
	g, d := entity.In("wallets", m.Active), chance(m.run.seed, 21, 2, uint64(m.run.now()/time.Millisecond))
	switch key := fmt.Sprint("open/", d.roll(6)); d.roll(5) {
	case 0:
		desk.treat(ctx, g, entity.Retry, key)
	case 1:
		desk.treat(ctx, g, entity.Park, key)
	case 2:
		desk.treat(ctx, g, entity.Drop, key)
	case 3:
		desk.resolveParked(ctx, g, "blocked/", entity.Drop)
	default:
		if existed, _ := g.Delete(ctx, key); existed {
			desk.count("payout-delete")
		}
	}
}

// resolveParked treats all messages of the keys with a prefix that have a parked one.
func (desk *payDesk) resolveParked(ctx context.Context, g *entity.Group, prefix string, how entity.Treatment) {
	page, _ := g.Messages(ctx, entity.MessageFilter{Prefix: prefix, AtLeast: entity.Parked}, "", entity.MaxPage) // the audit comes back
	for i, m := range page.Messages {
		if i == 0 || m.Key != page.Messages[i-1].Key {
			desk.treat(ctx, g, how, m.Key)
		}
	}
}

// treat goes through the messages of a key as the command does with --all, in small pages.
func (desk *payDesk) treat(ctx context.Context, g *entity.Group, how entity.Treatment, key string) {
	for cursor := ""; ; time.Sleep(50 * time.Millisecond) {
		page, err := g.TreatPage(ctx, how, entity.MessageFilter{Key: &key}, cursor, 3)
		var changed []payout
		for _, m := range page.Messages {
			var p payout
			if err := json.Unmarshal([]byte(m.Body), &p); err != nil {
				panic(err)
			}
			changed = append(changed, p)
			desk.count(map[entity.Treatment]string{entity.Retry: "payout-retry", entity.Park: "payout-park", entity.Drop: "payout-drop"}[how])
		}
		if how == entity.Drop {
			desk.dropped(key, changed, err != nil)
		}
		if cursor = page.Next; cursor == "" || err != nil {
			return
		}
	}
}

// audit waits for the provider, and then deals with what is parked.
func (desk *payDesk) audit(c *Cluster) error {
	time.Sleep(desk.untilUp())
	ctx, g := context.Background(), entity.In("wallets", c.Members()[0].Active)
	for end := c.Now() + 3*time.Minute; ; time.Sleep(time.Second) {
		desk.resolveParked(ctx, g, "blocked/", entity.Drop)
		desk.resolveParked(ctx, g, "open/", entity.Retry)
		left, err := g.Messages(ctx, entity.MessageFilter{}, "", 1)
		if err == nil && len(left.Messages) == 0 {
			break
		}
		if c.Now() > end {
			return fmt.Errorf("all is well, and messages stay: %+v; %v", left.Messages, err)
		}
	}
	fees, err := entity.Ask(ctx, g, "fees", showFees{})
	if err != nil {
		return err
	}
	return desk.judge(fees)
}

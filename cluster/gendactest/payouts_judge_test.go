package gendactest

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// A provider makes payouts. It judges a run by what it was asked to do, and by what clients and the operator were told.
type provider struct {
	begins, lasts time.Duration // the outage, counted from the first withdrawal

	mu     sync.Mutex
	opened time.Time
	order  []payout
	fates  map[payout]*payoutFate
	drawn  map[string]int // counts the payoutDraws
}

type payoutFate struct {
	key          string
	of           withdrawal
	ids          map[string]bool // the idempotency keys with which the provider was asked
	isOwed       bool            // the withdrawal was acknowledged
	isPaid       bool
	drops        int  // how often a command has reported the payout as dropped
	mayBeDropped bool // a drop on its key has failed
}

func newProvider(begins, lasts time.Duration) *provider {
	return &provider{begins: begins, lasts: lasts, fates: map[payout]*payoutFate{}, drawn: map[string]int{}}
}

func (p *provider) count(what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.drawn[what]++
}

func (p *provider) expect(key string, w withdrawal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.opened.IsZero() {
		p.opened = time.Now()
	}
	if w.AnswersBadly {
		p.drawn["payout-bad-reply"]++
	}
	for i := range w.Payouts {
		p.order = append(p.order, payout{w.Name, i})
		p.fates[payout{w.Name, i}] = &payoutFate{key: key, of: w, ids: map[string]bool{}}
	}
}

func (p *provider) acknowledged(w withdrawal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if w.Closes {
		p.drawn["payout-close"]++
	}
	for i := range w.Payouts {
		p.fates[payout{w.Name, i}].isOwed = true
	}
}

func (p *provider) dropped(key string, reported []payout, hasFailed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, out := range reported {
		p.fates[out].drops++
	}
	for _, f := range p.fates {
		f.mayBeDropped = f.mayBeDropped || (hasFailed && f.key == key)
	}
}

var errProviderDown = errors.New("the provider is down")

func (p *provider) untilUp() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.begins + p.lasts - time.Since(p.opened)
}

func (p *provider) pay(out payout, id string) error {
	left := p.untilUp()
	p.mu.Lock()
	defer p.mu.Unlock()
	f := p.fates[out]
	f.ids[id] = true
	switch {
	case f.of.IsBlocked && out.Number == 0:
		return errors.New("there is no such account")
	case left > 0 && left <= p.lasts:
		return errProviderDown
	}
	f.isPaid = true
	return nil
}

// judge is called when no message is left, with the fees that are stored.
func (p *provider) judge(fees []payout) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	charged := map[payout]int{}
	for _, out := range fees {
		charged[out]++
	}
	for _, out := range p.order {
		if wrong := p.fates[out].wrong(out.Number, charged[out]); wrong != "" {
			return fmt.Errorf("the payout %v of %s %s", out, p.fates[out].key, wrong)
		}
	}
	return nil
}

// wrong returns which promise a payout has broken; nothing if none.
func (f *payoutFate) wrong(number, fees int) string {
	wasAsked, isSettled := len(f.ids) > 0, f.isPaid || f.drops > 0 || f.mayBeDropped
	switch {
	case wasAsked && f.of.IsBlocked && number > 0:
		return "has run while it was being dropped"
	case wasAsked && f.of.AnswersBadly:
		return "has run although its withdrawal has failed"
	case fees > 1, wasAsked && fees == 0:
		return fmt.Sprintf("has charged %d fees", fees)
	case len(f.ids) > 1:
		return fmt.Sprintf("has come with %d idempotency keys", len(f.ids))
	case f.drops > 1:
		return fmt.Sprintf("was reported as dropped %d times", f.drops)
	case f.isOwed && !isSettled:
		return "was neither paid nor dropped"
	}
	return ""
}

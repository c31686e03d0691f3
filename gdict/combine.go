package gdict

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// Combine is Txn for many goroutines that write different keys. Transactions that wait on this member at the same time are sent as one,
// which costs the group much less. Each still has its own conditions, guard and outcome, and a lone one is sent at once.
//
// Combined transactions have the same revision. The result has no Results, and an uncertain outcome is no *UncertainError: it cannot be
// retried, but wraps genleader.ErrUncertain. The values must not be changed, also not after Combine has returned.
func (d *Dict) Combine(ctx context.Context, conditions []Cond, operations []Op) (TxnResult, error) {
	p := proposal{txn: txn{ifs: make([]cond, 0, len(conditions)), then: make([]op, 0, len(operations))}}
	If(conditions...)(&p)
	Then(operations...)(&p)
	if p.err != nil {
		return TxnResult{}, p.err
	}
	end := d.deadline(ctx)
	s, combinable := d.shareOf(ctx, end, p.txn)
	if !combinable {
		return d.alone(ctx, end, p.txn)
	}
	if d.combiner.enter(s) {
		defer d.combiner.leave()
		return d.alone(ctx, end, p.txn)
	}
	if cause := s.await(ctx); cause != nil {
		if d.combiner.withdraw(s) {
			return TxnResult{}, fmt.Errorf("gdict: %v: it has waited for earlier writes, and nothing was done: %w", p.txn, cause)
		}
		return TxnResult{}, fmt.Errorf("gdict: %v: %w: %w", p.txn, genleader.ErrUncertain, cause)
	}
	switch {
	case s.again:
		return d.alone(ctx, end, p.txn)
	case s.err != nil:
		return TxnResult{}, s.err
	}
	return TxnResult{Succeeded: true, Rev: s.rev}, nil
}

func (d *Dict) alone(ctx context.Context, end time.Time, o txn) (TxnResult, error) {
	done, err := d.writeUntil(ctx, end, 0, o)
	if err != nil {
		return TxnResult{}, withoutRetry(err)
	}
	return TxnResult{Succeeded: !done.branched || done.held, Rev: done.rev}, nil
}

func withoutRetry(err error) error {
	if open, is := errors.AsType[*UncertainError](err); is {
		return fmt.Errorf("%w: %v", genleader.ErrUncertain, open) //nolint:errorlint // Retry would repeat the writes of others
	}
	return err
}

// A share is one caller's part of a combined transaction.
type share struct {
	txn
	dict  *Dict
	end   time.Time
	keys  []string
	bytes uint64

	sent    *combined     // guarded by the combiner; nil while it waits
	decided chan struct{} // closed when the following are set
	rev     uint64
	err     error
	again   bool // nothing was done, perhaps because of another share: the caller sends its own alone
}

// shareOf returns false for a transaction that is invalid, or whose keys are not known beforehand.
func (d *Dict) shareOf(ctx context.Context, end time.Time, o txn) (*share, bool) {
	if ctx.Err() != nil || d.limits.check(o) != nil || d.checkProtected(o) != nil {
		return nil, false
	}
	s := &share{txn: o, dict: d, end: end, keys: make([]string, 0, len(o.ifs)+len(o.then))}
	for _, c := range o.ifs {
		key, value := c.about()
		s.keys = append(s.keys, string(key))
		s.bytes += uint64(len(key) + len(value))
	}
	for _, part := range o.then {
		switch part := part.(type) {
		case store:
			s.keys = append(s.keys, string(part.key))
		case compareAndStore:
			s.keys = append(s.keys, string(part.key))
		case erase:
			s.keys = append(s.keys, string(part.key))
		default:
			return nil, false
		}
		s.bytes += bytesOf(part)
	}
	return s, true
}

// await returns nil when the share is decided, or what has ended the wait before.
func (s *share) await(ctx context.Context) error {
	var timeout <-chan time.Time
	if _, bounded := ctx.Deadline(); !bounded { // a timer costs much less than a derived context
		timer := time.NewTimer(time.Until(s.end))
		defer timer.Stop()
		timeout = timer.C
	}
	select {
	case <-s.decided:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timeout:
		return context.DeadlineExceeded
	}
}

// underWay is how many transactions a combiner sends before the first is answered, unless a further one is full.
const underWay = 2

// A combiner sends the shares of one member.
//
//  1. No two shares of one transaction name the same key, so none can tell that it was not alone.
//  2. Each share's guard is a condition of the transaction.
//  3. If the transaction is not carried out, each share is sent alone and gets its own answer.
type combiner struct {
	mu      sync.Mutex
	sending int
	waiting []*share
	parts   int // conditions and operations of those that wait
}

// A combined transaction ends early if all its callers have given up.
type combined struct {
	shares  []*share
	callers atomic.Int32
	cancel  context.CancelFunc
}

func (s *share) size() int { return len(s.ifs) + len(s.then) }

// enter returns true if the caller is to send its transaction itself, and then to call leave.
func (c *combiner) enter(s *share) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sending < underWay && len(c.waiting) == 0 {
		c.sending++
		return true
	}
	s.decided = make(chan struct{})
	c.waiting = append(c.waiting, s)
	c.parts += s.size()
	c.dispatch()
	return false
}

func (c *combiner) leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sending--
	c.dispatch()
}

// withdraw reports whether the share had not been sent.
func (c *combiner) withdraw(s *share) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.sent == nil {
		c.waiting = slices.DeleteFunc(c.waiting, func(other *share) bool { return other == s })
		c.parts -= s.size()
		return true
	}
	if s.sent.callers.Add(-1) == 0 {
		s.sent.cancel()
	}
	return false
}

// dispatch is called with mu held.
func (c *combiner) dispatch() {
	for len(c.waiting) > 0 {
		bounds := c.waiting[0].dict.limits
		if c.sending >= underWay && uint64(c.parts) < bounds.ops {
			return
		}
		all := &combined{shares: c.take(bounds)}
		end := all.shares[0].end
		for _, s := range all.shares {
			s.sent = all
			if s.end.After(end) {
				end = s.end
			}
		}
		var ctx context.Context
		ctx, all.cancel = context.WithDeadline(context.Background(), end)
		all.callers.Store(int32(len(all.shares)))
		c.sending++
		go func() {
			defer c.leave()
			defer all.cancel()
			all.send(ctx)
		}()
	}
}

// take removes the longest run of waiting shares that fit into one transaction with their guards, and at least one.
func (c *combiner) take(bounds limits) []*share {
	var (
		keys        = make(map[string]bool, min(c.parts, DefaultMaxOps))
		guarded     = make(map[*Dict]bool, min(len(c.waiting), DefaultMaxOps))
		parts, size uint64
		n           int
	)
	for _, s := range c.waiting {
		parts += uint64(s.size())
		size += s.bytes
		if s.dict.guard != nil && !guarded[s.dict] {
			guarded[s.dict] = true
			parts++
			size += bounds.key
		}
		overlaps := slices.ContainsFunc(s.keys, func(key string) bool { return keys[key] })
		if n > 0 && (overlaps || parts > bounds.ops || size > bounds.txn) {
			break
		}
		for _, key := range s.keys {
			keys[key] = true
		}
		c.parts -= s.size()
		n++
	}
	taken := slices.Clone(c.waiting[:n])
	c.waiting = slices.Delete(c.waiting, 0, n)
	return taken
}

// send decides all shares.
func (all *combined) send(ctx context.Context) {
	var (
		n       = len(all.shares)
		o       = txn{ifs: make([]cond, 0, n), then: make([]op, 0, n)}
		shares  = make([]*share, 0, n)
		allowed = make(map[*Dict]bool, n)
	)
	for _, s := range all.shares {
		if _, asked := allowed[s.dict]; !asked {
			allowed[s.dict] = o.addGuard(s.dict.guard)
		}
		if !allowed[s.dict] {
			s.again = true
			close(s.decided)
			continue
		}
		o.ifs = append(o.ifs, s.ifs...)
		o.then = append(o.then, s.then...)
		shares = append(shares, s)
	}
	if len(shares) == 0 {
		return
	}
	done, err := (&Dict{dictionary: shares[0].dict.dictionary}).alone(ctx, shares[0].dict.deadline(ctx), o)
	for _, s := range shares {
		if errors.Is(err, genleader.ErrUncertain) {
			s.err = err
		} else {
			s.rev, s.again = done.Rev, !done.Succeeded
		}
		close(s.decided)
	}
}

// addGuard makes a guard a condition, and reports whether the guard allows a write.
func (o *txn) addGuard(g Guard) bool {
	if g == nil {
		return true
	}
	by, err := g.now()
	if err == nil {
		o.ifs = append(o.ifs, revIs{key: by.key, rev: by.rev})
	}
	return err == nil
}

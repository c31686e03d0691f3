package consul

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

// auditEvery bounds how long a change by somebody else lasts, or that of a request which reached the agent after its timeout.
const auditEvery = 10 * time.Second

// A catalogue shows the roles of one process.
type catalogue interface {
	// renew keeps all roles visible for ttl. Anew says that the catalogue may not have known the process.
	renew(ctx context.Context, ttl time.Duration) (anew bool, err error)
	store(ctx context.Context, s roles.State) error
	list(ctx context.Context) ([]roles.State, error)
	leave(ctx context.Context)
}

// A publication keeps a catalogue up to date, with one request at a time.
type publication struct {
	catalogue catalogue
	watch     *roles.Watch
	addr      string
	logger    *slog.Logger
	heartbeat time.Duration

	asked   chan chan struct{} // by AwaitWithdrawn
	away    atomic.Bool        // the last request has failed
	problem atomic.Pointer[roles.StaleError]
	cancel  context.CancelFunc
	done    chan struct{}

	// These belong to run, and to Close after that.
	ledger           *ledger
	ttl              ttlPolicy
	waiting          []chan struct{}
	renewAt, auditAt time.Time
	ended            bool // the watch is closed
}

func newPublication(to catalogue, w *roles.Watch, ttl time.Duration, c config) *publication {
	ctx, cancel := context.WithCancel(context.Background())
	p := &publication{
		catalogue: to, watch: w, addr: c.addr, logger: c.logger, heartbeat: ttl / 3,
		asked: make(chan chan struct{}), cancel: cancel, done: make(chan struct{}), ledger: newLedger(), ttl: ttlPolicy{lease: ttl},
	}
	go p.run(ctx)
	return p
}

func (p *publication) run(ctx context.Context) {
	defer close(p.done)
	for !p.ended && ctx.Err() == nil {
		for _, s := range p.watch.Take() {
			p.ledger.change(s)
		}
		pause, err := p.request(ctx)
		if p.away.Store(err != nil); err != nil {
			p.release()
			p.report(err)
			p.renewAt = time.Time{}
			sleep(ctx, min(p.heartbeat, time.Second))
		}
		p.wait(pause)
	}
}

// request makes the most urgent request. If none is due, it says how long that will be so. It renews nothing while the catalogue shows a
// false active role: so that role is gone after one TTL, whatever keeps it from being withdrawn.
func (p *publication) request(whole context.Context) (pause time.Duration, err error) {
	ctx, cancel := context.WithTimeout(whole, requestTimeout)
	defer cancel()
	next, urgency, found := p.ledger.next()
	if urgency == falselyActive {
		return 0, p.store(ctx, roles.State{Unit: next.Unit})
	}
	p.release()
	switch now := time.Now(); {
	case !now.Before(p.renewAt):
		if lease := p.watch.Lease(); lease > 0 {
			p.ttl.lease, p.heartbeat = lease, lease/3
		}
		p.renewAt = now.Add(p.heartbeat)
		anew, err := p.renew(whole, now)
		if anew {
			p.auditAt = now
		}
		return 0, err
	case found:
		err := p.store(ctx, next)
		if refusal, answered := errors.AsType[*AnswerError](err); answered && !refusal.busy() {
			p.ledger.postpone(next.Unit, err)
			return 0, nil
		}
		return 0, err
	case !now.Before(p.auditAt):
		listed, err := p.catalogue.list(ctx)
		if err == nil {
			p.ledger.audit(listed)
			p.auditAt = now.Add(auditEvery)
		}
		return 0, err
	default:
		p.report(firstRefusal(p.ledger.refused))
		return min(p.renewAt.Sub(now), p.auditAt.Sub(now)), nil
	}
}

// renew waits longer for an agent with many roles. The agent also carries out abandoned requests, so retries would only add to its work.
func (p *publication) renew(ctx context.Context, now time.Time) (anew bool, err error) {
	ttl := p.ttl.at(now, len(p.ledger.have))
	ctx, cancel := context.WithTimeout(ctx, requestTimeout+p.ttl.extra)
	defer cancel()
	if anew, err = p.catalogue.renew(ctx, ttl); err == nil {
		p.ttl.accepted(now, time.Now(), len(p.ledger.have))
	}
	return anew, err
}

func (p *publication) store(ctx context.Context, s roles.State) error {
	err := p.catalogue.store(ctx, s)
	switch refusal, answered := errors.AsType[*AnswerError](err); {
	case err == nil:
		p.ledger.stored(s)
	case !answered || refusal.Status >= http.StatusInternalServerError:
		p.ledger.unanswered(s)
	}
	return err
}

func (p *publication) wait(pause time.Duration) {
	select {
	case _, open := <-p.watch.Changed():
		p.ended = !open
	case waiter := <-p.asked:
		p.waiting = append(p.waiting, waiter)
	case <-time.After(pause):
	}
}

func (p *publication) release() {
	for _, waiter := range p.waiting {
		close(waiter)
	}
	p.waiting = nil
}

func firstRefusal(refused map[model.Unit]error) error {
	if len(refused) == 0 {
		return nil
	}
	unit := slices.MinFunc(slices.Collect(maps.Keys(refused)), model.Unit.Compare)
	return fmt.Errorf("%v: %w", unit, refused[unit])
}

// report keeps the problem for Err, and logs its beginning and its end.
func (p *publication) report(err error) {
	if err == nil {
		if p.problem.Swap(nil) != nil {
			p.logger.Info("Consul shows the roles again", slog.String("consul", p.addr))
		}
		return
	}
	since := time.Now()
	if was := p.problem.Load(); was != nil {
		since = was.Since
	} else {
		p.logger.Warn("Consul does not show the roles", slog.String("consul", p.addr), slog.Any("err", err))
	}
	p.problem.Store(&roles.StaleError{Since: since, Err: fmt.Errorf("consul: the agent at %s does not show this member's roles: %w", p.addr, err)})
}

// Err implements roles.Publication.
func (p *publication) Err() error {
	if err := p.problem.Load(); err != nil {
		return err
	}
	return nil
}

// AwaitWithdrawn implements roles.Publication.
func (p *publication) AwaitWithdrawn(ctx context.Context) {
	if p.away.Load() {
		return
	}
	withdrawn := make(chan struct{})
	select {
	case p.asked <- withdrawn:
	case <-p.done:
	case <-ctx.Done():
	}
	select {
	case <-withdrawn:
	case <-p.done:
	case <-ctx.Done():
	}
}

// Close implements roles.Publication.
func (p *publication) Close(ctx context.Context) {
	defer p.cancel()
	defer context.AfterFunc(ctx, p.cancel)()
	p.watch.Close()
	<-p.done
	for unit := range p.ledger.have {
		if p.catalogue.store(ctx, roles.State{Unit: unit}) != nil {
			break // the TTL ends the rest
		}
	}
	p.catalogue.leave(ctx)
}

package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
)

const (
	writeEvery   = 100 * time.Millisecond
	fetchEvery   = 50 * time.Millisecond
	followWithin = 2 * time.Second
)

var errCrashed = errors.New("the server was killed")

var _ interface {
	app.Prober
	app.Demoter
	app.Follower
} = (*server)(nil)

// A server is the application that runs a replica. While it is active it makes writes by itself.
type server struct {
	app.Defaults
	replica *replica
	ctx     *app.Context // of its latest role; guarded by the replica, as is crashed
	crashed bool

	fetching sync.Mutex // held for a whole fetch; guards upstream
	upstream app.Peer
}

func (s *server) Start(ctx *app.Context, start app.Start) error {
	r := s.replica
	r.mu.Lock()
	defer r.mu.Unlock()
	if s.crashed {
		return errCrashed
	}
	if start.Role == app.Standby {
		s.ctx, r.server, r.role = ctx, s, app.FoundStandby
		ctx.Go(func() error { return s.stream(ctx) })
		return nil
	}
	if stored := ctx.Record(); len(r.log) == 0 && stored.HasData && !stored.Forced {
		return errors.New("the log is empty")
	}
	if err := r.promote(start.Epoch); err != nil {
		return err
	}
	s.ctx, r.server, r.role = ctx, s, app.FoundActive
	ctx.Go(func() error {
		for first := true; ctx.Err() == nil; first = false {
			if err := s.write(ctx, first); err != nil {
				return err
			}
			sleep(ctx, writeEvery)
		}
		return nil
	})
	return nil
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// write appends an entry, and acknowledges what it may.
func (s *server) write(ctx *app.Context, first bool) error {
	r := s.replica
	r.mu.Lock()
	defer r.mu.Unlock()
	at := clock() // before the check: the process may be paused after it
	if r.server != s || !ctx.Active() {
		return nil
	}
	e := event{Kind: wrote, At: at, Database: r.database, Member: r.member, Epoch: ctx.Epoch(), History: r.log[len(r.log)-1]}
	if first {
		e.Log = r.ends()
	}
	if err := r.append(e.History); err != nil {
		return err
	}
	if r.database != synchronous || r.term.informed {
		r.term.acknowledged = max(r.term.acknowledged, r.confirmed(r.term.waitsFor))
	}
	e.Position, e.Acknowledged = len(r.log), r.term.acknowledged
	r.tell(e)
	return nil
}

func (s *server) Demote(*app.Context) error {
	r := s.replica
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.server == s {
		r.role = app.FoundStandby
	}
	return nil
}

func (s *server) Stop(*app.Context) ([]byte, error) {
	r := s.replica
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.server == s {
		r.role, r.server = app.FoundStopped, nil
	}
	return nil, nil
}

func (s *server) Probe(_ context.Context, at app.Site) (app.Probe, error) {
	return s.replica.probe(at), nil
}

// Follow rewinds the log to what it shares with the active.
func (s *server) Follow(ctx *app.Context, active app.Peer) error {
	s.fetching.Lock()
	defer s.fetching.Unlock()
	s.upstream = active
	for deadline := time.Now().Add(followWithin); ctx.Err() == nil; sleep(ctx, fetchEvery) {
		if err := s.fetch(ctx, true); err == nil || time.Now().After(deadline) {
			return err
		}
	}
	return ctx.Err()
}

// stream appends what the upstream writes, and never rewinds.
func (s *server) stream(ctx *app.Context) error {
	for ; ctx.Err() == nil; sleep(ctx, fetchEvery) {
		s.fetching.Lock()
		if s.upstream.Member != "" {
			_ = s.fetch(ctx, false) // fails under faults; a standby that stays behind is found when they are over
		}
		s.fetching.Unlock()
	}
	s.fetching.Lock()
	defer s.fetching.Unlock()
	s.upstream = app.Peer{}
	return nil
}

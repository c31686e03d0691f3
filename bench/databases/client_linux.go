package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	writeEvery    = 10 * time.Millisecond
	redialAfter   = 25 * time.Millisecond
	requestWithin = 20 * time.Second
)

var errReadOnly = errors.New("it is a standby")

// A database is how the client talks to one kind of server.
type database interface {
	user() string
	program() string
	port() int
	// prepare makes what the client needs. It fails while there is no primary.
	prepare(ctx context.Context, s *site) error
	connect(ctx context.Context, s *site, server string) (session, error)
	// replicated returns nil if the server is a standby that has this write.
	replicated(ctx context.Context, s *site, server string, id int64) error
}

type session interface {
	// writable returns errReadOnly on a standby.
	writable(ctx context.Context) error
	// write returns the number of the server's term as a primary; zero: it has no such numbers.
	write(ctx context.Context, id int64) (term uint64, err error)
	all(ctx context.Context) ([]int64, error)
	close()
}

// An ack is a write that a server has acknowledged.
type ack struct {
	id       int64
	server   string
	term     uint64
	sent, at time.Time
}

// A client has a connection to each server, and writes to whichever lets it. So an outage has no timeout of the client's in it, and a
// second primary gets writes. Redis has no terms by which to tell that: there the client leaves a former primary alone until that has been
// a standby, as one does that asks Sentinel.
type client struct {
	ids atomic.Int64

	mu       sync.Mutex
	acks     []ack
	failures map[string]int // requests of any kind, by server
	errors   map[string]error
	deposed  map[string]bool
	missed   map[int64]bool // losses that were counted
}

func startClient(ctx context.Context, s *site) (c *client, stop func()) {
	c = &client{failures: map[string]int{}, errors: map[string]error{}, deposed: map[string]bool{}, missed: map[int64]bool{}}
	ctx, cancel := context.WithCancel(ctx)
	var writers sync.WaitGroup
	for _, server := range servers {
		writers.Go(func() {
			for ; ctx.Err() == nil; pause(ctx, redialAfter) {
				err := c.converse(ctx, s, server)
				c.mu.Lock()
				c.failures[server]++
				c.errors[server] = err
				c.mu.Unlock()
			}
		})
	}
	return c, func() {
		cancel()
		writers.Wait()
	}
}

// converse uses one connection until it fails.
func (c *client) converse(ctx context.Context, s *site, server string) error {
	quick, cancel := context.WithTimeout(ctx, requestWithin)
	conn, err := s.database().connect(quick, s, server)
	cancel()
	if err != nil {
		return err
	}
	defer conn.close()
	for writing := false; ctx.Err() == nil; pause(ctx, writeEvery) {
		if writing, err = c.step(ctx, conn, server, writing); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (c *client) step(ctx context.Context, conn session, server string, writing bool) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	c.mu.Lock()
	deposed := c.deposed[server]
	c.mu.Unlock()
	if !writing || deposed {
		err := conn.writable(ctx)
		if errors.Is(err, errReadOnly) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.deposed[server] = false
			return false, nil
		}
		if err != nil || deposed {
			return false, err
		}
	}
	a := ack{id: c.ids.Add(1), server: server, sent: time.Now()}
	var err error
	if a.term, err = conn.write(ctx, a.id); err != nil {
		return false, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	a.at = time.Now()
	if a.term == 0 && !c.deposed[server] && len(c.acks) > 0 && c.acks[len(c.acks)-1].server != server {
		c.deposed[other(server)] = true
	}
	c.acks = append(c.acks, a)
	return true, nil
}

// since returns what was acknowledged after a moment.
func (c *client) since(t time.Time) []ack {
	c.mu.Lock()
	defer c.mu.Unlock()
	at, _ := slices.BinarySearchFunc(c.acks, t, func(a ack, t time.Time) int { return a.at.Compare(t) })
	return slices.Clone(c.acks[at:])
}

func (c *client) failed(server string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failures[server]
}

func (c *client) lastErrors() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return fmt.Sprint(c.errors)
}

// lost counts the acknowledged writes that the primary lacks, and that no earlier call has counted.
func (c *client) lost(ctx context.Context, s *site, primary string) (count int, err error) {
	acks := c.since(time.Time{})
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	conn, err := s.database().connect(ctx, s, primary)
	if err != nil {
		return 0, err
	}
	defer conn.close()
	if err := conn.writable(ctx); err != nil {
		return 0, err
	}
	ids, err := conn.all(ctx)
	if err != nil {
		return 0, err
	}
	slices.Sort(ids)
	for _, a := range acks {
		if _, has := slices.BinarySearch(ids, a.id); !has && !c.missed[a.id] {
			c.missed[a.id] = true
			count++
		}
	}
	return count, nil
}

// outage is the longest time between two acknowledgements.
func outage(acks []ack) (longest time.Duration) {
	for i := 1; i < len(acks); i++ {
		longest = max(longest, acks[i].at.Sub(acks[i-1].at))
	}
	return longest
}

// overlaps counts the acknowledged writes that were sent after another server had acknowledged one of the same or a later term.
func overlaps(acks []ack) (count int) {
	var firsts []ack // of each term of each server
	for _, a := range acks {
		if slices.ContainsFunc(firsts, func(f ack) bool { return f.server != a.server && f.term > a.term && f.at.Before(a.sent) }) ||
			slices.ContainsFunc(firsts, func(f ack) bool { return f.server != a.server && f.term == a.term }) {
			count++
		}
		if !slices.ContainsFunc(firsts, func(f ack) bool { return f.server == a.server && f.term == a.term }) {
			firsts = append(firsts, a)
		}
	}
	return count
}

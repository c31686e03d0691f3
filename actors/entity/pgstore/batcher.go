package pgstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	lanes = 1 // statements of one batcher that are under way before requests wait for each other

	// laneWithin is how long a batch waits for a lane. Then it goes without one, so that a slow statement holds up no other.
	laneWithin = 25 * time.Millisecond

	// formWithin is for how long requests may join a batch. A batch ends with its last caller, so a stream of new callers would keep it
	// waiting for a silent server for ever.
	formWithin = time.Second

	maxRequests = 512     // of one statement
	maxBytes    = 1 << 20 // a larger request has a statement of its own
)

// A batcher sends the requests that wait at the same time as one statement. A lone one is sent at once. Invariants:
//
//  1. A request joins only a statement that has not begun.
//  2. A request that is given up before its statement begins is left out, and fails with errNotSent.
//  3. If the server rolls back a shared statement, each request is sent alone, and gets its own answer.
//  4. A batch ends with the last deadline of its requests, and takes new ones only for formWithin.
type batcher[R any] struct {
	use func(context.Context, func(*sql.Conn) error) error
	// send runs the statement, and notes the results in the requests.
	send  func(ctx context.Context, conn *sql.Conn, requests []R) error
	lanes chan struct{}

	mu      sync.Mutex
	forming *batch[R] // nil: no request waits
}

type batch[R any] struct {
	cancel   context.CancelFunc // when all its callers have given up
	formedAt time.Time

	// These are guarded by batcher.mu.
	requests []*R
	callers  int
	bytes    int
	hasBegun bool

	done chan struct{} // closed when err is set
	err  error
}

func newBatcher[R any](use func(context.Context, func(*sql.Conn) error) error, send func(context.Context, *sql.Conn, []R) error) *batcher[R] {
	return &batcher[R]{use: use, send: send, lanes: make(chan struct{}, lanes)}
}

// do returns when a request of about so many bytes is answered. After an error, the caller must not read the request's results.
func (b *batcher[R]) do(ctx context.Context, request R, bytes int) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w", errNotSent, context.Cause(ctx))
	}
	if bytes > maxBytes {
		return b.alone(ctx, request)
	}
	joined := b.enter(&request, bytes)
	if joined == nil {
		defer func() { <-b.lanes }()
		return b.alone(ctx, request)
	}
	err := b.await(ctx, joined, &request)
	if isRolledBack(sqlState(err)) && !isReadOnly(err) && !errors.Is(err, errNotSent) {
		return b.alone(ctx, request)
	}
	return err
}

func (b *batcher[R]) alone(ctx context.Context, request R) error {
	return b.use(ctx, func(conn *sql.Conn) error { return b.send(ctx, conn, []R{request}) })
}

// enter returns nil if the caller has got a lane, and is to send its request itself.
func (b *batcher[R]) enter(request *R, bytes int) *batch[R] {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.forming == nil || time.Since(b.forming.formedAt) >= formWithin {
		select {
		case b.lanes <- struct{}{}:
			return nil
		default:
		}
		ctx, cancel := context.WithCancel(context.Background())
		b.forming = &batch[R]{cancel: cancel, formedAt: time.Now(), done: make(chan struct{})}
		go b.run(ctx, b.forming)
	}
	joined := b.forming
	joined.requests = append(joined.requests, request)
	joined.callers++
	joined.bytes += bytes
	if len(joined.requests) >= maxRequests || joined.bytes >= maxBytes {
		b.forming = nil
	}
	return joined
}

func (b *batcher[R]) await(ctx context.Context, joined *batch[R], request *R) error {
	select {
	case <-joined.done:
		return joined.err
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if joined.callers--; joined.callers == 0 {
		b.close(joined)
		joined.cancel()
	}
	if joined.hasBegun {
		return context.Cause(ctx)
	}
	joined.requests = slices.DeleteFunc(joined.requests, func(other *R) bool { return other == request })
	return fmt.Errorf("%w: all are busy, or the server has not answered: %w", errNotSent, context.Cause(ctx))
}

// close lets no further request join a batch. It is called with mu held.
func (b *batcher[R]) close(which *batch[R]) {
	if b.forming == which {
		b.forming = nil
	}
}

// run sends a batch with the requests that have joined it by the time that it has a connection.
func (b *batcher[R]) run(ctx context.Context, which *batch[R]) {
	defer close(which.done)
	defer which.cancel()
	patience := time.NewTimer(laneWithin)
	defer patience.Stop()
	select {
	case b.lanes <- struct{}{}:
		defer func() { <-b.lanes }()
	case <-patience.C:
	}
	which.err = b.use(ctx, func(conn *sql.Conn) error {
		requests := b.begin(which)
		if len(requests) == 0 {
			return nil
		}
		return b.send(ctx, conn, requests)
	})
	b.mu.Lock()
	defer b.mu.Unlock()
	b.close(which)
}

func (b *batcher[R]) begin(which *batch[R]) []R {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.close(which)
	which.hasBegun = true
	requests := make([]R, len(which.requests))
	for i, request := range which.requests {
		requests[i] = *request
	}
	return requests
}

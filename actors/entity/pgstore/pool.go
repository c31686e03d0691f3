package pgstore

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"sync"
	"time"
)

// A pool of database/sql keeps a connection to a server that has gone silent or has become a standby, and gives a new connection only the
// time of the request that has asked for it. Some drivers also ignore a deadline while their server is silent. This file makes up for all
// three.

const (
	dialWithin    = 30 * time.Second
	longDial      = 3 * time.Minute // outlasts the attempts of TCP at one host. One dial at a time gets so long
	inspectWithin = time.Second     // for an idle connection to show that it reaches a primary

	// driverGrace is how long a driver has to notice that its context has ended.
	driverGrace = 250 * time.Millisecond

	// onPrimary is a condition that fails with divisionByZero on a standby, whose reads would be stale.
	onPrimary = `(SELECT 1 / (NOT pg_is_in_recovery())::int) = 1`
)

// errNotSent marks a failure before any statement has left this process.
var errNotSent = errors.New("no connection")

// use runs f on a connection. It runs f again if the server has rolled it back in favour of another transaction, and on another connection
// if the server takes no writes. After an error f may still be running, so the caller must not touch what f writes.
func (s *Store) use(ctx context.Context, f func(*sql.Conn) error) (err error) {
	for range cap(s.slots) + s.db.Stats().OpenConnections + 1 {
		if err = s.useOne(ctx, f); !isReadOnly(err) {
			return err
		}
	}
	return fmt.Errorf("the server is a standby or read-only; with several hosts, set target_session_attrs=read-write: %w", err)
}

func isReadOnly(err error) bool {
	state := sqlState(err)
	return state == readOnlyTransaction || state == divisionByZero
}

func (s *Store) useOne(ctx context.Context, f func(*sql.Conn) error) error {
	conn, err := s.connect(ctx)
	if err != nil {
		s.inspectIdle()
		return fmt.Errorf("%w: %w", errNotSent, err)
	}
	used := conn.Conn
	conn.Conn, err = bounded(ctx, func() (*sql.Conn, error) { return runOn(ctx, used, f) })
	if conn.Conn == nil {
		s.inspectIdle()
	}
	s.giveBack(conn)
	return err
}

// runOn runs f, and returns the connection unless it has discarded that.
func runOn(ctx context.Context, conn *sql.Conn, f func(*sql.Conn) error) (*sql.Conn, error) {
	for {
		err := f(conn)
		state := sqlState(err)
		isBroken := err != nil && state == "" && !errors.Is(err, sql.ErrNoRows)
		if isBroken || isReadOnly(err) {
			discard(conn)
			return nil, err
		}
		if ctx.Err() != nil || (state != serializationFailure && state != deadlock) {
			return conn, err
		}
	}
}

// bounded returns the results of a call into the driver, or gives the call up soon after ctx has ended. If such a call still returns a
// connection, that is discarded.
func bounded(ctx context.Context, call func() (*sql.Conn, error)) (*sql.Conn, error) {
	var (
		conn *sql.Conn
		err  error
		done = make(chan struct{})
	)
	go func() {
		defer close(done)
		conn, err = call()
	}()
	select {
	case <-done:
		return conn, err
	case <-ctx.Done():
	}
	select {
	case <-done:
		return conn, err
	case <-time.After(driverGrace):
	}
	go func() {
		<-done
		if conn != nil {
			discard(conn)
		}
	}()
	return nil, fmt.Errorf("the server is silent: %w", context.Cause(ctx))
}

// giveBack frees a slot. It holds on to the connection, if there is one, unless others may be waiting for the pool.
func (s *Store) giveBack(conn heldConn) {
	pool := s.db.Stats()
	switch isExhausted := pool.MaxOpenConnections > 0 && pool.InUse >= pool.MaxOpenConnections; {
	case conn.Conn == nil:
	case isExhausted:
		_ = conn.Close() // back into the pool
	default:
		s.held.put(conn)
	}
	<-s.slots
}

// discard keeps a connection from going back into the pool.
func discard(conn *sql.Conn) { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }

// connect takes a slot and a connection. A dial goes on when its request has given up, and leaves its connection to the next. Otherwise a
// first host that is silent would use up the time of every request, and none would reach the second.
func (s *Store) connect(ctx context.Context) (heldConn, error) {
	select {
	case s.slots <- struct{}{}:
	case <-ctx.Done():
		return heldConn{}, fmt.Errorf("all %d are busy or dialling: %w", cap(s.slots), context.Cause(ctx))
	}
	if conn, has := s.held.take(); has {
		return conn, nil
	}
	if s.db.Stats().Idle > 0 {
		return s.fromPool(ctx)
	}
	result := make(chan dialled)
	go s.dial(ctx, result)
	select {
	case d := <-result:
		return d.conn, d.err
	case <-ctx.Done():
		return heldConn{}, fmt.Errorf("the server has not answered; with several hosts, set connect_timeout=2: %w", context.Cause(ctx))
	}
}

// fromPool has a slot, which goes with the connection.
func (s *Store) fromPool(ctx context.Context) (heldConn, error) {
	conn, err := bounded(ctx, func() (*sql.Conn, error) { return s.db.Conn(ctx) })
	if err != nil {
		s.giveBack(heldConn{})
	}
	return heldConn{Conn: conn, since: time.Now()}, err
}

type dialled struct {
	conn heldConn
	err  error
}

// dial has a slot, which goes with the connection.
func (s *Store) dial(request context.Context, result chan<- dialled) {
	within := dialWithin
	if s.isDiallingLong.CompareAndSwap(false, true) {
		within = longDial
		defer s.isDiallingLong.Store(false)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(request), within)
	defer cancel()
	conn, err := s.fromPool(ctx)
	select {
	case result <- dialled{conn, err}:
	case <-request.Done():
		if err == nil {
			s.giveBack(conn)
		}
	}
}

// inspectIdle discards the idle connections that do not reach a primary, all at once and in the background. Found one by one, each would
// cost a request its whole time.
func (s *Store) inspectIdle() {
	s.held.release(0)
	idle := s.db.Stats().Idle
	if idle == 0 || !s.isInspecting.CompareAndSwap(false, true) {
		return
	}
	go func() {
		defer s.isInspecting.Store(false)
		ctx, cancel := context.WithTimeout(context.Background(), inspectWithin)
		defer cancel()
		var all sync.WaitGroup
		conns := make([]*sql.Conn, idle) // all are held, or one would be inspected several times
		for i := range conns {
			all.Go(func() { conns[i], _ = bounded(ctx, func() (*sql.Conn, error) { return s.inspect(ctx), nil }) })
		}
		all.Wait()
		for _, conn := range conns {
			if conn != nil {
				_ = conn.Close() // back into the pool
			}
		}
	}()
}

// inspect returns a connection of the pool if that takes writes.
func (s *Store) inspect(ctx context.Context) *sql.Conn {
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return nil
	}
	var readOnly string
	if err := conn.QueryRowContext(ctx, `SHOW transaction_read_only`).Scan(&readOnly); err != nil || readOnly != "off" {
		discard(conn)
		return nil
	}
	return conn
}

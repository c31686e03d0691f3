package pgstore

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type stateError string

func (e stateError) Error() string    { return string(e) }
func (e stateError) SQLState() string { return string(e) }

// A server takes 10 ms for a statement. The requests "bad", "lost" and "slow" decide what becomes of theirs.
type server struct {
	mu         sync.Mutex
	statements []string
}

func (s *server) send(ctx context.Context, _ *sql.Conn, requests []string) error {
	s.mu.Lock()
	s.statements = append(s.statements, strings.Join(requests, "+"))
	s.mu.Unlock()
	time.Sleep(10 * time.Millisecond)
	switch {
	case slices.Contains(requests, "bad"):
		return stateError(conflict)
	case slices.Contains(requests, "lost"):
		return errors.New("connection reset")
	case slices.Contains(requests, "slow"):
		<-ctx.Done()
	}
	return ctx.Err()
}

func outcomeOf(err error) string {
	switch {
	case err == nil:
		return "done"
	case errors.Is(err, errNotSent):
		return "unsent"
	case isRolledBack(sqlState(err)):
		return "refused"
	}
	return "unknown"
}

func TestRequestsThatWaitShareAStatement(t *testing.T) {
	patience := map[string]time.Duration{"early": 5 * time.Millisecond, "late": 15 * time.Millisecond}
	for _, c := range []struct{ requests, statements, outcomes string }{
		{"a b c", "a b+c", "done done done"},
		{"a bad c", "a bad bad+c c", "done refused done"},
		{"a lost c", "a lost+c", "done unknown unknown"},
		{"a early c", "a c", "done unsent done"},
		{"a early", "a", "done unsent"},
		{"a late c", "a late+c", "done unknown done"},
		{"slow b c", "b+c slow", "unknown done done"},
		{"a slow", "a slow", "done unknown"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var (
				s        server
				all      sync.WaitGroup
				requests = strings.Fields(c.requests)
				outcomes = make([]string, len(requests))
			)
			b := newBatcher(func(_ context.Context, f func(*sql.Conn) error) error { return f(nil) }, s.send)
			for i, request := range requests {
				within, has := patience[request]
				if !has {
					within = time.Second
				}
				ctx, cancel := context.WithTimeout(t.Context(), within)
				defer cancel()
				all.Go(func() { outcomes[i] = outcomeOf(b.do(ctx, request, 1)) })
				synctest.Wait()
			}
			all.Wait()
			time.Sleep(time.Second)
			s.mu.Lock()
			defer s.mu.Unlock()
			slices.Sort(s.statements)
			if strings.Join(s.statements, " ") != c.statements || strings.Join(outcomes, " ") != c.outcomes {
				t.Errorf("%s: the statements %v, and the outcomes %v", c.requests, s.statements, outcomes)
			}
		})
	}
}

func TestNewCallersDoNotKeepABatchWaitingForASilentServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var connections, answered atomic.Int32
		b := newBatcher(func(ctx context.Context, f func(*sql.Conn) error) error {
			if connections.Add(1) <= 2 { // the lone request and the first batch get dead connections
				<-ctx.Done()
				return errNotSent
			}
			return f(nil)
		}, new(server).send)
		var all sync.WaitGroup
		for range 100 {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				if b.do(ctx, "a", 1) == nil {
					answered.Add(1)
				}
			})
			time.Sleep(200 * time.Millisecond)
		}
		all.Wait()
		if answered.Load() < 90 {
			t.Errorf("%d of 100 requests were answered", answered.Load())
		}
	})
}

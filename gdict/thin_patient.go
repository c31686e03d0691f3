package gdict

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"github.com/gendac/gendac/gdict/internal/wire"
)

// This file has the reads of keys that are not followed, for methods that have no error result. Such a method must not return without an
// answer: its caller would take the keys for absent.

// patientQuery is query for a reader that can be told no error. Its own error is always nil.
func (p *partial) patientQuery(q *wire.Query) (*wire.Page, error) {
	f := p.dict.thin
	f.warned.Do(func() {
		f.logger.Warn("a read without an error result waits while this thin member reaches no server: call Follow first, or use Fetch or ScanContext",
			slog.String("key", quoted(string(q.GetFrom()))), slog.String("stack", string(debug.Stack())))
	})
	f.waiting.Store(q, time.Now())
	defer f.waiting.Delete(q)
	for {
		page, err := p.dict.query(context.Background(), q)
		switch {
		case err == nil:
			return page, nil
		case errors.Is(err, ErrEnded):
			f.endReader(err)
		}
		time.Sleep(pauseBefore)
	}
}

// waitingRead returns the first key and the start of the oldest read that has waited for a server for more than DefaultTimeout. Only
// reads without an error result count: see [Dict.Follow]. The time is zero if there is none.
func (d *Dict) waitingRead() (key string, since time.Time) {
	if d.thin == nil {
		return "", since
	}
	for q, value := range d.thin.waiting.Range {
		if began := value.(time.Time); time.Since(began) > DefaultTimeout && (since.IsZero() || began.Before(since)) {
			key, since = string(q.(*wire.Query).GetFrom()), began
		}
	}
	return key, since
}

// endReader ends the calling goroutine, whose read will never be answered. Its deferred calls run, and the process goes on. The main
// goroutine panics instead, because a process without it would never exit.
func (f *follower) endReader(why error) {
	if isMainGoroutine() {
		panic(why)
	}
	f.logger.Warn("a read without an error result ends its goroutine", slog.Any("err", why))
	runtime.Goexit()
}

func isMainGoroutine() bool {
	callers := make([]uintptr, 1024)
	return slices.ContainsFunc(callers[:runtime.Callers(0, callers)], func(pc uintptr) bool {
		return runtime.FuncForPC(pc).Name() == "runtime.main"
	})
}

// find returns a server's entry of a key, or nil.
func (p *partial) find(key string) *wire.Entry {
	page, _ := p.patientQuery(queryOf(key))
	return firstOf(page)
}

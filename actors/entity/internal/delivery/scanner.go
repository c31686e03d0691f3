package delivery

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
)

const (
	// ScanEvery is the time between two passes of a scanner.
	ScanEvery = time.Second
	scanPage  = 1024

	// The scanner begins with the first due message again only after so long for each one that it has found. Messages that stay overdue
	// then cost a bounded share of a core.
	restPerWake = 20 * time.Microsecond
	minRest     = 10 * time.Millisecond
)

// A Scope is what one pass of a Scanner works with.
type Scope struct {
	Store  Reader
	Clock  *clustertime.Clock
	Logger *slog.Logger
	// Weight is the number of due keys that Store scans for each one that it returns. Zero means one.
	Weight int
	// WakerOf returns the function that takes the due messages of a key; nil if no unit on this member has the key.
	WakerOf func(key string) func(storage.Wake)
}

// A Scanner has the keys of one group on one member read their inboxes when messages are due. It holds one page at a time.
type Scanner struct {
	Displaced Displaced

	group   string
	poked   chan struct{}
	overdue atomic.Int64

	// These belong to the goroutine of Run.
	cursor   *storage.Wake // the latest due key that was handed on
	nextFull time.Time     // before this time, a pass goes on from the cursor
	failing  bool          // the latest read has failed
}

// NewScanner returns the scanner of a group.
func NewScanner(group string) *Scanner {
	return &Scanner{Displaced: Displaced{found: map[string]map[ID]displacement{}}, group: group, poked: make(chan struct{}, 1)}
}

// Poke has the scanner look at all due messages soon, because a unit has gained keys or its store.
func (sc *Scanner) Poke() {
	sc.Displaced.isWanted.Store(true)
	timing.Signal(sc.poked)
}

// Overdue returns how many pairs of key and due time the latest full pass has found more than a second late.
func (sc *Scanner) Overdue() int { return int(sc.overdue.Load()) }

// Run scans until ctx ends. It asks for the scope before each pass, which is false while no unit has its store open.
func (sc *Scanner) Run(ctx context.Context, scope func() (Scope, bool)) {
	go sc.Displaced.run(ctx, sc.group, scope)
	for ctx.Err() == nil {
		until := time.Now().Add(ScanEvery)
		goOn := true
		if through, isOpen := scope(); isOpen {
			goOn = sc.pass(ctx, through, through.Clock.Now().Add(ScanEvery))
		}
		if !goOn || !sc.await(ctx, until, time.Until) {
			timing.Sleep(ctx, minRest) // units start together, and each pokes
		}
	}
}

// await returns false if it was poked before a time, or ctx has ended.
func (sc *Scanner) await(ctx context.Context, t time.Time, until func(time.Time) time.Duration) bool {
	for wait := until(t); wait > 0; wait = until(t) {
		timer := time.NewTimer(min(wait, ScanEvery))
		select {
		case <-timer.C:
			if wait > 2*ScanEvery { // the clock has been set back
				return false
			}
			continue
		case <-sc.poked:
		case <-ctx.Done():
		}
		timer.Stop()
		return false
	}
	return true
}

// pass wakes the key of each message that is due until a time, when it is due. It returns false if it was interrupted.
func (sc *Scanner) pass(ctx context.Context, through Scope, until time.Time) bool {
	began := time.Now()
	isFull := !began.Before(sc.nextFull)
	if isFull {
		sc.cursor = nil
	}
	var found, overdue int64
	defer func() {
		if isFull {
			sc.nextFull = began.Add(time.Duration(found) * time.Duration(max(1, through.Weight)) * restPerWake)
			sc.overdue.Store(overdue)
		}
	}()
	for more := true; more; {
		page := sc.read(ctx, through, until)
		more = len(page) >= scanPage
		for i, w := range page {
			if wake := through.WakerOf(w.Key); wake != nil {
				if !sc.await(ctx, w.Due, through.Clock.Until) {
					return false
				}
				if until.Sub(w.Due) > 2*ScanEvery {
					overdue++
				}
				wake(w)
			}
			sc.cursor = &page[i]
			found++
		}
	}
	return true
}

// read returns the page after the cursor; none if the store fails.
func (sc *Scanner) read(ctx context.Context, through Scope, until time.Time) []storage.Wake {
	page, err := through.Store.Due(ctx, storage.DueQuery{Group: sc.group, Until: timing.RoundUp(until), After: sc.cursor, Limit: scanPage})
	if err != nil && !sc.failing && ctx.Err() == nil {
		through.Logger.Error("durable messages wait for their store", slog.Any("err", err))
	}
	sc.failing = err != nil
	if err != nil {
		return nil
	}
	return page
}

package outcome

import (
	"sync"
	"sync/atomic"
	"time"
)

// maxKeys bounds Sample.ByKey. A key that causes most failures is almost certainly among the first.
const maxKeys = 64

// A Tally collects samples. Its methods are for any goroutine, and only a failure takes a lock.
type Tally struct {
	successes [Retryable]atomic.Int64

	mu      sync.Mutex
	present Sample
	samples []Sample
	verdict Verdict
	since   time.Time // when the verdict got its code
}

// Add counts one outcome. A failure needs a reason.
func (t *Tally) Add(kind Kind, key string, why error) {
	if kind < Retryable {
		t.successes[kind].Add(1)
		return
	}
	text := why.Error()
	t.mu.Lock()
	defer t.mu.Unlock()
	s := &t.present
	s.Counts[kind]++
	s.Key, s.Why = key, text
	if s.ByKey == nil {
		s.ByKey = map[string]Counts{}
	}
	if counts, has := s.ByKey[key]; has || len(s.ByKey) < maxKeys {
		counts[kind]++
		s.ByKey[key] = counts
	}
}

// Close ends the present sample, and judges anew. It reports whether the code has changed.
func (t *Tally) Close(now time.Time) (_ Verdict, hasChanged bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for kind := range t.successes {
		t.present.Counts[kind] = int(t.successes[kind].Swap(0))
	}
	if t.present.Counts.Total() > 0 {
		t.present.At = now
		t.samples, t.present = windowOf(append(t.samples, t.present), now), Sample{}
	}
	was := t.verdict.Code
	t.verdict = Judge(t.samples, now)
	if t.verdict.Code != was {
		t.since = now
	}
	return t.verdict, t.verdict.Code != was
}

// Verdict returns that of the latest Close, and since when it has had its code.
func (t *Tally) Verdict() (_ Verdict, since time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.verdict, t.since
}

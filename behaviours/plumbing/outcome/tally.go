package outcome

import (
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

// maxKeys bounds Sample.ByKey. A key that causes most failures is almost certainly among the first.
const maxKeys = 64

// A Report is what a Tally has found.
type Report struct {
	// All judges every outcome, for the alarms. Callers leaves out the Deferred ones, for the gates of a release.
	All, Callers Verdict
	// Crashes is how many keys have crashed in the last minute, or for code without keys, the number of seconds with a crash.
	Crashes  int
	CrashWhy string
	// Waiting is how many calls have begun and not ended, where Begin is used.
	Waiting int
}

// A Tally collects samples. Its methods are for any goroutine, and only a failure takes a lock.
type Tally struct {
	successes [Retryable]atomic.Int64
	waiting   atomic.Int64
	inVain    atomic.Int64 // the calls that have gone unanswered since the latest success
	dropped   atomic.Bool  // the Board has forgotten this tally
	board     *Board       // nil for the tally of entities
	backlog   backlog

	mu           sync.Mutex
	all, callers series
	crashes      map[crash]time.Time // when each has happened last
	hasCrashed   bool                // the code has crashed since the latest Close
	report       Report
}

// A crash has a key, or else a second, because one end of an actor fails all its open calls.
type crash struct {
	key    string
	second int64
}

// Begin counts a call as waiting, until End.
func (t *Tally) Begin() { t.waiting.Add(1) }

// End follows Begin.
func (t *Tally) End() { t.waiting.Add(-1) }

// Add counts one outcome. A failure needs a reason. The key is empty for code that has no keys.
func (t *Tally) Add(kind Kind, key string, why error) { t.AddMany(1, kind, key, why) }

// AddMany is Add for n equal outcomes.
func (t *Tally) AddMany(n int, kind Kind, key string, why error) {
	if n == 0 {
		return
	}
	if kind < Retryable {
		t.successes[kind].Add(int64(n))
		t.inVain.Store(0)
		return
	}
	if kind == Unanswered {
		t.inVain.Add(int64(n))
	}
	text := why.Error()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all.present.add(n, kind, key, text)
	if kind != Deferred {
		t.callers.present.add(n, kind, key, text)
	}
	if kind == Crashed {
		t.hasCrashed, t.report.CrashWhy = true, text
	}
}

// Retract takes back an Answered, because its caller could not use the answer.
func (t *Tally) Retract() { t.successes[Answered].Add(-1) }

func (s *Sample) add(n int, kind Kind, key, why string) {
	s.Counts[kind] += n
	s.Key, s.Why = key, why
	if key == "" {
		return
	}
	if s.ByKey == nil {
		s.ByKey = map[string]Counts{}
	}
	if counts, has := s.ByKey[key]; has || len(s.ByKey) < maxKeys {
		counts[kind] += n
		s.ByKey[key] = counts
	}
}

// Close ends the present sample, and judges anew. It returns Report.All, and whether its code has changed.
func (t *Tally) Close(now time.Time) (_ Verdict, hasChanged bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for kind := range t.successes {
		n := max(0, int(t.successes[kind].Swap(0))) // Retract may concern the sample before
		t.all.present.Counts[kind], t.callers.present.Counts[kind] = n, n
	}
	t.noteCrashes(t.all.present, now)
	r, was := &t.report, t.report.All.Code
	r.All, r.Callers = t.all.judge(r.All, now), t.callers.judge(r.Callers, now)
	r.Crashes, r.Waiting = len(t.crashes), int(t.waiting.Load())
	return r.All, r.All.Code != was
}

func (t *Tally) noteCrashes(s Sample, now time.Time) {
	maps.DeleteFunc(t.crashes, func(_ crash, at time.Time) bool { return now.Sub(at) >= longWindow })
	if !t.hasCrashed {
		return
	}
	t.hasCrashed = false
	if t.crashes == nil {
		t.crashes = map[crash]time.Time{}
	}
	if s.ByKey == nil {
		t.crashes[crash{second: now.Unix()}] = now
	}
	for key, counts := range s.ByKey {
		if counts[Crashed] > 0 {
			t.crashes[crash{key: key}] = now
		}
	}
}

// Report returns that of the latest Close.
func (t *Tally) Report() Report {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.report
}

// A series has the samples that a verdict may still need.
type series struct {
	present Sample
	closed  []Sample
}

func (s *series) judge(was Verdict, now time.Time) Verdict {
	if s.present.Counts.Total() > 0 {
		s.present.At = now
		s.closed, s.present = windowOf(append(s.closed, s.present), now), Sample{}
	}
	v := Judge(s.closed, now)
	v.Since = was.Since
	if v.Code != was.Code {
		v.Since = now
	}
	return v
}

// Log says that the calls of a group have come to this verdict.
func (v Verdict) Log(to *slog.Logger, group string) {
	if v.Code == Well {
		to.Info("the calls of a group no longer fail", slog.String("group", group))
		return
	}
	to.Error("the calls of a group fail", slog.String("group", group), slog.String("reason", v.String()))
}

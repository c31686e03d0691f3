package remoting

import (
	"strings"
	"sync"
	"time"
)

// strangerFor is how long a process is refused before that is a warning. A newcomer may dial before its admission has arrived here.
const strangerFor = refusedPause + time.Second

// noSuchMember begins the reason for the refusal of an unknown name.
const noSuchMember = "the specification has no member "

// logRefusal returns the function that logs a refusal. An unknown name is no warning where another one tells if that lasts: that of
// a stranger which persists, or that of a process which waits for admission.
func (r *Remoting) logRefusal(why string, toldElsewhere bool) func(msg string, attrs ...any) {
	if toldElsewhere && strings.HasPrefix(why, noSuchMember) {
		return r.log.Info
	}
	return r.log.Warn
}

// strangers say since when processes have been refused.
type strangers struct {
	mu    sync.Mutex
	spans map[string]refusals
}

type refusals struct{ first, last time.Time }

// persists notes a refusal of a name, and reports whether it has been refused for strangerFor.
func (s *strangers) persists(name string, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	span, known := s.spans[name]
	if !known && (s.spans == nil || len(s.spans) >= limitKeys) {
		s.spans = map[string]refusals{}
	}
	if now.Sub(span.last) > limitPeriod {
		span.first = now
	}
	span.last = now
	s.spans[name] = span
	return now.Sub(span.first) >= strangerFor
}

package replicated

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"time"
)

// A version seems broken after so many panics, each within panicShown of the one before, and until that time has passed without one.
const (
	panicsToShow = 3
	panicShown   = 30 * time.Second
)

// panics finds a version that keeps panicking. Callers cannot always tell, since casts and timers have none.
type panics struct{ series atomic.Pointer[panicSeries] }

type panicSeries struct {
	version, count int
	latest         time.Time
	text           string // the text of the first panic, so that the alarm stays the same
}

func (p *panics) running(version int) panicSeries {
	if s := p.series.Load(); s != nil && s.version == version && time.Since(s.latest) < panicShown {
		return *s
	}
	return panicSeries{}
}

func (p *panics) notePanic(version int, index uint64, value any) {
	s := p.running(version)
	p.series.Store(&panicSeries{version, s.count + 1, time.Now(), cmp.Or(s.text, fmt.Sprintf("entry %d: %.200q", index, fmt.Sprint(value)))})
}

func (p *panics) trouble(version int) error {
	if s := p.running(version); s.count >= panicsToShow {
		return fmt.Errorf("version %d of its function keeps panicking, as at %s", version, s.text)
	}
	return nil
}

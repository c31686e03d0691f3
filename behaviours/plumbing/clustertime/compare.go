package clustertime

import (
	"cmp"
	"context"
	"sync"
	"time"
)

const (
	lookEvery    = time.Second      // at the member's own wall clock
	doubtEvery   = 10 * time.Second // the longest pause between two polls while no peer confirms that clock
	confirmEvery = 10 * time.Minute // the pause while one does
	mostAsked    = 4
)

// A Reading is what a member answers when it is asked for the time. The zero value says nothing.
type Reading struct {
	Wall         time.Time `json:"wall"`
	Cluster      time.Time `json:"cluster"`
	WasConfirmed bool      `json:"confirmed,omitempty"`
}

// Read returns this member's answer.
func (c *Clock) Read() Reading {
	now := time.Now()
	return Reading{c.wallAt(now).UTC(), c.At(now).UTC(), c.wasConfirmed.Load()}
}

// A Peer is another member that can be asked for the time.
type Peer struct {
	Leads bool
	Ask   func(context.Context) (Reading, error)
}

// Run keeps the clock set until ctx ends. The function peers returns the other members, those that are likeliest to answer first.
func (c *Clock) Run(ctx context.Context, peers func() []Peer) {
	setCompared := sync.OnceFunc(func() { close(c.compared) })
	defer setCompared()
	var loneSince time.Time
	for pause, isAwaited := time.Duration(0), false; ctx.Err() == nil; {
		asked := peers()
		heard := c.poll(ctx, asked)
		step, on := heard.judge()
		now := time.Now()
		loneSince = cmp.Or(loneSince, now)
		if on != ownClock {
			loneSince = time.Time{}
		} else if now.Sub(loneSince) < loneFor {
			step = 0
		}
		c.anchor.Store(&anchor{now, c.steadyAt(now).Add(step)})
		if on == twoClocks || heard.isGuideConfirmed {
			c.wasConfirmed.Store(true)
		}
		if c.wasConfirmed.Load() || isAwaited {
			setCompared()
		}
		pause = min(max(2*pause, lookEvery), doubtEvery)
		if on == twoClocks && agree(heard.walls[0], step) {
			pause = confirmEvery
		}
		isAwaited = c.rest(ctx, pause, func() bool {
			hasJumped := !agree(c.wallAhead(), heard.walls[0]-step)
			return hasJumped || (on != twoClocks && len(peers()) > len(asked))
		})
	}
}

// rest returns after a pause, or when there is news. It returns true at once if Await waits.
func (c *Clock) rest(ctx context.Context, pause time.Duration, hasNews func() bool) (isAwaited bool) {
	wanted := c.wanted
	select {
	case <-c.compared:
		wanted = nil
	default:
	}
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for ; pause > 0 && !hasNews(); pause -= lookEvery {
		select {
		case <-tick.C:
		case <-wanted:
			return true
		case <-ctx.Done():
			return false
		}
	}
	return false
}

func (c *Clock) wallAhead() time.Duration {
	now := time.Now()
	return c.wallAt(now).Sub(c.steadyAt(now))
}

// poll asks the first peer. If that and the own wall clock both support the present time, it asks no other.
func (c *Clock) poll(ctx context.Context, peers []Peer) poll {
	heard := poll{walls: []time.Duration{c.wallAhead()}, isCutOff: len(peers) > 0}
	var mu sync.Mutex
	ask := func(p Peer) {
		ctx, cancel := context.WithTimeout(ctx, Tolerance)
		defer cancel()
		began := time.Now()
		r, err := p.Ask(ctx)
		took := time.Since(began)
		if err != nil || took > Tolerance {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		heard.isCutOff = false
		if r.Wall.IsZero() {
			return
		}
		middle := c.steadyAt(began.Add(took / 2))
		heard.walls = append(heard.walls, r.Wall.Sub(middle))
		isGuide := r.WasConfirmed
		if r.WasConfirmed == c.wasConfirmed.Load() {
			isGuide = p.Leads
		}
		if isGuide && !heard.isGuideConfirmed {
			heard.guide, heard.hasGuide, heard.isGuideConfirmed = r.Cluster.Sub(middle), true, r.WasConfirmed
		}
	}
	if len(peers) == 0 {
		return heard
	}
	ask(peers[0])
	if step, on := heard.judge(); on == twoClocks && agree(step, 0) {
		return heard
	}
	var asked sync.WaitGroup
	for _, p := range peers[1:min(len(peers), mostAsked)] {
		asked.Go(func() { ask(p) })
	}
	asked.Wait()
	return heard
}

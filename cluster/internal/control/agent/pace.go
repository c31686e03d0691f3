package agent

import (
	"runtime"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

const (
	waveSize     = 32                     // messages that controllers get at once
	waveSpan     = 10 * time.Millisecond  // messages that are further apart do not count as one wave
	wavePatience = 100 * time.Millisecond // for the controllers of a wave
)

// A pacer sends the agent's messages to controllers, in order, in waves. Each message starts goroutines, and Go has no priorities: behind
// thousands of them the group would miss its heartbeats, and the member would lose its lease. So after a full wave the pacer waits until
// its controllers have handled it, and until other goroutines have had their turn.
type pacer struct {
	wave       []*actor.PID // the receivers of the present wave
	began      time.Time    // when that wave began
	unanswered int          // controllers of a full wave
	waiting    []letter     // for later waves
}

type letter struct {
	to  *actor.PID
	msg any
}

type (
	// waveProbe is a request that no controller knows. Any answer shows that earlier messages were handled, or never will be.
	waveProbe struct{}
	// waveAnswer is such an answer; nextWave comes when the last one has, and other goroutines have run.
	waveAnswer struct{}
	nextWave   struct{}
)

// full says whether messages have to wait.
func (p *pacer) full() bool { return len(p.wave) == waveSize }

func (p *pacer) send(ctx actor.Context, to *actor.PID, msg any) {
	if p.full() {
		p.waiting = append(p.waiting, letter{to, msg})
		return
	}
	if now := time.Now(); now.Sub(p.began) > waveSpan {
		p.wave, p.began = p.wave[:0], now
	}
	p.deliver(ctx, letter{to, msg})
}

func (p *pacer) deliver(ctx actor.Context, l letter) {
	ctx.Send(l.to, l.msg)
	p.wave = append(p.wave, l.to)
	if !p.full() {
		return
	}
	p.unanswered = len(p.wave)
	for _, controller := range p.wave {
		process.Ask(ctx, controller, waveProbe{}, wavePatience, func(any, error) any { return waveAnswer{} })
	}
}

// answered takes one answer of a full wave. After the last one it asks for the next wave, at the earliest after a pause.
func (p *pacer) answered(ctx actor.Context, pause func() time.Duration) {
	if p.unanswered--; p.unanswered > 0 {
		return
	}
	if wait := pause(); wait > 0 {
		process.After(ctx, wait, nextWave{})
		return
	}
	sendLater(ctx.ActorSystem(), ctx.Self(), nextWave{})
}

// pauseForRenewal is how long the next wave waits so that the processor is free for a renewal that is late. A lease that is renewed in time
// has at least seven tenths of its length left. A lease that has ended delays nothing, since instances have to hear of that.
func pauseForRenewal(left, length time.Duration) time.Duration {
	if late := left > 0 && left < length*6/10; late {
		return min(left, length/10)
	}
	return 0
}

func (h *shell) wavePause() time.Duration {
	s := h.Records.Specification()
	if s == nil {
		return 0
	}
	term, until := h.Lease.Current()
	if !h.Lease.Holds(term) {
		return 0
	}
	return pauseForRenewal(time.Until(until), s.Spec.Timing.Lease.Std())
}

// next begins another wave with what waits for controllers that live.
func (p *pacer) next(ctx actor.Context, lives func(*actor.PID) bool) {
	p.wave, p.began = p.wave[:0], time.Now()
	for len(p.waiting) > 0 && !p.full() {
		l := p.waiting[0]
		p.waiting[0], p.waiting = letter{}, p.waiting[1:]
		if lives(l.to) {
			p.deliver(ctx, l)
		}
	}
	if len(p.waiting) == 0 {
		p.waiting = nil
	}
}

// sendLater sends a message from the end of the scheduler's queue.
func sendLater(system *actor.ActorSystem, to *actor.PID, msg any) {
	go func() {
		runtime.Gosched()
		system.Root.Send(to, msg)
	}()
}

package osproc

import (
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

var errNoLease = errors.New("osproc: the lease has ended: nothing was started")

// firstDeadline is the line that lets the command start: no deadline for a standby, the end of the lease for an active.
func firstDeadline(a procguard.Around, ctx *app.Context) (string, error) {
	if ctx.Role() == app.Standby || a.Roles {
		return procguard.LineUntil + " 0", nil
	}
	line, ok := deadline(a, ctx.NoticeSuspend, ctx.ActiveUntil, 0)
	if !ok {
		return "", errNoLease
	}
	return line, nil
}

// deadline asks for the end of the lease after it has read the clock, so that a pause or a suspend in between shortens it.
// A suspend from before ends the lease. If the guard has something to do in the end, it gets a quarter of what is left for that,
// and at least the reserve.
func deadline(a procguard.Around, noticeSuspend func(), until func() time.Time, reserve time.Duration) (string, bool) {
	now := procguard.SinceBoot()
	noticeSuspend()
	end := until()
	if end.IsZero() {
		return "", false
	}
	whole := time.Until(end)
	left := whole
	if !a.None() {
		left -= max(left/4, reserve)
	}
	line := fmt.Sprintf("%s %d", procguard.LineUntil, now+left.Nanoseconds())
	if a.Roles {
		if len(a.Lost)+len(a.Stop) > 0 { // which follows the kill
			whole -= (whole - left) / 2
		}
		line += fmt.Sprint(" ", now+whole.Nanoseconds())
	}
	return line, left > 0
}

// startRenewing has the lease of ctx guard the command, in place of any other.
func (c *child) startRenewing(ctx *app.Context) {
	quit, done := make(chan struct{}), make(chan struct{})
	if stop := c.renewal.Swap(new(func() { close(quit); <-done })); stop != nil {
		(*stop)()
	}
	go func() {
		defer close(done)
		c.renew(ctx, quit)
	}()
}

func (c *child) stopRenewing() {
	if stop := c.renewal.Swap(nil); stop != nil {
		(*stop)()
	}
}

// renew passes the end of the lease on, each quarter of what is left. After the role was left it goes on for as long as
// the stop may take, but never beyond the lease.
func (c *child) renew(ctx *app.Context, quit <-chan struct{}) {
	left := ctx.Done()
	var giveUp <-chan time.Time
	var known time.Time
	for {
		until := ctx.HeldUntil()
		if until.After(known) && !c.around.None() {
			known = until
			c.reserve.Store(int64(time.Until(until) / procguard.ReserveShare))
		}
		reserve := time.Duration(c.reserve.Load())
		held := func() time.Time { until = ctx.HeldUntil(); return until }
		if line, ok := deadline(c.around, ctx.NoticeSuspend, held, reserve); !ok || c.tell(line) != nil {
			return // the guard ends it at the deadline it has
		}
		select {
		case <-time.After(max((time.Until(until)-reserve)/4, time.Millisecond)):
		case <-left:
			left, giveUp = nil, time.After(c.stopTimeout+killGrace+time.Duration(c.around.Within)+ctx.Order().Later)
		case <-giveUp:
			return
		case <-quit:
			return
		case <-c.ended:
			return
		}
	}
}

package storeconn

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

const (
	watermarkEvery  = 5 * time.Second
	watermarkAtStop = 500 * time.Millisecond // how long a unit's stop waits for the watermark

	// watermarkUnit and the name of a group make the unit whose epoch is the watermark. No real unit has such a name.
	watermarkUnit = "/written/"
)

// A watermark finds a store that was restored while no member was running. Invariants:
//
//  1. After commits, a member opens the store under an epoch that is the time, and then gives the dictionary that epoch.
//  2. So the store refuses the epoch before the dictionary's, unless it has gone back.
//  3. A member tries that epoch before it first raises the watermark, and raises none while a loss is not in the dictionary.
type watermark struct {
	isDue     atomic.Bool // this member has committed since it last raised the watermark
	isBusy    atomic.Bool // guards isChecked
	isChecked bool
}

// RaiseWatermark covers the last commits of a unit that stops.
func (c *Conn) RaiseWatermark(ctx context.Context) {
	if c.monitor.watermark.isDue.Load() && c.holdsLease() {
		c.tendWatermark(ctx, watermarkAtStop, 0)
	}
}

// tendWatermark checks the watermark once, and raises one that is due and has some age. The next call repeats what fails.
func (c *Conn) tendWatermark(ctx context.Context, within, age time.Duration) {
	w := &c.monitor.watermark
	if c.UsesDictionary() || !c.isOpen() || !w.isBusy.CompareAndSwap(false, true) {
		return
	}
	defer w.isBusy.Store(false)
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	record, _ := c.Dict.Find(c.keys.Written())
	known, _ := strconv.ParseUint(string(record.Value), 10, 63) // no record, no watermark
	if declared, _ := c.Dict.Find(c.keys.Store()); record.Rev < declared.Rev {
		known = 0 // the watermark is that of a former place
	}
	w.isChecked = w.isChecked || known == 0 || c.checkWatermark(ctx, known)
	var hasLost bool
	c.monitor.seen.locked(func() { hasLost = !c.monitor.seen.loss.Since.IsZero() })
	mayRaise := w.isChecked && !hasLost && c.Clock.Cluster.Until(timing.FromMicros(known)).Abs() >= age
	if !mayRaise || !w.isDue.Swap(false) {
		return
	}
	next := max(known+1, timing.Micros(c.Clock.Date()))
	err := c.openWatermark(ctx, next)
	if errors.Is(err, storage.ErrWentBack) { // a member that was running finds that loss by itself
		err = c.openWatermark(ctx, next)
	}
	if err == nil {
		_, err = c.Dict.Txn(ctx, gdict.If(gdict.UsingReserve()), gdict.Then(gdict.Store(c.keys.Written(), strconv.AppendUint(nil, next, 10))))
	}
	if err != nil {
		w.isDue.Store(true)
	}
}

// checkWatermark reports whether the store has answered.
func (c *Conn) checkWatermark(ctx context.Context, known uint64) bool {
	err := c.openWatermark(ctx, known-1)
	if err != nil { // ErrWentBack is returned only once
		return errors.Is(err, storage.ErrConflict)
	}
	c.monitor.seen.wentBack(fmt.Errorf("%w: it is older than its write of %s", storage.ErrWentBack, timing.FromMicros(known).UTC().Format(time.RFC3339)))
	return true
}

func (c *Conn) openWatermark(ctx context.Context, epoch uint64) error {
	place, err := c.openStore(ctx, storage.Owner{Group: c.Owner.Group, Unit: watermarkUnit + c.Owner.Group, Epoch: epoch})
	if err == nil && place != c.Status().Place {
		return fmt.Errorf("%w: %s has answered", storage.ErrUnavailable, place)
	}
	return err
}

// Package fencetest is the suite that every implementation of fence.Epochs passes.
package fencetest

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app/fence"
)

// Test runs the suite. Epochs must not know the units of another call of open in the same test: names are used again.
func Test(t *testing.T, open func(testing.TB) fence.Epochs) {
	t.Run("the highest epoch decides", func(t *testing.T) { highest(t, open(t)) })
	t.Run("two actives at once", func(t *testing.T) { atOnce(t, open(t)) })
	t.Run("what is no epoch", func(t *testing.T) { nonsense(t, open(t)) })
}

// highest compares answers with those of a map.
func highest(t *testing.T, epochs fence.Epochs) {
	run := 0
	rapid.Check(t, func(r *rapid.T) {
		run++
		units := []string{fmt.Sprintf("billing/%d", run), fmt.Sprintf("Billing/%d", run), fmt.Sprintf("billing_%d é", run)}
		newest := map[string]uint64{}
		for range rapid.IntRange(1, 12).Draw(r, "acts") {
			unit := rapid.SampledFrom(units).Draw(r, "unit")
			epoch := rapid.OneOf(rapid.Uint64Range(1, 4), rapid.Uint64Range(1<<63-3, 1<<63-1)).Draw(r, "epoch")
			err := epochs.Admit(t.Context(), unit, epoch)
			if epoch >= newest[unit] {
				newest[unit] = epoch
				if err != nil {
					r.Fatalf("%s: epoch %d: %v", unit, epoch, err)
				}
				continue
			}
			var stale *fence.StaleError
			if !errors.As(err, &stale) || *stale != (fence.StaleError{Unit: unit, Epoch: epoch, Newest: newest[unit]}) || !errors.Is(err, fence.ErrStale) {
				r.Fatalf("%s: epoch %d after %d: %v", unit, epoch, newest[unit], err)
			}
		}
	})
}

// atOnce has a former active and its successor act at the same time.
func atOnce(t *testing.T, epochs fence.Epochs) {
	for round := range 20 {
		unit := fmt.Sprintf("race/%d", round)
		var succeeded atomic.Bool // an act of the successor was admitted
		former := make(chan error)
		go func() {
			for {
				late := succeeded.Load()
				err := epochs.Admit(t.Context(), unit, 1)
				if late && err == nil {
					err = errors.New("epoch 1 was admitted after epoch 2")
				}
				if err != nil {
					former <- err
					return
				}
			}
		}()
		if err := epochs.Admit(t.Context(), unit, 2); err != nil {
			t.Fatal(err)
		}
		succeeded.Store(true)
		if err := <-former; !errors.Is(err, fence.ErrStale) {
			t.Fatal(err)
		}
	}
}

func nonsense(t *testing.T, epochs fence.Epochs) {
	for _, c := range []struct {
		unit  string
		epoch uint64
	}{{"", 1}, {" billing", 1}, {"bill\ning", 1}, {"bill\xffing", 1}, {"billing", 0}, {"billing", 1 << 63}} {
		if err := epochs.Admit(t.Context(), c.unit, c.epoch); err == nil || errors.Is(err, fence.ErrStale) {
			t.Errorf("%q, epoch %d: %v", c.unit, c.epoch, err)
		}
	}
}

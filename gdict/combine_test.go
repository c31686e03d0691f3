package gdict_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// occupy keeps the combiner of a dictionary busy for a second, so that further transactions wait together.
func occupy(t *testing.T, d *gdict.Dict, writes *sync.WaitGroup) {
	occupyFor(t, d, writes, time.Second)
}

func occupyFor(t *testing.T, d *gdict.Dict, writes *sync.WaitGroup, span time.Duration) {
	slow := d.Guarded(func() (string, uint64, error) {
		time.Sleep(span)
		return "none", 0, nil
	})
	for i := range 2 {
		writes.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			if _, err := slow.Combine(ctx, nil, []gdict.Op{gdict.Store(fmt.Sprint("slow", i), nil)}); err != nil {
				t.Error(err)
			}
		})
	}
	synctest.Wait()
}

func TestCombinedTransactionsShareARevision(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := gdicttest.Start(t).Dict()
		var writes sync.WaitGroup
		occupy(t, d, &writes)
		revs := make([]uint64, 300)
		for i := range revs {
			writes.Go(func() {
				done, err := d.Combine(t.Context(), nil, []gdict.Op{gdict.StoreIfMissing(fmt.Sprint(i), nil)})
				if e, _ := d.Find(fmt.Sprint(i)); err != nil || !done.Succeeded || e.Rev != done.Rev {
					t.Errorf("%d: %+v, %v; stored at %d", i, done, err, e.Rev)
				}
				revs[i] = done.Rev
			})
		}
		writes.Wait()
		distinct := map[uint64]bool{}
		for _, rev := range revs {
			distinct[rev] = true
		}
		if len(distinct) > 10 {
			t.Errorf("300 writes have taken %d transactions", len(distinct))
		}
	})
}

func TestEachCombinedTransactionHasItsOwnOutcome(t *testing.T) {
	errDeposed := errors.New("deposed")
	put := func(ctx context.Context, d *gdict.Dict, key string, conds ...gdict.Cond) (gdict.TxnResult, error) {
		return d.Combine(ctx, conds, []gdict.Op{gdict.Store(key, nil)})
	}
	for name, refused := range map[string]func(*testing.T, *gdict.Dict) bool{
		"a false condition": func(t *testing.T, d *gdict.Dict) bool {
			done, err := put(t.Context(), d, "bad", gdict.Exists("none"))
			return err == nil && !done.Succeeded
		},
		"a conflict": func(t *testing.T, d *gdict.Dict) bool {
			_, err := d.Combine(t.Context(), nil, []gdict.Op{gdict.CompareAndStore("bad", 7, nil)})
			return errors.Is(err, gdict.ErrConflict)
		},
		"a guard that refuses": func(t *testing.T, d *gdict.Dict) bool {
			_, err := put(t.Context(), d.Guarded(func() (string, uint64, error) { return "", 0, errDeposed }), "bad")
			return errors.Is(err, errDeposed)
		},
		"a guard that is out of date": func(t *testing.T, d *gdict.Dict) bool {
			var knows error
			_, err := put(t.Context(), d.Guarded(func() (string, uint64, error) {
				defer func() { knows = errDeposed }()
				return "none", 7, knows
			}), "bad")
			return errors.Is(err, errDeposed)
		},
		"a protected key": func(t *testing.T, d *gdict.Dict) bool {
			_, err := put(t.Context(), d.Protected("bad"), "bad")
			return err != nil
		},
		"a caller that gives up": func(t *testing.T, d *gdict.Dict) bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
			defer cancel()
			_, err := put(ctx, d, "bad")
			return errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, genleader.ErrUncertain)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := gdicttest.Start(t).Dict()
			var writes sync.WaitGroup
			occupy(t, d, &writes)
			writes.Go(func() {
				if done, err := put(t.Context(), d, "good"); err != nil || !done.Succeeded {
					t.Errorf("beside %s: %+v, %v", name, done, err)
				}
			})
			synctest.Wait()
			ok := refused(t, d)
			writes.Wait()
			if view := d.View(); !ok || view.IsKey("bad") || !view.IsKey("good") {
				t.Errorf("%s: refused: %v; the keys are %v", name, ok, view.FetchKeys(""))
			}
		})
	}
}

func TestOneOfTwoCombinedClaimsOfAKeyWins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := gdicttest.Start(t).Dict()
		var writes sync.WaitGroup
		occupy(t, d, &writes)
		var won [2]bool
		for i := range won {
			writes.Go(func() {
				done, _ := d.Combine(t.Context(), []gdict.Cond{gdict.Missing("k")}, []gdict.Op{gdict.Store("k", nil)})
				won[i] = done.Succeeded
			})
		}
		if writes.Wait(); won[0] == won[1] {
			t.Errorf("won: %v", won)
		}
	})
}

func TestACombinedTransactionWithoutADeadlineHasTheDefaultTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := gdicttest.Start(t).Dict()
		var writes sync.WaitGroup
		occupyFor(t, d, &writes, time.Minute)
		began := time.Now()
		_, err := d.Combine(t.Context(), nil, []gdict.Op{gdict.Store("k", nil)})
		took := time.Since(began)
		writes.Wait()
		notDone := errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, genleader.ErrUncertain)
		if !notDone || took != gdict.DefaultTimeout || d.View().IsKey("k") {
			t.Errorf("after %v: %v; the keys are %v", took, err, d.View().FetchKeys(""))
		}
	})
}

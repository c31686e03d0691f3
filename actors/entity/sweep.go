package entity

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// sweep erases old replies, and the claims and holds of units that have ended. Every member with a unit of the group does so, first when
// it gets one, so no order of restarts keeps a reply for ever.
func (st *station) sweep(ctx context.Context, connected <-chan struct{}) {
	select {
	case <-connected:
	case <-ctx.Done():
		return
	}
	var mark revisionMark
	expiry := replyExpiry{servedSince: time.Now(), downAt: map[int]time.Time{}}
	for pause := time.Duration(0); sleep(ctx, pause); {
		pause = scanEvery
		u := st.connected()
		if u == nil {
			expiry.servedSince = time.Now()
			continue
		}
		ctx, cancel := context.WithTimeout(u.role, max(u.Remember, process.DefaultTimeout))
		var err error
		pause, err = expiry.step(ctx, u)
		if err := errors.Join(err, u.eraseOld(ctx, &mark)); err != nil && u.role.Err() == nil {
			u.role.Logger().Warn("old records of entities are kept until the next sweep", slog.Any("err", err))
		}
		cancel()
	}
}

// A revisionMark dates the replies that have no time of their own.
type revisionMark struct {
	rev uint64
	at  time.Time
}

// eraseOld erases the records of units that have ended, and the replies of release 0.3.
func (u *unit) eraseOld(ctx context.Context, mark *revisionMark) error {
	copies, _ := u.copies.Count()
	errs := []error{
		erase(ctx, u.dict, u.obsolete(copies)),
		erase(ctx, u.dict, u.obsoleteHolds()),
	}
	if mark.at.IsZero() || time.Since(mark.at) >= u.Remember {
		errs = append(errs, erase(ctx, u.dict, undatedReplies(u.dict.View(), u.keys, mark.rev)))
		*mark = revisionMark{u.dict.View().Rev(), time.Now()}
	}
	return errors.Join(errs...)
}

// undatedReplies yields the replies of release 0.3 up to a revision.
func undatedReplies(view gdict.View, keys prefix, rev uint64) iter.Seq[[]gdict.Entry] {
	return func(yield func([]gdict.Entry) bool) {
		for e := range view.Scan(gdict.Range{Prefix: keys.requests()}) {
			if e.Rev <= rev && wire.StoredAt(e.Value) == 0 && !yield([]gdict.Entry{e}) {
				return
			}
		}
	}
}

// erase removes records that have not changed since they were read. Those that are yielded together go together.
func erase(ctx context.Context, dict *gdict.Dict, records iter.Seq[[]gdict.Entry]) error {
	var (
		conds []gdict.Cond
		ops   []gdict.Op
	)
	flush := func() (err error) {
		if len(ops) > 0 {
			_, err = dict.Txn(ctx, gdict.If(conds...), gdict.Then(ops...))
		}
		conds, ops = nil, nil
		return err
	}
	for together := range records {
		if 2*(len(ops)+len(together)) > gdict.DefaultMaxOps {
			if err := flush(); err != nil {
				return err
			}
		}
		for _, e := range together {
			conds, ops = append(conds, gdict.RevIs(e.Key, e.Rev)), append(ops, gdict.Erase(e.Key))
		}
	}
	return flush()
}

// forgetReplies erases the replies of a group that were stored before a time. A reply of release 0.3 has no time, and goes with the first
// later reply that has one.
func forgetReplies(ctx context.Context, dict *gdict.Dict, keys prefix, before time.Time) error {
	var (
		view    = dict.View()
		all     = gdict.Range{Prefix: keys.requests()}
		latest  uint64 // the highest revision of an expired reply
		undated bool
	)
	err := erase(ctx, dict, func(yield func([]gdict.Entry) bool) {
		for e := range view.Scan(all) {
			at := wire.StoredAt(e.Value)
			undated = undated || at == 0
			if at == 0 || at >= before.UnixMicro() {
				continue
			}
			latest = max(latest, e.Rev)
			if !yield([]gdict.Entry{e}) {
				return
			}
		}
	})
	if err != nil || !undated {
		return err
	}
	return erase(ctx, dict, undatedReplies(view, keys, latest))
}

package entity

import (
	"context"
	"iter"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/gdict"
)

// sweep erases old replies and the claims of units that have ended. The first unit does it for the whole group. A reply is old if its
// revision was there a whole Remember ago, so no two clocks are compared.
func (u *unit) sweep() error {
	for {
		old := u.dict.View().Rev()
		if !sleep(u.role, u.Remember) {
			return nil
		}
		copies, _ := u.copies.Count()
		for _, records := range []iter.Seq[[]gdict.Entry]{u.obsolete(copies), undatedReplies(u.dict.View(), u.keys, old)} {
			if err := erase(u.role, u.dict, records); err != nil && u.role.Err() == nil {
				u.role.Logger().Warn("old records of entities are kept until the next sweep", slog.Any("err", err))
			}
		}
	}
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

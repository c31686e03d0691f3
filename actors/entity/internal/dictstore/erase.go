package dictstore

import (
	"context"
	"iter"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// UndatedReplies yields the replies of release 0.3 up to a revision.
func UndatedReplies(view gdict.View, keys Prefix, rev uint64) iter.Seq[[]gdict.Entry] {
	return func(yield func([]gdict.Entry) bool) {
		for e := range view.Scan(gdict.Range{Prefix: keys.Requests()}) {
			if e.Rev <= rev && wire.StoredAt(e.Value) == 0 && !yield([]gdict.Entry{e}) {
				return
			}
		}
	}
}

// EraseUnchanged removes records that have not changed since they were read. Those that are yielded together go together.
func EraseUnchanged(ctx context.Context, dict *gdict.Dict, records iter.Seq[[]gdict.Entry]) error {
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
func forgetReplies(ctx context.Context, dict *gdict.Dict, keys Prefix, before time.Time) error {
	var (
		view    = dict.View()
		all     = gdict.Range{Prefix: keys.Requests()}
		latest  uint64 // the highest revision of an expired reply
		undated bool
	)
	err := EraseUnchanged(ctx, dict, func(yield func([]gdict.Entry) bool) {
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
	return EraseUnchanged(ctx, dict, UndatedReplies(view, keys, latest))
}

// PurgeGroup erases all keys of a group while its record "store" has a revision, and that record last.
func PurgeGroup(ctx context.Context, dict *gdict.Dict, group string, rev uint64) error {
	keys := PrefixOf(group)
	store := &Store{dict: dict, fence: []gdict.Cond{gdict.RevIs(keys.Store(), rev)}}
	if err := store.Purge(ctx, storage.Owner{}, group); err != nil {
		return err
	}
	batch := Batch{store: store}
	for e := range dict.View().Scan(gdict.Range{Prefix: string(keys)}) {
		if e.Key == keys.Store() {
			continue
		}
		if err := batch.add(ctx, opGroup{ops: []gdict.Op{gdict.Erase(e.Key)}}); err != nil {
			return err
		}
	}
	if err := batch.add(ctx, opGroup{ops: []gdict.Op{gdict.Erase(keys.Store())}}); err != nil {
		return err
	}
	return batch.Flush(ctx)
}

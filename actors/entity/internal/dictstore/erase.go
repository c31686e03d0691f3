package dictstore

import (
	"context"
	"iter"

	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// EraseUnchanged removes records that have not changed since they were read. Those that are yielded together go together.
func EraseUnchanged(ctx context.Context, dict *gdict.Dict, records iter.Seq[[]gdict.Entry]) error {
	var batch []gdict.Entry
	for together := range records {
		if 2*(len(batch)+len(together)) > gdict.DefaultMaxOps {
			if _, err := eraseTogether(ctx, dict, batch); err != nil {
				return err
			}
			batch = nil
		}
		batch = append(batch, together...)
	}
	_, err := eraseTogether(ctx, dict, batch)
	return err
}

// eraseTogether erases all entries, or none if one has changed.
func eraseTogether(ctx context.Context, dict *gdict.Dict, entries []gdict.Entry) (isErased bool, err error) {
	if len(entries) == 0 {
		return true, nil
	}
	conds, ops := make([]gdict.Cond, len(entries)), make([]gdict.Op, len(entries))
	for i, e := range entries {
		conds[i], ops[i] = gdict.RevIs(e.Key, e.Rev), gdict.Erase(e.Key)
	}
	done, err := dict.Txn(ctx, gdict.If(conds...), gdict.Then(ops...))
	return done.Succeeded, err
}

// PurgeGroup erases all keys of a group while its record "store" has a revision, and that record last.
func PurgeGroup(ctx context.Context, dict *gdict.Dict, group string, rev uint64) error {
	keys := PrefixOf(group)
	store := &Store{dict: dict, fence: []gdict.Cond{gdict.RevIs(keys.Store(), rev)}}
	if err := store.Purge(ctx, storage.Owner{}, group); err != nil {
		return err
	}
	batch := Batch{store: store}
	for e, err := range store.scan(ctx, gdict.Range{Prefix: string(keys)}, keysOnly) {
		if err != nil {
			return err
		}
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

package entity

import (
	"iter"
	"log/slog"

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
		for _, records := range []iter.Seq[[]gdict.Entry]{u.obsolete(copies), u.repliesUpTo(old)} {
			if err := u.erase(records); err != nil && u.role.Err() == nil {
				u.role.Logger().Warn("old records of entities are kept until the next sweep", slog.Any("err", err))
			}
		}
	}
}

func (u *unit) repliesUpTo(rev uint64) iter.Seq[[]gdict.Entry] {
	return func(yield func([]gdict.Entry) bool) {
		for e := range u.dict.View().Scan(gdict.Range{Prefix: u.keys.requests()}) {
			if e.Rev <= rev && !yield([]gdict.Entry{e}) {
				return
			}
		}
	}
}

// erase removes records that have not changed since they were read. Those that are yielded together go together.
func (u *unit) erase(records iter.Seq[[]gdict.Entry]) error {
	var (
		conds []gdict.Cond
		ops   []gdict.Op
	)
	flush := func() (err error) {
		if len(ops) > 0 {
			_, err = u.dict.Txn(u.role, gdict.If(conds...), gdict.Then(ops...))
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

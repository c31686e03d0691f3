package dictstore

import (
	"cmp"
	"context"
	"iter"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// The reads in this file are local on a member with a replica, and ask the leader on a thin one.

var keysOnly = entitydata.Filter{KeysOnly: true}

// IsRemote reports whether reads cost a request.
func (s *Store) IsRemote() bool { return dicthost.EntityData(s.dict) != nil }

func rangeOfKey(key string) entitydata.Range { return entitydata.Range{From: key, To: key + "\x00"} }

// remoteRange converts a range that has a prefix.
func remoteRange(r gdict.Range, filter entitydata.Filter) entitydata.Range {
	end := []byte(r.Prefix)
	for end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	end[len(end)-1]++
	return entitydata.Range{From: max(r.From, r.Prefix), To: cmp.Or(r.To, string(end)), Limit: r.Limit, Reverse: r.Reverse, Filter: filter}
}

func (s *Store) read(ctx context.Context, ranges ...entitydata.Range) ([]entitydata.Page, error) {
	pages, err := dicthost.EntityData(s.dict).Read(ctx, ranges...)
	if err != nil {
		return nil, Translate(err)
	}
	return pages, nil
}

// viewOf returns a view that has only the entries of some pages.
func viewOf(pages []entitydata.Page) gdict.View {
	var entries []gdict.Entry
	for _, page := range pages {
		for _, e := range page.Entries {
			entries = append(entries, gdict.Entry(e))
		}
	}
	if len(entries) == 0 {
		return gdict.View{}
	}
	return dicthost.ViewOf(pages[0].Rev, entries...)
}

// viewWith returns a view in which some keys can be looked up.
func (s *Store) viewWith(ctx context.Context, keys ...string) (gdict.View, error) {
	if !s.IsRemote() {
		return s.dict.View(), nil
	}
	ranges := make([]entitydata.Range, len(keys))
	for i, key := range keys {
		ranges[i] = rangeOfKey(key)
	}
	pages, err := s.read(ctx, ranges...)
	return viewOf(pages), err
}

// viewOfRecord returns a view that has a state and a machine of the same write, also if they come in two answers.
func (s *Store) viewOfRecord(ctx context.Context, stateKey, machineKey string) (gdict.View, error) {
	for s.IsRemote() {
		pages, err := s.read(ctx, rangeOfKey(machineKey), rangeOfKey(stateKey))
		if err != nil {
			return gdict.View{}, err
		}
		if state := pages[1].Entries; len(state) == 0 || state[0].Rev <= pages[0].Rev {
			return viewOf(pages), nil
		}
	}
	return s.dict.View(), nil
}

// scan goes through a whole ascending range, whose Limit is only the size of a page. An error ends it. The filter may be ignored.
func (s *Store) scan(ctx context.Context, r gdict.Range, filter entitydata.Filter) iter.Seq2[gdict.Entry, error] {
	if !s.IsRemote() {
		r.Limit = 0
		return s.dict.View().ScanContext(ctx, r)
	}
	return func(yield func(gdict.Entry, error) bool) {
		for rest := remoteRange(r, filter); rest.From != ""; {
			pages, err := s.read(ctx, rest)
			if err != nil {
				yield(gdict.Entry{}, err)
				return
			}
			for _, e := range pages[0].Entries {
				if !yield(gdict.Entry(e), nil) {
					return
				}
			}
			rest.From = pages[0].Next
		}
	}
}

// snapshot returns a view with the first entries of some ranges, up to their limits. If a range takes several pages, it leaves out what was
// written after the first: or it could have a sender's later message without the earlier one.
func (s *Store) snapshot(ctx context.Context, ranges ...gdict.Range) (gdict.View, error) {
	remote := make([]entitydata.Range, len(ranges))
	for i, r := range ranges {
		remote[i] = remoteRange(r, entitydata.Filter{})
	}
	pages, err := s.read(ctx, remote...)
	for i := range pages {
		for first, rest := &pages[i], remote[i]; first.Next != "" && len(first.Entries) < ranges[i].Limit; {
			rest.From, rest.Limit = first.Next, ranges[i].Limit-len(first.Entries)
			more, err := s.read(ctx, rest)
			if err != nil {
				return gdict.View{}, err
			}
			for _, e := range more[0].Entries {
				if e.Rev <= first.Rev {
					first.Entries = append(first.Entries, e)
				}
			}
			first.Next = more[0].Next
		}
	}
	return viewOf(pages), err
}

// HasAny reports whether any key begins with a text.
func (s *Store) HasAny(ctx context.Context, start string) (bool, error) {
	for _, err := range s.scan(ctx, gdict.Range{Prefix: start, Limit: 1}, keysOnly) {
		return err == nil, err
	}
	return false, nil
}

// HasData reports whether a group has state, and whether it has messages.
func (s *Store) HasData(ctx context.Context, keys Prefix) (hasState, hasMessages bool, err error) {
	hasState, err = s.HasAny(ctx, keys.State(""))
	if err == nil {
		hasMessages, err = s.HasAny(ctx, keys.Index())
	}
	return hasState, hasMessages, err
}

package gdict

import (
	"iter"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/gdict/internal/wire"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// answerQuery is a replica's part of a thin member's read. It answers the queries of a batch from one state, until they have cost pageBytes.
func (d *Dict) answerQuery(req []byte) []byte {
	q := &wire.Query{}
	if err := proto.Unmarshal(req[1:], q); err != nil {
		return encodeReply(result{err: &RefusedError{Problem: "a query that is not readable"}, unlogged: true})
	}
	s := d.now.Load()
	first, spent := s.answer(d.layout, q)
	first.Rev, first.TakesBatches = s.rev, true
	for _, next := range q.GetMore() {
		if spent > pageBytes {
			break
		}
		page, cost := s.answer(d.layout, next)
		first.More = append(first.More, page)
		spent += cost
	}
	return marshal(first)
}

// answer returns the first page of one query, and what reading it has cost.
func (s *state) answer(layout entitydata.Layout, q *wire.Query) (page *wire.Page, spent uint64) {
	filter := entitydata.Filter{
		KeysOnly: q.GetKeysOnly(), StoredFrom: q.GetStoredFrom(), StoredBefore: q.GetStoredBefore(), SampleBytes: q.GetSampleBytes(),
		Copies: q.GetCopies(), Numbers: q.GetNumbers(), OnePerWake: q.GetOnePerWake() && !q.GetReverse(),
	}
	page = &wire.Page{}
	for e := range s.skipping(Range{From: string(q.GetFrom()), To: string(q.GetTo()), Reverse: q.GetReverse()}, layout.Skipper(&filter)) {
		if spent > pageBytes {
			page.Next = []byte(e.Key)
			break
		}
		value, isSelected := layout.Select(&filter, e.Key, e.Value)
		if !isSelected {
			spent += pastCost
			continue
		}
		e.Value = value
		spent += cost(len(e.Key), len(e.Value))
		page.Entries = append(page.Entries, s.entryOut(e))
		if uint64(len(page.GetEntries())) == q.GetLimit() {
			break
		}
	}
	return page, spent
}

// skipping goes through a range. Where skip returns a key, it goes on there instead, without reading the entries in between.
func (s *state) skipping(r Range, skip func(key string) string) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for {
			var resume string
			for e := range (View{s}).within(r) {
				resume = skip(e.Key)
				if resume != "" || !yield(e) {
					break
				}
			}
			if resume == "" {
				return
			}
			r.From = resume
		}
	}
}

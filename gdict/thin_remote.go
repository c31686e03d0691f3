package gdict

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/gendac/gendac/gdict/internal/coverage"
	"github.com/gendac/gendac/gdict/internal/wire"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

const batchRanges = 1024 // ranges of one request

// entityLayout tells a member's dictionary where package entity keeps its data.
func entityLayout(l entitydata.Layout) Option { return func(s *settings) { s.layout = l } }

// entityData is how package entity reads on a thin member. It is nil on any other member.
func (d *Dict) entityData() entitydata.Remote {
	if d.thin == nil {
		return nil
	}
	return &d.thin.remote
}

// A remote gathers the reads of a thin member into batches. A read joins no request that has left, so its answer is as of a later moment.
type remote struct {
	editTimes
	dict *Dict

	mu      sync.Mutex
	sending int
	waiting []*remoteRead
}

// A remoteRead belongs to the senders until done is closed.
type remoteRead struct {
	ctx    context.Context
	ranges []entitydata.Range
	pages  []entitydata.Page // the answers so far
	err    error
	done   chan struct{}
}

// FollowCatalog implements entitydata.Remote.
func (r *remote) FollowCatalog(ctx context.Context) (stop func(), err error) {
	return r.dict.follow(ctx, coverage.Part{Prefix: r.layout.Root(), WithoutData: r.layout})
}

// Read implements entitydata.Remote.
func (r *remote) Read(ctx context.Context, ranges ...entitydata.Range) ([]entitydata.Page, error) {
	if len(ranges) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithDeadline(ctx, r.dict.deadline(context.WithoutCancel(ctx)))
	defer cancel()
	read := &remoteRead{ctx: ctx, ranges: ranges, done: make(chan struct{})}
	r.enter(read)
	select {
	case <-read.done:
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: from %s", ErrNotFollowed, quoted(ranges[0].From))
	}
	return read.pages, read.err
}

func (r *remote) enter(read *remoteRead) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = append(r.waiting, read)
	if r.sending < underWay {
		r.sending++
		go r.send()
	}
}

// send makes requests until no read waits. Reads that an answer had no room for come first in the next request.
func (r *remote) send() {
	for batch := r.take(nil); len(batch) > 0; batch = r.take(batch) {
		var ranges []entitydata.Range
		for _, read := range batch {
			ranges = append(ranges, read.ranges[len(read.pages):]...)
		}
		pages, err := r.ask(context.Background(), ranges[:min(len(ranges), batchRanges)])
		batch = slices.DeleteFunc(batch, func(read *remoteRead) bool {
			n := min(len(pages), len(read.ranges)-len(read.pages))
			read.pages, read.err = append(read.pages, pages[:n]...), err
			pages = pages[n:]
			isDone := err != nil || len(read.pages) == len(read.ranges)
			if isDone {
				close(read.done)
			}
			return isDone
		})
	}
}

// take adds the waiting reads to a batch, and drops those that were given up. If none is left, the sender has to end.
func (r *remote) take(batch []*remoteRead) []*remoteRead {
	r.mu.Lock()
	defer r.mu.Unlock()
	batch = slices.DeleteFunc(append(batch, r.waiting...), func(read *remoteRead) bool { return read.ctx.Err() != nil })
	r.waiting = emptied(r.waiting)
	if len(batch) == 0 {
		r.sending--
	}
	return batch
}

// ask returns the pages of the first ranges, and at least one.
func (r *remote) ask(ctx context.Context, ranges []entitydata.Range) ([]entitydata.Page, error) {
	q := queryOfRange(ranges[0])
	for _, next := range ranges[1:] {
		q.More = append(q.More, queryOfRange(next))
	}
	first, err := r.dict.query(ctx, q)
	if err != nil {
		return nil, err
	}
	answers := append([]*wire.Page{first}, first.GetMore()...)
	pages := make([]entitydata.Page, min(len(answers), len(ranges)))
	for i := range pages {
		pages[i] = pageIn(answers[i], ranges[i].Limit, first.GetRev())
	}
	return pages, nil
}

func queryOfRange(r entitydata.Range) *wire.Query {
	return &wire.Query{
		From: []byte(r.From), To: []byte(r.To), Limit: uint64(r.Limit), Reverse: r.Reverse,
		KeysOnly: r.KeysOnly, StoredFrom: r.StoredFrom, StoredBefore: r.StoredBefore, Copies: r.Copies, Numbers: r.Numbers, OnePerWake: r.OnePerWake,
		SampleBytes: r.SampleBytes,
	}
}

func pageIn(m *wire.Page, limit int, rev uint64) entitydata.Page {
	page := entitydata.Page{Next: string(m.GetNext()), Rev: rev}
	for _, e := range m.GetEntries() {
		page.Entries = append(page.Entries, entitydata.Entry(entryIn(e)))
	}
	if limit > 0 && len(page.Entries) == limit { // a server names no next key then
		page.Next = page.Entries[limit-1].Key + "\x00"
	}
	return page
}

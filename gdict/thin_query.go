package gdict

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict/internal/wire"
)

// queryMark begins a wire.Query. No operation begins with it, because protobuf has no field zero.
const queryMark = 0

// ErrNotFollowed says that a thin member does not have the keys of a read, and that no leader has answered it: see [Thin].
var ErrNotFollowed = errors.New("gdict: this thin member does not follow these keys, and no leader has answered")

func isQuery(req []byte) bool { return len(req) > 0 && req[0] == queryMark }

// answerQuery is the leader's part.
func (d *Dict) answerQuery(req []byte) genleader.Answer {
	q := &wire.Query{}
	if err := proto.Unmarshal(req[1:], q); err != nil {
		return genleader.Reply(encodeReply(result{err: &RefusedError{Problem: "a query that is not readable"}, unlogged: true}))
	}
	s := d.now.Load()
	r := Range{From: string(q.GetFrom()), To: string(q.GetTo()), Limit: int(q.GetLimit()), Reverse: q.GetReverse()}
	return genleader.Reply(marshal(s.page(View{s}.Scan(r), pageBytes, func(Entry) bool { return true })))
}

// ScanContext is Scan with an error, which only a thin member can have: it wraps ErrNotFollowed, and ends the sequence. Without a deadline
// of ctx, each request to the leader gets DefaultTimeout.
func (v View) ScanContext(ctx context.Context, r Range) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		if v.has(r) {
			for entry := range v.Scan(r) {
				if !yield(entry, nil) {
					return
				}
			}
			return
		}
		ask := func(q *wire.Query) (*wire.Page, error) { return v.s.partial.dict.query(ctx, q) }
		if err := scanRemotely(r, ask, func(e Entry) bool { return yield(e, nil) }); err != nil {
			yield(Entry{}, err)
		}
	}
}

// has reports whether a scan is local.
func (v View) has(r Range) bool {
	if v.s == nil || v.s.partial == nil {
		return true
	}
	_, covered := v.s.partial.Covering(r.Prefix)
	return covered
}

// scanRemotely goes through a range page by page.
func scanRemotely(r Range, ask func(*wire.Query) (*wire.Page, error), yield func(Entry) bool) error {
	q := &wire.Query{From: []byte(max(r.From, r.Prefix)), To: []byte(r.end()), Limit: uint64(max(r.Limit, 0)), Reverse: r.Reverse}
	for {
		page, err := ask(q)
		if err != nil {
			return err
		}
		for _, e := range page.GetEntries() {
			if !yield(entryIn(e)) {
				return nil
			}
		}
		if len(page.GetNext()) == 0 {
			return nil
		}
		if r.Limit > 0 {
			q.Limit -= uint64(len(page.GetEntries())) // some is left, or there would be no next key
		}
		if r.Reverse {
			q.To = append(page.GetNext(), 0)
		} else {
			q.From = page.GetNext()
		}
	}
}

func queryOf(key string) *wire.Query { return &wire.Query{From: []byte(key), To: []byte(key + "\x00")} }

// query asks the leader until it answers, or until the deadline.
func (d *Dict) query(ctx context.Context, q *wire.Query) (*wire.Page, error) {
	end, request := deadline(ctx), append([]byte{queryMark}, marshal(q)...)
	for pause := pauseBefore; ; pause = min(2*pause, maxPause) {
		reply, err := []byte(nil), ErrNotAttached
		if caller := d.caller.Load(); caller != nil {
			reply, err = (*caller).LeaderCallWithin(ctx, genleader.Bounds{Until: end}, request)
		}
		page := &wire.Page{}
		if err == nil {
			err = proto.Unmarshal(reply, page)
		}
		switch {
		case err == nil:
			return page, nil
		case errors.Is(err, genleader.ErrStopped) || errors.Is(err, ErrNotAttached):
			return nil, fmt.Errorf("%w: from %s: %w", ErrNotFollowed, quoted(string(q.GetFrom())), ErrEnded)
		case !waits(ctx, end, pause): // a read changes nothing, so it is never uncertain
			return nil, fmt.Errorf("%w: from %s: %w", ErrNotFollowed, quoted(string(q.GetFrom())), genleader.ErrNoLeader)
		}
	}
}

// mustQuery is query for a reader that can be told no error.
func (p *partial) mustQuery(q *wire.Query) (*wire.Page, error) {
	for {
		page, err := p.dict.query(context.Background(), q)
		switch {
		case err == nil:
			return page, nil
		case errors.Is(err, ErrEnded):
			panic(err)
		}
		time.Sleep(pauseBefore)
	}
}

// find returns the leader's entry of a key, or nil.
func (p *partial) find(key string) *wire.Entry {
	page, _ := p.mustQuery(queryOf(key))
	return firstOf(page)
}

func firstOf(page *wire.Page) *wire.Entry {
	if len(page.GetEntries()) == 0 {
		return nil
	}
	return page.GetEntries()[0]
}

// fetch is Find with the error of a thin member.
func (v View) fetch(key string) (entry Entry, found bool, err error) {
	if v.Follows(key) {
		entry, found = v.Find(key)
		return entry, found, nil
	}
	page, err := v.s.partial.dict.query(context.Background(), queryOf(key))
	return entryIn(firstOf(page)), firstOf(page) != nil, err
}

// ownerOf returns the owner of a key, or nil.
func (v View) ownerOf(key string) *Owner {
	switch {
	case v.s == nil:
		return nil
	case v.Follows(key):
		return v.s.ownerOf(key)
	default:
		return ownerIn(v.s.partial.find(key).GetOwner())
	}
}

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

// replicasWithin bounds one question to all replicas. A silent one holds up the answers of the others for so long.
const replicasWithin = 500 * time.Millisecond

// ErrNotFollowed says that a thin member does not have the keys of a read, and that no server has answered it: see [Dict.Follow].
var ErrNotFollowed = errors.New("gdict: this thin member does not follow these keys, and no server has answered")

func isQuery(req []byte) bool { return len(req) > 0 && req[0] == queryMark }

// ScanContext is Scan with an error, which only a thin member can have: it wraps ErrNotFollowed, and ends the sequence. Without a deadline
// of ctx, each request to a server gets DefaultTimeout.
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

// query asks until a server answers, or until the deadline.
func (d *Dict) query(ctx context.Context, q *wire.Query) (*wire.Page, error) {
	end, request := d.deadline(ctx), append([]byte{queryMark}, marshal(q)...)
	for pause := pauseBefore; ; pause = min(2*pause, maxPause) {
		page, err := d.askServer(ctx, end, request)
		switch {
		case err == nil:
			d.thin.noteAnswer(page.GetRev())
			return page, nil
		case errors.Is(err, genleader.ErrStopped) || errors.Is(err, ErrNotAttached):
			return nil, fmt.Errorf("%w: from %s: %w", ErrNotFollowed, quoted(string(q.GetFrom())), ErrEnded)
		case !waits(ctx, end, pause): // a read changes nothing, so it is never uncertain
			return nil, fmt.Errorf("%w: from %s: %w", ErrNotFollowed, quoted(string(q.GetFrom())), genleader.ErrNoLeader)
		}
	}
}

// askServer asks the leader, or the other replicas while there is none.
func (d *Dict) askServer(ctx context.Context, end time.Time, request []byte) (*wire.Page, error) {
	caller := d.caller.Load()
	if caller == nil {
		return nil, ErrNotAttached
	}
	seen := max(d.View().Rev(), d.thin.answered.Load())
	if group, is := (*caller).(*genleader.Group); is && group.View().Leader.Name == "" {
		ctx, cancel := context.WithTimeout(ctx, min(replicasWithin, time.Until(end)))
		defer cancel()
		answers, err := group.AskCandidates(ctx, request)
		if err != nil {
			return nil, err
		}
		return newestPage(answers.Good, seen)
	}
	reply, err := (*caller).LeaderCallWithin(ctx, genleader.Bounds{Until: end}, request)
	if err != nil {
		return nil, err
	}
	page := &wire.Page{}
	if proto.Unmarshal(reply, page) != nil || page.GetRev() < seen { // a replica has shown more than this leader has applied
		return nil, genleader.ErrNoLeader
	}
	return page, nil
}

// newestPage chooses among the answers of replicas. None counts that is older than the revision which this member has seen.
func newestPage(answers map[genleader.Member][]byte, seen uint64) (newest *wire.Page, err error) {
	for _, answer := range answers {
		page := &wire.Page{}
		if proto.Unmarshal(answer, page) == nil && page.GetRev() >= seen {
			newest, seen = page, page.GetRev()
		}
	}
	if newest == nil {
		return nil, genleader.ErrNoLeader
	}
	return newest, nil
}

// noteAnswer remembers the revision of an answer, so that later reads do not go backwards.
func (f *follower) noteAnswer(rev uint64) {
	for was := f.answered.Load(); was < rev && !f.answered.CompareAndSwap(was, rev); {
		was = f.answered.Load()
	}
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

// FetchOwner returns the owner of a key, if it has one. Only a thin member can have an error, which wraps ErrNotFollowed.
func (v View) FetchOwner(key string) (owner Owner, owned bool, err error) {
	var found *Owner
	if v.Follows(key) {
		found = v.ownerOf(key)
	} else {
		var page *wire.Page
		page, err = v.s.partial.dict.query(context.Background(), queryOf(key))
		found = ownerIn(firstOf(page).GetOwner())
	}
	if found == nil {
		return Owner{}, false, err
	}
	return *found, true, nil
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

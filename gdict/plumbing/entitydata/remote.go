package entitydata

import (
	"context"
	"time"
)

// A Remote is a thin member's way to the keys of entities.
type Remote interface {
	// FollowCatalog makes the catalog local, as gdict.Dict.Follow does for a prefix.
	FollowCatalog(ctx context.Context) (stop func(), err error)
	// Read returns the first page of each range. No page is older than anything that this member has seen or written, and of two ranges the
	// second is not read before the first. Reads that wait at the same time share a request. Its error wraps gdict.ErrNotFollowed.
	Read(ctx context.Context, ranges ...Range) ([]Page, error)
	// EditedAt returns when this member last heard that somebody other than a unit may have written the key of a state.
	EditedAt(key string) time.Time
}

// A Range is the keys from From, and before To.
type Range struct {
	From, To string
	Limit    int // entries of one page at most; zero: no limit
	Reverse  bool
	Filter
}

// A Page is the beginning of a range, as of one revision.
type Page struct {
	Entries []Entry
	Next    string // the From of the next page of an ascending range; empty if there is none
	Rev     uint64
}

// An Entry converts to a gdict.Entry.
type Entry struct {
	Key   string
	Value []byte
	Rev   uint64
}

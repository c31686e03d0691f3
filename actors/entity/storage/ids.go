package storage

import "context"

// An IDLister is a Store that lists the request ids of a key. A live entity then knows its ids, and a call with a new id needs no Reply.
type IDLister interface {
	Store

	// ReplyIDs returns the ids for which Reply has a value, in any order. If there are more than limit, or the store cannot list them now,
	// isAll is false and ids do not count. The cost must not depend on the replies of other keys.
	ReplyIDs(ctx context.Context, of Address, limit int) (ids []string, isAll bool, err error)
}

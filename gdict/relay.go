package gdict

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
)

// A relayed is a write on its way from a program that is no member of the group: what the Caller of its Dict was given. A
// member reads it with ParseRequest, decides whether it may be done, and passes it on with Relay.
type relayed struct {
	op    op
	bytes []byte
}

// parseRelayed reads a request. It fails with a *RefusedError for what is none, and for what only a member may say.
func parseRelayed(request []byte) (relayed, error) {
	c := decodeCommand(request)
	if c.err != nil {
		return relayed{}, c.err
	}
	switch c.op.(type) {
	case ownActor, disown, memberEnds, updated:
		return relayed{}, &RefusedError{Problem: "what only a member says"}
	}
	if c.limits != nil {
		return relayed{}, &RefusedError{Problem: "an operation with limits of its own"}
	}
	return relayed{op: c.op, bytes: request}, nil
}

// String names the operation and its key, without values.
func (r relayed) String() string {
	if r.op == nil {
		return "nothing"
	}
	return fmt.Sprint(r.op)
}

// Renews tells whether the request only renews a lease.
func (r relayed) Renews() bool {
	keep, is := r.op.(keepLease)
	return is && keep.ttl == 0
}

// Changes tells whether the request may change a key that begins with prefix.
func (r relayed) Changes(prefix string) bool { return changes(r.op, prefix) }

func changes(o op, prefix string) bool {
	var key []byte
	switch o := o.(type) {
	case store:
		key = o.key
	case compareAndStore:
		key = o.key
	case erase:
		key = o.key
	case updateCounter:
		key = o.key
	case appendBytes:
		key = o.key
	case appendList:
		key = o.key
	case update:
		key = o.key
	case keepLease, endLease:
		return false // a caller may bind only what it may write
	case erasePrefix:
		return strings.HasPrefix(string(o.prefix), prefix) || strings.HasPrefix(prefix, string(o.prefix))
	case txn:
		does := func(part op) bool { return changes(part, prefix) }
		return slices.ContainsFunc(o.then, does) || slices.ContainsFunc(o.otherwise, does)
	default:
		return true
	}
	return strings.HasPrefix(string(key), prefix)
}

// relay brings a request to the leader, until ctx ends, and returns the reply for the Dict that has sent it. Its errors are
// those of a Caller.
func (d *Dict) relay(ctx context.Context, r relayed) ([]byte, error) {
	if err := d.checkProtected(r.op); err != nil {
		return nil, err
	}
	caller := d.caller.Load()
	if caller == nil {
		return nil, ErrNotAttached
	}
	return (*caller).LeaderCallWithin(ctx, genleader.Bounds{Until: d.deadline(ctx)}, r.bytes)
}

// viewOf is a view that has these entries and no others, for programs that were sent a part of a dictionary. All of them
// are as of revision rev.
func viewOf(rev uint64, entries ...Entry) View {
	s := emptyState()
	s.rev = rev
	for i := range entries {
		edit{s.tree}.put(&entries[i])
	}
	return View{&s}
}

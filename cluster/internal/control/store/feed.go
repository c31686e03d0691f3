package store

import (
	"slices"
	"sync"
)

// A Scope is what a feed shows.
type Scope uint8

// What a feed can show.
const (
	Everything Scope = iota
	OnlyOrders       // and the specification, which they come from
	OnlyWishes
	OnlySpecification
	OnlyMembers // and the specification
)

// A Feed collects changes for one reader until that takes them. It begins with every record that is there.
type Feed struct {
	cache *Cache
	scope Scope
	ring  func()

	mu      sync.Mutex
	waiting Changes
}

// Feed begins a feed of the cache. Ring is called when changes begin to wait, and not again before they are
// taken. It must not block, nor call the cache.
func (c *Cache) Feed(scope Scope, ring func()) *Feed {
	f := &Feed{cache: c, scope: scope, ring: ring}
	c.mu.Lock()
	defer c.mu.Unlock()
	if all := c.all(); !all.Empty() {
		f.push(&all)
	}
	c.feeds = append(c.feeds, f)
	return f
}

// Take returns the changes since it was called last.
func (f *Feed) Take() Changes {
	f.mu.Lock()
	defer f.mu.Unlock()
	taken := f.waiting
	f.waiting = Changes{}
	return taken
}

func (f *Feed) push(changes *Changes) {
	f.mu.Lock()
	waited := !f.waiting.Empty()
	if f.scope == Everything || f.scope == OnlyOrders {
		f.waiting.Orders = append(f.waiting.Orders, changes.Orders...)
	}
	if f.scope != OnlyWishes && changes.Specification != nil {
		f.waiting.Specification = changes.Specification
	}
	if f.scope == Everything || f.scope == OnlyWishes {
		f.waiting.Wishes = append(f.waiting.Wishes, changes.Wishes...)
	}
	if f.scope == Everything || f.scope == OnlyMembers {
		f.waiting.Members = append(f.waiting.Members, changes.Members...)
	}
	if f.scope == Everything {
		f.waiting.Reports = append(f.waiting.Reports, changes.Reports...)
		f.waiting.Leaving = append(f.waiting.Leaving, changes.Leaving...)
		f.waiting.Events = append(f.waiting.Events, changes.Events...)
		f.waiting.Epochs = max(f.waiting.Epochs, changes.Epochs)
		f.waiting.Through, f.waiting.Latest = max(f.waiting.Through, changes.Through), max(f.waiting.Latest, changes.Latest)
		if changes.Unreadable != nil {
			f.waiting.Unreadable = changes.Unreadable
		}
		if changes.Membership != nil {
			f.waiting.Membership = changes.Membership
		}
	}
	wakes := !waited && !f.waiting.Empty()
	f.mu.Unlock()
	if wakes {
		f.ring()
	}
}

// Close ends the feed: no more changes are kept for its reader.
func (f *Feed) Close() {
	f.cache.mu.Lock()
	defer f.cache.mu.Unlock()
	f.cache.feeds = slices.DeleteFunc(f.cache.feeds, func(other *Feed) bool { return other == f })
}

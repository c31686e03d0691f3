package gdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/gdict/internal/coverage"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

const (
	// feedLasts is how long a feed keeps a change, and a topic that nobody asks for, at least.
	feedLasts = 30 * time.Second
	// feedBytes bounds the changes of one topic, and of one excerpt. It is more than a transaction of the cluster's dictionary can change.
	feedBytes = 16 << 20
)

// A feed has, on a leader, the latest changes under each prefix that thin members follow. It is guarded by the dictionary's mu.
//
//  1. A change costs the same however many members follow its key, and takes no room from other prefixes.
//  2. A topic has every change of its prefix after its floor. It begins with what the history of the watches has.
//  3. News rises whenever a parked pull may have become urgent. Any other change waits for the member's next heartbeat or write.
type feed struct {
	layout  entitydata.Layout
	topics  map[subject]*topic
	watched map[string]time.Time // when a pull last named the prefix of a watch
	lengths []int                // sorted: the lengths of all these prefixes

	bytes     int // the bound of a topic
	news      uint64
	unnoticed int // bytes of the changes since news last rose

	agedAt  time.Time
	agedRev uint64 // the revision at agedAt
}

// A subject is what the parts of all members have in common that share a topic.
type subject struct {
	prefix      string
	withoutData bool
}

type topic struct {
	history
	askedAt time.Time
}

func newFeed(layout entitydata.Layout) feed {
	return feed{layout: layout, topics: map[subject]*topic{}, watched: map[string]time.Time{}, bytes: feedBytes}
}

// add takes the changes that lead to a revision.
func (f *feed) add(news []waiting, rev uint64) {
	if len(f.lengths) == 0 {
		return
	}
	f.age(rev)
	for i := range news {
		isFollowed, isWatched := f.file(news[i : i+1])
		if !isFollowed {
			continue
		}
		f.unnoticed += news[i].size()
		if isWatched || f.unnoticed >= pageBytes {
			f.news++
			f.unnoticed = 0
		}
	}
}

// file adds one change to its topics.
func (f *feed) file(change []waiting) (isFollowed, isWatched bool) {
	addTo := func(s subject) {
		if t := f.topics[s]; t != nil {
			t.add(change)
			isFollowed = true
		}
	}
	key := change[0].event.Key
	isData := f.layout.FolderOf(key) != ""
	for _, n := range f.lengths {
		if n > len(key) {
			break
		}
		addTo(subject{key[:n], false})
		if !isData {
			addTo(subject{key[:n], true})
		}
		isWatched = isWatched || !f.watched[key[:n]].IsZero()
	}
	return isFollowed, isWatched
}

// age forgets, once in feedLasts, what is from before its former turn.
func (f *feed) age(rev uint64) {
	if time.Since(f.agedAt) < feedLasts {
		return
	}
	f.lengths = nil
	for s, t := range f.topics {
		if t.askedAt.Before(f.agedAt) {
			delete(f.topics, s)
			continue
		}
		t.forgetThrough(f.agedRev)
		f.addLength(s.prefix)
	}
	for prefix, askedAt := range f.watched {
		if askedAt.Before(f.agedAt) {
			delete(f.watched, prefix)
			continue
		}
		f.addLength(prefix)
	}
	f.agedAt, f.agedRev = time.Now(), rev
}

func (f *feed) addLength(prefix string) {
	if at, has := slices.BinarySearch(f.lengths, len(prefix)); !has {
		f.lengths = slices.Insert(f.lengths, at, len(prefix))
	}
}

// jump forgets all changes, because a snapshot has taken the place of some.
func (f *feed) jump() {
	clear(f.topics)
	f.news++
}

// watch makes the changes under some prefixes urgent.
func (f *feed) watch(prefixes []string, now time.Time) {
	for _, prefix := range prefixes {
		f.watched[prefix] = now
		f.addLength(prefix)
	}
}

// topicOf finds the topic of a part, or begins it.
func (f *feed) topicOf(p coverage.Part, past *history) *topic {
	s := subject{p.Prefix, p.WithoutData != nil}
	t := f.topics[s]
	if t == nil {
		t = &topic{history: history{floor: past.floor, changes: f.bytes / pastCost, bytes: f.bytes}}
		known, _ := past.after(past.floor, func(e Event) bool { return p.Spans(e.Key) }) // its own floor is never compacted
		t.add(known)
		f.topics[s] = t
		f.addLength(p.Prefix)
	}
	return t
}

// after returns the changes under some parts since a revision, in the order of the log. It is false if some are not known any more.
func (f *feed) after(rev uint64, parts []coverage.Part, past *history, now time.Time) (changes []waiting, isKnown bool) {
	isKnown = true
	for _, p := range parts {
		t := f.topicOf(p, past)
		t.askedAt = now
		if hasKeys := p.Loaded || p.Next != ""; hasKeys {
			some, err := t.after(rev, func(Event) bool { return true })
			changes = append(changes, some...)
			isKnown = isKnown && err == nil
		}
	}
	order := func(a, b waiting) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.nth, b.nth)) }
	slices.SortFunc(changes, order)
	return slices.CompactFunc(changes, func(a, b waiting) bool { return order(a, b) == 0 }), isKnown
}

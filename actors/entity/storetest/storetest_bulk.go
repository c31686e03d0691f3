package storetest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity/storage"
)

// bulk skips the test for a store that is no storage.BulkStore.
func (f *fixture) bulk() storage.BulkStore {
	store, is := f.store.(storage.BulkStore)
	if !is {
		f.Skip("the store is no storage.BulkStore")
	}
	return store
}

// exported returns one line for each record, reply and message of a group, sorted.
func (f *fixture) exported(group string) (lines []string) {
	f.Helper()
	f.check(f.bulk().Export(f.ctx, []string{group}, func(item storage.Item) error {
		lines = append(lines, linesOf(item)...)
		return nil
	}))
	slices.Sort(lines)
	return lines
}

func linesOf(items ...storage.Item) (lines []string) {
	for _, item := range items {
		if r := item.Record; len(r.State)+len(r.Machine) > 0 {
			lines = append(lines, fmt.Sprintf("%q record %q %q", item.Of, r.State, r.Machine))
		}
		if r := item.Reply; len(r.Value) > 0 {
			lines = append(lines, fmt.Sprintf("%q reply %q %q %d", item.Of, r.ID, r.Value, r.At.UnixMicro()))
		}
		for _, m := range item.Inbox {
			lines = append(lines, fmt.Sprintf("%q message %q %q %q %q %d", item.Of, m.To, m.From, m.Name, m.Body, m.Due.UnixMicro()))
		}
	}
	slices.Sort(lines)
	return lines
}

func recordItem(of storage.Address, state, machine string) storage.Item {
	return storage.Item{Of: of, Kind: storage.RecordItem, Record: storage.Record{State: []byte(state), Machine: []byte(machine)}}
}

// inboxItem has a named message, and others with the given bodies.
func inboxItem(to storage.Address, bodies ...string) storage.Item {
	item := storage.Item{Of: to, Kind: storage.InboxItem}
	for _, body := range bodies {
		item.Inbox = append(item.Inbox, storage.Message{From: bob, To: to, Body: []byte(body)})
	}
	item.Inbox = append(item.Inbox, storage.Message{From: bob, To: to, Name: "n", Due: at(len(bodies)), Body: []byte("named")})
	return item
}

func listing(f *fixture) {
	store := f.bulk()
	var items []storage.Item
	for _, key := range []string{"", "a", "a/1", "a/2", "a\xff", "b"} {
		of := storage.Address{Group: group, Key: key}
		items = append(items, recordItem(of, "1", ""), inboxItem(of, "x"))
	}
	f.check(store.Import(f.ctx, f.owner, append(items, recordItem(storage.Address{Group: "other", Key: "a/0"}, "1", ""))))
	for q, want := range map[storage.KeyQuery][]string{
		{Limit: 2}:              {"", "a"},
		{Prefix: "a", Limit: 9}: {"a", "a/1", "a/2", "a\xff"},
		{Prefix: "a/", From: "a/1\x00", Limit: 9}: {"a/2"},
		{Prefix: "a", From: "b", Limit: 9}:        nil,
	} {
		q.Group = group
		page, err := store.Keys(f.ctx, q)
		if err != nil || !slices.Equal(page, want) {
			f.Errorf("Keys(%+v) has returned %q, %v; wanted %q", q, page, err, want)
		}
	}
	var found []storage.Item
	for q := (storage.MessageQuery{Group: group, Limit: 1}); len(found) <= 2*len(items); {
		page, err := store.Messages(f.ctx, q)
		f.check(err)
		if len(page) == 0 {
			break
		}
		found, q.After = append(found, storage.Item{Of: page[0].To, Inbox: page}), &page[0]
	}
	want := linesOf(slices.DeleteFunc(items, func(item storage.Item) bool { return item.Kind != storage.InboxItem })...)
	if got := linesOf(found...); !slices.Equal(got, want) {
		f.Errorf("the pages of Messages have %q; wanted %q", got, want)
	}
}

func importing(f *fixture) {
	store, odd := f.bulk(), storage.Address{Group: group, Key: "3/a\x00\xff/"}
	other := recordItem(storage.Address{Group: group + "2", Key: "ann"}, "kept", "")
	replyOf := func(of storage.Address, r storage.Reply) storage.Item {
		return storage.Item{Of: of, Kind: storage.ReplyItem, Reply: r}
	}
	f.check(store.Import(f.ctx, f.owner, []storage.Item{other}))
	for _, items := range [][]storage.Item{
		{recordItem(ann, "1", "m"), recordItem(odd, "", "m"), replyOf(ann, reply("a/b", 1)), replyOf(odd, reply("", 2)), inboxItem(ann, "z"), inboxItem(odd)},
		{
			recordItem(ann, "2", ""), recordItem(odd, "", ""), replyOf(ann, reply("a/b", 3)), replyOf(odd, storage.Reply{}),
			inboxItem(ann, "c", "b", "a"),
			{Of: odd, Kind: storage.InboxItem},
		},
	} {
		f.check(store.Import(f.ctx, f.owner, items))
		if got, want := f.exported(group), linesOf(items...); !slices.Equal(got, want) {
			f.Errorf("Export has yielded %q; wanted %q", got, want)
		}
	}
	f.commit(storage.Change{Key: bob.Key, Put: []storage.Message{{From: bob, To: ann, Body: []byte("later")}}})
	f.holds(ann, never, "c b a later named")
	if due, err := store.Due(f.ctx, storage.DueQuery{Group: group, Until: never, Limit: 9}); err != nil || len(due) != 2 {
		f.Errorf("Due has returned %v, %v; wanted the two times of the imported messages", due, err)
	}

	former, before := f.owner, f.exported(group)
	f.owner.Epoch++
	f.open(f.owner)
	for _, err := range []error{store.Import(f.ctx, former, []storage.Item{recordItem(ann, "3", "")}), store.Purge(f.ctx, former, group)} {
		if !errors.Is(err, storage.ErrConflict) || !slices.Equal(f.exported(group), before) {
			f.Errorf("an earlier epoch has got %v, and has left %q; wanted ErrConflict, and no change", err, f.exported(group))
		}
	}
	f.check(store.Purge(f.ctx, f.owner, group))
	if left := slices.Concat(f.exported(group), f.exported(other.Of.Group)); !slices.Equal(left, linesOf(other)) {
		f.Errorf("Purge has left %q; wanted only the other group", left)
	}
}

func listingReplies(f *fixture) {
	store, is := f.store.(storage.ReplyLister)
	if !is {
		return
	}
	f.commit(storage.Change{Key: "a", Replies: []storage.Reply{reply("early", 1), reply("1", 3), reply("2", 2), reply("late", 4)}})
	f.commit(storage.Change{Key: "", Replies: []storage.Reply{reply("1", 2), reply("\xff", 2)}})
	var found []string
	for q := (storage.ReplyQuery{Group: group, From: at(2), Before: at(4), Limit: 1}); len(found) < 9; {
		page, err := store.Replies(f.ctx, q)
		f.check(err)
		if len(page) == 0 {
			break
		}
		q.After = &page[0]
		found = append(found, page[0].Of.Key+":"+page[0].Reply.ID)
	}
	slices.Sort(found)
	if want := []string{":1", ":\xff", "a:1", "a:2"}; !slices.Equal(found, want) {
		f.Errorf("the replies %q, wanted %q", found, want)
	}
}

func listingIDs(f *fixture) {
	store, is := f.store.(storage.IDLister)
	if !is {
		return
	}
	want := []string{"1", "2/\x00", "\xff"}
	f.commit(storage.Change{Key: ann.Key, Replies: []storage.Reply{reply(want[0], 1), reply(want[1], 2), reply(want[2], 1<<19)}})
	f.commit(storage.Change{Key: ann.Key + "/1", Replies: []storage.Reply{reply("other", 1)}})
	_, canList, err := store.ReplyIDs(f.ctx, bob, 1)
	f.check(err)
	for limit := 2; limit <= 4; limit++ {
		ids, isAll, err := store.ReplyIDs(f.ctx, ann, limit)
		f.check(err)
		slices.Sort(ids)
		if isAll != (canList && limit >= len(want)) || (isAll && !slices.Equal(ids, want)) {
			f.Errorf("up to %d of the ids %q: %q, and that is all: %t", limit, want, ids, isAll)
		}
	}
}

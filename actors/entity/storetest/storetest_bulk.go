package storetest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity"
)

// bulk skips the test for a store that is no entity.BulkStore.
func (f *fixture) bulk() entity.BulkStore {
	store, is := f.store.(entity.BulkStore)
	if !is {
		f.Skip("the store is no entity.BulkStore")
	}
	return store
}

// exported returns one line for each record, reply and message of a group, sorted.
func (f *fixture) exported(group string) (lines []string) {
	f.Helper()
	f.check(f.bulk().Export(f.ctx, []string{group}, func(item entity.Item) error {
		lines = append(lines, linesOf(item)...)
		return nil
	}))
	slices.Sort(lines)
	return lines
}

func linesOf(items ...entity.Item) (lines []string) {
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

func recordItem(of entity.Address, state, machine string) entity.Item {
	return entity.Item{Of: of, Kind: entity.RecordItem, Record: entity.Record{State: []byte(state), Machine: []byte(machine)}}
}

// inboxItem has a named message, and others with the given bodies.
func inboxItem(to entity.Address, bodies ...string) entity.Item {
	item := entity.Item{Of: to, Kind: entity.InboxItem}
	for _, body := range bodies {
		item.Inbox = append(item.Inbox, entity.Message{From: bob, To: to, Body: []byte(body)})
	}
	item.Inbox = append(item.Inbox, entity.Message{From: bob, To: to, Name: "n", Due: at(len(bodies)), Body: []byte("named")})
	return item
}

func listing(f *fixture) {
	store := f.bulk()
	var items []entity.Item
	for _, key := range []string{"", "a", "a/1", "a/2", "a\xff", "b"} {
		of := entity.Address{Group: group, Key: key}
		items = append(items, recordItem(of, "1", ""), inboxItem(of, "x"))
	}
	f.check(store.Import(f.ctx, f.owner, append(items, recordItem(entity.Address{Group: "other", Key: "a/0"}, "1", ""))))
	for q, want := range map[entity.KeyQuery][]string{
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
	var found []entity.Item
	for q := (entity.MessageQuery{Group: group, Limit: 1}); len(found) <= 2*len(items); {
		page, err := store.Messages(f.ctx, q)
		f.check(err)
		if len(page) == 0 {
			break
		}
		found, q.After = append(found, entity.Item{Of: page[0].To, Inbox: page}), &page[0]
	}
	want := linesOf(slices.DeleteFunc(items, func(item entity.Item) bool { return item.Kind != entity.InboxItem })...)
	if got := linesOf(found...); !slices.Equal(got, want) {
		f.Errorf("the pages of Messages have %q; wanted %q", got, want)
	}
}

func importing(f *fixture) {
	store, odd := f.bulk(), entity.Address{Group: group, Key: "3/a\x00\xff/"}
	other := recordItem(entity.Address{Group: group + "2", Key: "ann"}, "kept", "")
	replyOf := func(of entity.Address, r entity.Reply) entity.Item {
		return entity.Item{Of: of, Kind: entity.ReplyItem, Reply: r}
	}
	f.check(store.Import(f.ctx, f.owner, []entity.Item{other}))
	for _, items := range [][]entity.Item{
		{recordItem(ann, "1", "m"), recordItem(odd, "", "m"), replyOf(ann, reply("a/b", 1)), replyOf(odd, reply("", 2)), inboxItem(ann, "z"), inboxItem(odd)},
		{
			recordItem(ann, "2", ""), recordItem(odd, "", ""), replyOf(ann, reply("a/b", 3)), replyOf(odd, entity.Reply{}),
			inboxItem(ann, "c", "b", "a"),
			{Of: odd, Kind: entity.InboxItem},
		},
	} {
		f.check(store.Import(f.ctx, f.owner, items))
		if got, want := f.exported(group), linesOf(items...); !slices.Equal(got, want) {
			f.Errorf("Export has yielded %q; wanted %q", got, want)
		}
	}
	f.commit(entity.Change{Key: bob.Key, Put: []entity.Message{{From: bob, To: ann, Body: []byte("later")}}})
	f.holds(ann, never, "c b a later named")
	if due, err := store.Due(f.ctx, entity.DueQuery{Group: group, Until: never, Limit: 9}); err != nil || len(due) != 2 {
		f.Errorf("Due has returned %v, %v; wanted the two times of the imported messages", due, err)
	}

	former, before := f.owner, f.exported(group)
	f.owner.Epoch++
	f.open(f.owner)
	for _, err := range []error{store.Import(f.ctx, former, []entity.Item{recordItem(ann, "3", "")}), store.Purge(f.ctx, former, group)} {
		if !errors.Is(err, entity.ErrConflict) || !slices.Equal(f.exported(group), before) {
			f.Errorf("an earlier epoch has got %v, and has left %q; wanted ErrConflict, and no change", err, f.exported(group))
		}
	}
	f.check(store.Purge(f.ctx, f.owner, group))
	if left := slices.Concat(f.exported(group), f.exported(other.Of.Group)); !slices.Equal(left, linesOf(other)) {
		f.Errorf("Purge has left %q; wanted only the other group", left)
	}
}

func listingReplies(f *fixture) {
	store, is := f.store.(entity.ReplyLister)
	if !is {
		return
	}
	f.commit(entity.Change{Key: "a", Replies: []entity.Reply{reply("early", 1), reply("1", 3), reply("2", 2), reply("late", 4)}})
	f.commit(entity.Change{Key: "", Replies: []entity.Reply{reply("1", 2), reply("\xff", 2)}})
	var found []string
	for q := (entity.ReplyQuery{Group: group, From: at(2), Before: at(4), Limit: 1}); len(found) < 9; {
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

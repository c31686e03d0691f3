// Package storetest is the suite that every implementation of storage.Store passes. Call [Test] from a test of your store, with a
// function that returns an empty store each time:
//
//	func TestMyStore(t *testing.T) { storetest.Test(t, func(t *testing.T) storage.Store { return newEmptyStore(t) }) }
//
// To test entities against a store that fails, use [Memory].
//
// The suite checks the guarantees of [storage.Store], also under concurrent calls. It does not crash your database, so test durability
// yourself.
package storetest

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity/storage"
)

// Test runs the suite. Each call of open returns a store that is empty.
func Test(t *testing.T, open func(*testing.T) storage.Store) {
	for _, test := range []struct {
		name string
		run  func(*fixture)
	}{
		{"records and their versions", records},
		{"keys are bytes", oddKeys},
		{"a false condition changes nothing", atomicity},
		{"a later epoch fences an earlier one", fencing},
		{"one of several equal commits takes effect", races},
		{"replies are remembered and forgotten", replies},
		{"messages come in order and in pages", order},
		{"named messages", named},
		{"a replacement meets its receiver", replaceWhileHandled},
		{"a page may begin with the first message that has a time", timedPage},
		{"a Redactor replaces the replies of one key", redaction},
		{"a BulkStore lists keys and messages", listing},
		{"a BulkStore imports, exports and purges", importing},
		{"a ReplyLister lists replies by their time", listingReplies},
		{"an IDLister lists the ids of one key", listingIDs},
	} {
		t.Run(test.name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			f := &fixture{T: t, ctx: ctx, store: open(t), owner: storage.Owner{Group: group, Unit: group + "/1", Epoch: 1 << 40}}
			f.name = f.open(f.owner)
			test.run(f)
		})
	}
}

const group = "wallets"

var (
	ann = storage.Address{Group: group, Key: "ann"}
	bob = storage.Address{Group: group, Key: "bob"}
)

// at returns a time with microseconds.
func at(seconds int) time.Time { return time.UnixMicro(1_900_000_000_000_001 + int64(seconds)*1e6) }

// never is after all times of the suite.
var never = at(1 << 20)

type fixture struct {
	*testing.T
	ctx   context.Context //nolint:containedctx // it ends with the test
	store storage.Store
	owner storage.Owner
	name  string
}

func (f *fixture) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) open(owner storage.Owner) string {
	f.Helper()
	name, err := f.store.Open(f.ctx, owner)
	f.check(err)
	return name
}

func (f *fixture) commit(c storage.Change) uint64 {
	f.Helper()
	version, err := f.store.Commit(f.ctx, f.owner, c)
	f.check(err)
	return version
}

func (f *fixture) refused(why string, c storage.Change) {
	f.Helper()
	if _, err := f.store.Commit(f.ctx, f.owner, c); !errors.Is(err, storage.ErrConflict) {
		f.Errorf("%s: %v, wanted ErrConflict", why, err)
	}
}

func write(key, state, machine string, version uint64) storage.Change {
	return storage.Change{Key: key, Write: true, Record: storage.Record{State: []byte(state), Machine: []byte(machine), Version: version}}
}

func (f *fixture) has(of storage.Address, state, machine string, version uint64) {
	f.Helper()
	r, err := f.store.Load(f.ctx, of)
	f.check(err)
	if string(r.State) != state || string(r.Machine) != machine || r.Version != version {
		f.Errorf("%.20q has %.20q, %.20q at version %d; wanted %.20q, %.20q at %d", of.Key, r.State, r.Machine, r.Version, state, machine, version)
	}
}

// reply returns a reply whose value has its time where package entity puts it: in field 6 of a protobuf message.
func reply(id string, seconds int) storage.Reply {
	return storage.Reply{ID: id, Value: binary.AppendUvarint([]byte{6 << 3}, uint64(at(seconds).UnixMicro())), At: at(seconds)}
}

func (f *fixture) remembers(of storage.Address, r storage.Reply, want bool) {
	f.Helper()
	value, err := f.store.Reply(f.ctx, of, r.ID)
	f.check(err)
	if (want && !bytes.Equal(value, r.Value)) || (!want && value != nil) {
		f.Errorf("the reply %.20q of %.20q is %q; should it be remembered: %v", r.ID, of.Key, value, want)
	}
}

// inbox reads all pages.
func (f *fixture) inbox(to storage.Address, until time.Time) (all []storage.Message) {
	f.Helper()
	for q := (storage.InboxQuery{To: to, Until: until, Limit: 3}); ; q.After = &all[len(all)-1] {
		page, err := f.store.Inbox(f.ctx, q)
		f.check(err)
		if all = append(all, page...); len(page) > q.Limit || len(all) > 1000 {
			f.Fatalf("a page of %d messages, and %d in all", len(page), len(all))
		}
		if len(page) < q.Limit {
			return all
		}
	}
}

func (f *fixture) holds(to storage.Address, until time.Time, want string) []storage.Message {
	f.Helper()
	all := f.inbox(to, until)
	var bodies []string
	for _, m := range all {
		bodies = append(bodies, string(m.Body))
	}
	if got := strings.Join(bodies, " "); got != want {
		f.Fatalf("the inbox of %.20q holds %q, wanted %q", to.Key, got, want)
	}
	return all
}

// wakes compares all pages of Due with want, in which keys of the same time are sorted.
func (f *fixture) wakes(until time.Time, want ...storage.Wake) {
	f.Helper()
	var all []storage.Wake
	for q := (storage.DueQuery{Group: group, Until: until, Limit: 2}); len(all) <= len(want); q.After = &all[len(all)-1] {
		page, err := f.store.Due(f.ctx, q)
		f.check(err)
		if all = append(all, page...); len(page) != q.Limit {
			break
		}
	}
	inOrder := slices.IsSortedFunc(all, func(a, b storage.Wake) int { return a.Due.Compare(b.Due) })
	slices.SortFunc(all, func(a, b storage.Wake) int { return 2*a.Due.Compare(b.Due) + strings.Compare(a.Key, b.Key) })
	if !inOrder || !slices.EqualFunc(all, want, func(a, b storage.Wake) bool { return a.Key == b.Key && a.Due.Equal(b.Due) }) {
		f.Errorf("due are %.40q, in order: %v; wanted %.40q", all, inOrder, want)
	}
}

func message(to storage.Address, name string, due time.Time, body string) storage.Message {
	return storage.Message{From: ann, To: to, Name: name, Due: due, Body: []byte(body)}
}

func (f *fixture) put(messages ...storage.Message) {
	f.Helper()
	f.commit(storage.Change{Key: ann.Key, Put: messages})
}

func done(m storage.Message, again time.Time) storage.Change {
	return storage.Change{Key: m.To.Key, Done: []storage.Handled{{Message: m, Again: again}}}
}

var atOnce time.Time

func records(f *fixture) {
	f.has(ann, "", "", 0)
	version, seen := uint64(0), map[uint64]bool{0: true}
	large := strings.Repeat("\x00\xff", 200_000)
	for _, r := range [][2]string{{"a", ""}, {"a", "open"}, {"a", "paid"}, {"", "paid"}, {large, ""}} {
		next := f.commit(write(ann.Key, r[0], r[1], version))
		if seen[next] {
			f.Errorf("the version %d comes again", next)
		}
		f.refused("the former version", write(ann.Key, "late", "", version))
		f.refused("an erasure at the former version", write(ann.Key, "", "", version))
		version, seen[next] = next, true
		f.has(ann, r[0], r[1], version)
	}
	if same := f.commit(storage.Change{Key: ann.Key, Record: storage.Record{State: []byte("ignored"), Version: version}}); same != version {
		f.Errorf("a change without Write has turned the version %d into %d", version, same)
	}
	f.has(ann, large, "", version)
	f.has(storage.Address{Group: "orders", Key: ann.Key}, "", "", 0)
	version = f.commit(write(ann.Key, "b", "open", version))
	f.has(ann, "", "", f.commit(write(ann.Key, "", "", version)))
	f.refused("the version of an erased record", write(ann.Key, "late", "", version))
	f.has(ann, "c", "", f.commit(write(ann.Key, "c", "", 0)))
}

func oddKeys(f *fixture) {
	keys := []string{"", "\x00", "1/a", "A", "a", "a ", "a/", "a/u", "é'\"\\", strings.Repeat("\xff", 512)}
	var wakes []storage.Wake
	for i, key := range keys {
		to, id := storage.Address{Group: group, Key: key}, "/"+key[:min(len(key), 127)]
		c := write(key, "x"+key, "", 0)
		c.Replies = []storage.Reply{reply(id, i)}
		c.Put = []storage.Message{{From: to, To: to, Name: id, Due: at(1), Body: []byte("\x00" + key)}}
		f.has(to, "x"+key, "", f.commit(c))
		f.remembers(to, c.Replies[0], true)
		wakes = append(wakes, storage.Wake{Due: at(1), Key: key})
	}
	for _, key := range keys {
		to := storage.Address{Group: group, Key: key}
		m := f.holds(to, never, "\x00"+key)[0]
		if m.From != to || m.To != to || m.Name != "/"+key[:min(len(key), 127)] || !m.Due.Equal(at(1)) {
			f.Errorf("%.20q has the message %.40q", key, m)
		}
	}
	f.wakes(never, wakes...)
}

func atomicity(f *fixture) {
	f.put(message(ann, "", atOnce, "gone"), message(ann, "", atOnce, "stays"), message(bob, "n", at(1), "named"))
	inbox := f.holds(ann, never, "gone stays")
	first := write(ann.Key, "a", "", 0)
	first.Replies, first.Done = []storage.Reply{reply("1", 0)}, []storage.Handled{{Message: inbox[0]}}
	version := f.commit(first)
	for why, spoil := range map[string]func(*storage.Change){
		"another version":               func(c *storage.Change) { c.Record.Version++ },
		"no version":                    func(c *storage.Change) { c.Record.Version = 0 },
		"another version without Write": func(c *storage.Change) { c.Write, c.Record.Version = false, version+1 },
		"no version without Write":      func(c *storage.Change) { c.Write, c.Record.Version = false, 0 },
		"a remembered reply":            func(c *storage.Change) { c.Replies = append(c.Replies, reply("1", 1)) },
		"a message that was handled":    func(c *storage.Change) { c.Done = append(c.Done, storage.Handled{Message: inbox[0]}) },
	} {
		c := write(ann.Key, "b", "m", version)
		c.Replies, c.Done = []storage.Reply{reply("2", 0)}, []storage.Handled{{Message: inbox[1]}}
		c.Cancel, c.Put = []storage.Message{message(bob, "n", atOnce, "")}, []storage.Message{message(bob, "", atOnce, "new")}
		spoil(&c)
		f.refused(why, c)
		f.has(ann, "a", "", version)
		f.remembers(ann, reply("1", 0), true)
		f.remembers(ann, reply("2", 0), false)
		f.holds(ann, never, "stays")
		f.holds(bob, never, "named")
	}
}

// fencing has the former owner commit all the time, while its successor opens the store.
func fencing(f *fixture) {
	neighbour := storage.Owner{Group: group, Unit: group + "/2", Epoch: 1}
	f.open(neighbour)
	for round := range 10 {
		former, of := f.owner, storage.Address{Group: group, Key: fmt.Sprint(round)}
		began, ended := make(chan struct{}), make(chan error)
		go func() {
			version, err := f.store.Commit(f.ctx, former, write(of.Key, "x", "", 0))
			close(began)
			for err == nil {
				version, err = f.store.Commit(f.ctx, former, write(of.Key, "x", "", version))
			}
			ended <- err
		}()
		<-began
		f.owner.Epoch++
		name, opened := f.store.Open(f.ctx, f.owner)
		found, loaded := f.store.Load(f.ctx, of)
		if err := <-ended; !errors.Is(err, storage.ErrConflict) {
			f.Fatalf("the former owner has ended with %v, wanted ErrConflict", err)
		}
		f.check(errors.Join(opened, loaded))
		f.has(of, "x", "", found.Version)
		if _, err := f.store.Open(f.ctx, former); !errors.Is(err, storage.ErrConflict) {
			f.Errorf("the former owner opens again: %v, wanted ErrConflict", err)
		}
		if name != f.name || f.open(f.owner) != f.name {
			f.Errorf("the store %q is now called %q", f.name, name)
		}
	}
	_, err := f.store.Commit(f.ctx, neighbour, write(bob.Key, "x", "", 0))
	f.check(err)
}

func races(f *fixture) {
	f.put(message(bob, "", atOnce, "m"))
	version := f.commit(write("old", "x", "", 0))
	for what, c := range map[string]storage.Change{
		"a new record": write("new", "x", "", 0),
		"a record":     write("old", "y", "", version),
		"a reply":      {Key: ann.Key, Replies: []storage.Reply{reply("1", 0)}},
		"a message":    done(f.holds(bob, never, "m")[0], atOnce),
	} {
		witness := storage.Address{Group: group, Key: what}
		c.Put = []storage.Message{message(witness, "", atOnce, "once")}
		var (
			all sync.WaitGroup
			won atomic.Int32
		)
		for range 8 {
			all.Go(func() {
				if _, err := f.store.Commit(f.ctx, f.owner, c); err == nil {
					won.Add(1)
				} else if !errors.Is(err, storage.ErrConflict) {
					f.Errorf("%s: %v", what, err)
				}
			})
		}
		if all.Wait(); won.Load() != 1 {
			f.Errorf("%s: %d commits have succeeded", what, won.Load())
		}
		f.holds(witness, never, "once")
	}
}

func replies(f *fixture) {
	var all []storage.Reply
	for i := range 1200 {
		all = append(all, reply(fmt.Sprint(i), i))
	}
	for some := range slices.Chunk(all, 50) {
		f.commit(storage.Change{Key: ann.Key, Replies: some})
	}
	f.remembers(bob, all[0], false)
	other := storage.Owner{Group: "orders", Unit: "orders", Epoch: 1}
	f.open(other)
	f.check(f.store.Forget(f.ctx, other, never))
	f.remembers(ann, all[0], true)
	f.check(f.store.Forget(f.ctx, f.owner, at(1150)))
	for _, i := range []int{0, 500, 999, 1000, 1149, 1150, 1199} {
		f.remembers(ann, all[i], i >= 1150)
	}
	f.commit(storage.Change{Key: ann.Key, Replies: all[:1]})
}

func order(f *fixture) {
	f.put(message(bob, "", at(3), "third"), message(bob, "n", at(2), "second"), message(bob, "", at(1), "first"), message(ann, "", at(2), "own"))
	f.put(message(storage.Address{Group: "orders", Key: bob.Key}, "", atOnce, "elsewhere"))
	var sent []string
	for i := range 6 {
		sent = append(sent, fmt.Sprint(9-i), fmt.Sprint(i+20))
		f.put(message(bob, "", atOnce, sent[2*i]), message(bob, "", atOnce, sent[2*i+1]))
		f.owner.Epoch++
		f.open(f.owner)
	}
	now := strings.Join(sent, " ")
	f.holds(bob, at(2).Add(-time.Microsecond), now+" first")
	inbox := f.holds(bob, at(3), now+" first second third")
	f.holds(storage.Address{Group: "orders", Key: bob.Key}, at(0), "elsewhere")
	f.wakes(at(0), storage.Wake{Key: bob.Key})
	f.wakes(at(2), storage.Wake{Key: bob.Key}, storage.Wake{Due: at(1), Key: bob.Key}, storage.Wake{Due: at(2), Key: ann.Key}, storage.Wake{Due: at(2), Key: bob.Key})

	f.commit(done(inbox[0], atOnce))
	page, err := f.store.Inbox(f.ctx, storage.InboxQuery{To: bob, Until: never, After: &inbox[0], Limit: 1})
	if err != nil || len(page) != 1 || page[0].Ref != inbox[1].Ref {
		f.Errorf("after an erased message come %q, %v", page, err)
	}
	f.commit(done(inbox[1], at(9)))
	f.refused("a message that was put off", done(inbox[1], atOnce))
	for _, m := range inbox[2:] {
		f.commit(done(m, atOnce))
	}
	f.holds(bob, never, sent[1])
	f.wakes(never, storage.Wake{Due: at(2), Key: ann.Key}, storage.Wake{Due: at(9), Key: bob.Key})
}

func named(f *fixture) {
	ofBob := storage.Message{From: bob, To: bob, Name: "n", Due: at(50), Body: []byte("own")}
	f.commit(storage.Change{Key: bob.Key, Put: []storage.Message{ofBob}})
	f.put(message(bob, "n", at(1), "a"))
	replaced := f.holds(bob, never, "a own")[0]
	f.put(message(bob, "n", at(7), "b"), message(bob, "n", at(1), "c"))
	f.refused("a replaced message", done(replaced, atOnce))
	f.commit(done(f.holds(bob, never, "c own")[0], at(2)))
	if again := f.holds(bob, at(2), "c")[0]; again.Name != "n" || again.From != ann {
		f.Errorf("it is repeated as %q", again)
	}
	f.wakes(never, storage.Wake{Due: at(2), Key: bob.Key}, storage.Wake{Due: at(50), Key: bob.Key})
	f.commit(storage.Change{Key: ann.Key, Cancel: []storage.Message{message(bob, "n", atOnce, ""), message(bob, "none", atOnce, "")}})

	c := done(f.holds(bob, never, "own")[0], at(60))
	ofBob.Due, ofBob.Body = at(70), []byte("last")
	c.Cancel, c.Put = []storage.Message{ofBob}, []storage.Message{ofBob}
	f.commit(c)
	f.wakes(never, storage.Wake{Due: at(70), Key: bob.Key})
	c = done(f.holds(bob, never, "last")[0], at(80))
	c.Cancel = []storage.Message{ofBob}
	f.commit(c)
	f.holds(bob, never, "")
	f.wakes(never)
}

// replaceWhileHandled has a receiver repeat a message while its sender replaces it. The sender never fails, and always has the last word.
func replaceWhileHandled(f *fixture) {
	for round := range 30 {
		f.put(message(bob, "n", at(1), "old"))
		m := f.holds(bob, never, "old")[0]
		handled := make(chan error)
		go func() {
			_, err := f.store.Commit(f.ctx, f.owner, done(m, at(2)))
			handled <- err
		}()
		time.Sleep(time.Duration(round%3) * 100 * time.Microsecond)
		_, err := f.store.Commit(f.ctx, f.owner, storage.Change{Key: ann.Key, Put: []storage.Message{message(bob, "n", at(3), "new")}})
		if err := <-handled; err != nil && !errors.Is(err, storage.ErrConflict) {
			f.Error(err)
		}
		f.check(err)
		f.holds(bob, never, "new")
		f.wakes(never, storage.Wake{Due: at(3), Key: bob.Key})
	}
}

func timedPage(f *fixture) {
	undelayed, timed := storage.Message{From: ann, To: bob, Body: []byte("now")}, storage.Message{From: ann, To: bob, Due: at(1), Body: []byte("later")}
	f.commit(storage.Change{Key: ann.Key, Put: []storage.Message{timed, undelayed, undelayed}})
	for _, after := range f.inbox(bob, never) {
		after.Due = time.UnixMicro(1)
		page, err := f.store.Inbox(f.ctx, storage.InboxQuery{To: bob, Until: never, After: &after, Limit: 3})
		if err != nil || len(page) != 1 || string(page[0].Body) != "later" {
			f.Errorf("%+v, %v; wanted the message with a time", page, err)
		}
	}
}

func redaction(f *fixture) {
	store, is := f.store.(storage.Redactor)
	if !is {
		return
	}
	first, second, blank := reply("1", 1), reply("2", 2), reply("", 3)
	f.commit(storage.Change{Key: ann.Key, Replies: []storage.Reply{first, second}})
	f.commit(storage.Change{Key: ann.Key + "/1", Replies: []storage.Reply{first}})
	f.check(store.Redact(f.ctx, f.owner, ann.Key, blank.Value))
	f.remembers(storage.Address{Group: group, Key: ann.Key + "/1"}, first, true)
	for _, blank.ID = range []string{first.ID, second.ID} {
		f.remembers(ann, blank, true)
	}
}

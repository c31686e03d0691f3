package storetest

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity/storage"
)

// tables are the data of a Memory.
type tables struct {
	cluster int64
	numbers uint64 // the latest version or reference
	epochs  map[string]uint64
	records map[storage.Address]storage.Record
	replies map[replyID]storage.Reply
	inboxes map[storage.Address][]storage.Message // each in its order
}

type replyID struct {
	of storage.Address
	id string
}

func newTables() *tables {
	return &tables{
		epochs: map[string]uint64{}, records: map[storage.Address]storage.Record{},
		replies: map[replyID]storage.Reply{}, inboxes: map[storage.Address][]storage.Message{},
	}
}

func (t *tables) clone() *tables {
	c := *t
	c.epochs, c.records, c.replies, c.inboxes = maps.Clone(t.epochs), maps.Clone(t.records), maps.Clone(t.replies), maps.Clone(t.inboxes)
	for to, inbox := range c.inboxes {
		c.inboxes[to] = slices.Clone(inbox)
	}
	return &c
}

func (t *tables) open(owner storage.Owner, cluster int64) error {
	switch {
	case cluster != 0 && t.cluster != 0 && cluster != t.cluster:
		return fmt.Errorf("%w: it belongs to another cluster; make a new one for each run", storage.ErrUnavailable)
	case t.epochs[owner.Unit] > owner.Epoch:
		return fmt.Errorf("%w: a later epoch of %s has opened the store", storage.ErrConflict, owner.Unit)
	}
	t.cluster, t.epochs[owner.Unit] = cmp.Or(t.cluster, cluster), owner.Epoch
	return nil
}

func (t *tables) checkEpoch(owner storage.Owner) error {
	if epoch := t.epochs[owner.Unit]; epoch != owner.Epoch {
		return fmt.Errorf("%w: %s has the epoch %d, not %d", storage.ErrConflict, owner.Unit, epoch, owner.Epoch)
	}
	return nil
}

func (t *tables) check(of storage.Address, c storage.Change) error {
	if t.records[of].Version != c.Record.Version {
		return fmt.Errorf("%w: the record no longer has the version %d", storage.ErrConflict, c.Record.Version)
	}
	for _, r := range c.Replies {
		if _, has := t.replies[replyID{of, r.ID}]; has {
			return fmt.Errorf("%w: a reply to %q is remembered", storage.ErrConflict, r.ID)
		}
	}
	for _, done := range c.Done {
		m, inbox := done.Message, t.inboxes[done.Message.To]
		if i, has := slices.BinarySearchFunc(inbox, m, inboxOrder); !has || (m.Proof != "" && m.Proof != string(inbox[i].Body)) {
			return fmt.Errorf("%w: the message has changed", storage.ErrConflict)
		}
	}
	return nil
}

func (t *tables) commit(owner storage.Owner, c storage.Change) (version uint64, err error) {
	of := storage.Address{Group: owner.Group, Key: c.Key}
	if err := cmp.Or(t.checkEpoch(owner), t.check(of, c)); err != nil {
		return 0, err
	}
	if c.Write {
		t.write(of, c.Record)
	}
	for _, r := range c.Replies {
		r.Value = bytes.Clone(r.Value)
		t.replies[replyID{of, r.ID}] = r
	}
	for _, done := range c.Done {
		t.erase(done.Message.To, func(m storage.Message) bool { return m.Ref == done.Message.Ref })
		if again := done.Message; !done.Again.IsZero() {
			again.Due = done.Again
			t.put(again)
		}
	}
	for _, m := range c.Cancel {
		t.cancel(m)
	}
	for _, m := range c.Put {
		t.cancel(m)
		t.put(m)
	}
	return t.records[of].Version, nil
}

func (t *tables) write(of storage.Address, r storage.Record) {
	if len(r.State) == 0 && len(r.Machine) == 0 {
		delete(t.records, of)
		return
	}
	t.numbers++
	t.records[of] = storage.Record{State: bytes.Clone(r.State), Machine: bytes.Clone(r.Machine), Version: t.numbers}
}

func (t *tables) cancel(named storage.Message) {
	if named.Name != "" {
		t.erase(named.To, func(m storage.Message) bool { return m.From == named.From && m.Name == named.Name })
	}
}

func (t *tables) erase(to storage.Address, matches func(storage.Message) bool) {
	t.inboxes[to] = slices.DeleteFunc(t.inboxes[to], matches)
	if len(t.inboxes[to]) == 0 {
		delete(t.inboxes, to)
	}
}

func (t *tables) put(m storage.Message) {
	t.numbers++
	m.Ref, m.Proof, m.Body = fmt.Sprintf("%020d", t.numbers), "", bytes.Clone(m.Body)
	i, _ := slices.BinarySearchFunc(t.inboxes[m.To], m, inboxOrder)
	t.inboxes[m.To] = slices.Insert(t.inboxes[m.To], i, m)
}

func inboxOrder(a, b storage.Message) int {
	return cmp.Or(a.Due.Compare(b.Due), strings.Compare(a.Ref, b.Ref))
}

func (t *tables) inbox(q storage.InboxQuery) (page []storage.Message) {
	for _, m := range t.inboxes[q.To] {
		if len(page) == q.Limit || m.Due.After(q.Until) {
			break
		}
		if q.After == nil || inboxOrder(*q.After, m) < 0 {
			m.Proof = string(m.Body)
			page = append(page, m)
		}
	}
	return page
}

func wakeOrder(a, b storage.Wake) int {
	return cmp.Or(a.Due.Compare(b.Due), strings.Compare(a.Key, b.Key))
}

func (t *tables) due(q storage.DueQuery) (page []storage.Wake) {
	for to, inbox := range t.inboxes {
		for _, m := range inbox {
			w := storage.Wake{Due: m.Due, Key: to.Key}
			if to.Group != q.Group || m.Due.After(q.Until) {
				break
			}
			if q.After == nil || wakeOrder(*q.After, w) < 0 {
				page = append(page, w)
			}
		}
	}
	slices.SortFunc(page, wakeOrder)
	page = slices.CompactFunc(page, func(a, b storage.Wake) bool { return wakeOrder(a, b) == 0 })
	return page[:min(len(page), q.Limit)]
}

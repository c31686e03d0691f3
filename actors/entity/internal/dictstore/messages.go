package dictstore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// These keys are a stored format. A message has two: one in the inbox of its receiver, and an empty one in the index of the group.
//
//	entity/GROUP/machine/KEY                   Record.Machine
//	entity/GROUP/inbox/LENGTH/KEY/ID           a message; LENGTH is that of KEY
//	entity/GROUP/due/DUE/LENGTH/KEY/ID         DUE is in microseconds, as 16 hexadecimal digits
//
// The ID of a named message is "n" and a hash of its sender and name. That of another is "u", its DUE, a number that rises, and a hash
// that makes it unique. The value is DUE as a varint, the sender's group and key and the name, each after its length, and the body.
const (
	namedID   = "n"
	unnamedID = "u"
	hexDigits = 16
)

func (p Prefix) machine(key string) string { return string(p) + entitylayout.Machines + key }

func (p Prefix) inbox(key string) string { return p.Inboxes() + sized(key) }

// Index begins the keys that order the group's messages by their time.
func (p Prefix) Index() string { return string(p) + entitylayout.Index }

func (p Prefix) wake(due time.Time, key string) string {
	return p.Index() + Hex(timing.Micros(due)) + "/" + sized(key)
}

func sized(key string) string { return strconv.Itoa(len(key)) + "/" + key + "/" }

// Hex returns a number in 16 hexadecimal digits.
func Hex(n uint64) string { return hex.EncodeToString(binary.BigEndian.AppendUint64(nil, n)) }

// AppendTexts appends each text after its length.
func AppendTexts(b []byte, texts ...string) []byte {
	for _, text := range texts {
		b = append(binary.AppendUvarint(b, uint64(len(text))), text...)
	}
	return b
}

func idOfName(m storage.Message) string {
	sum := sha256.Sum256(AppendTexts(nil, m.From.Group, m.From.Key, m.Name))
	return namedID + hex.EncodeToString(sum[:16])
}

// EncodeMessage returns the value under which a message is stored. It has neither the receiver nor Ref.
func EncodeMessage(m storage.Message) []byte {
	return append(AppendTexts(binary.AppendUvarint(nil, timing.Micros(m.Due)), m.From.Group, m.From.Key, m.Name), m.Body...)
}

// decodeStored reads an entry of an inbox. A damaged one comes back without sender and body, so that it fails as a message and holds up
// no other key.
func decodeStored(to storage.Address, id string, e gdict.Entry) storage.Message {
	m := storage.Message{To: to, Ref: id + "@" + strconv.FormatUint(e.Rev, 10)}
	micros, n := binary.Uvarint(e.Value)
	if n <= 0 {
		return m
	}
	m.Due = timing.FromMicros(micros)
	rest := e.Value[n:]
	var texts [3]string
	for i := range texts {
		length, n := binary.Uvarint(rest)
		if n <= 0 || length > uint64(len(rest)-n) {
			return m
		}
		texts[i], rest = string(rest[n:n+int(length)]), rest[n+int(length):]
	}
	m.From, m.Name, m.Body = storage.Address{Group: texts[0], Key: texts[1]}, texts[2], rest
	return m
}

func idOfRef(ref string) string {
	id, _, _ := strings.Cut(ref, "@")
	return id
}

// addMessages adds the messages that a change cancels and puts.
func (s *Store) addMessages(t *txn, owner storage.Owner, c storage.Change) error {
	for _, m := range c.Cancel {
		id := idOfName(m)
		t.unindex(m.To, id)
		t.ops = append(t.ops, gdict.Erase(PrefixOf(m.To.Group).inbox(m.To.Key)+id))
	}
	for i, m := range c.Put {
		if m.To.Group != owner.Group {
			if err := t.expectDictionary(m.To.Group); err != nil {
				return err
			}
		}
		if m.Name != "" {
			id := idOfName(m)
			t.unindex(m.To, id)
			t.put(m, id)
			continue
		}
		unique := Hash(fmt.Sprint(owner.Unit, " ", owner.Epoch, " ", s.puts.Add(1)))
		t.put(m, unnamedID+Hex(timing.Micros(m.Due))+Hex(t.nextNumber(m)+uint64(i))+Hex(unique))
	}
	return nil
}

// expectDictionary declares the dictionary for a receiving group that has declared no store. If that group is declaring another at this
// moment, one of the two writes fails, and its writer sees the other.
func (t *txn) expectDictionary(group string) error {
	key := PrefixOf(group).Store()
	declared, has := t.view.Find(key)
	if len(declared.Value) > 0 {
		return fmt.Errorf("%w: the group %s has begun to use %s", storage.ErrConflict, group, declared.Value)
	}
	if has || slices.ContainsFunc(t.guessed, func(e gdict.Entry) bool { return e.Key == key }) {
		return nil
	}
	t.conds, t.ops = append(t.conds, gdict.RevIs(key, 0)), append(t.ops, gdict.Store(key, nil))
	t.guessed = append(t.guessed, gdict.Entry{Key: key})
	return nil
}

func lastOfSameDue(m storage.Message) gdict.Range {
	return gdict.Range{Prefix: PrefixOf(m.To.Group).inbox(m.To.Key) + unnamedID + Hex(timing.Micros(m.Due)), Reverse: true, Limit: 1}
}

// dependencies returns what addMessages has to know of the stored messages. Messages with a delay have no order, so any number will do.
func dependencies(c storage.Change) (ranges []entitydata.Range) {
	isAsked := map[storage.Address]bool{}
	for _, m := range slices.Concat(c.Cancel, c.Put) {
		switch {
		case m.Name != "":
			ranges = append(ranges, rangeOfKey(PrefixOf(m.To.Group).inbox(m.To.Key)+idOfName(m)))
		case m.Due.IsZero() && !isAsked[m.To]:
			isAsked[m.To] = true
			ranges = append(ranges, remoteRange(lastOfSameDue(m), keysOnly))
		}
	}
	return ranges
}

// nextNumber returns a number above those of the sender's earlier messages that are still in the inbox. Revisions alone would do, but a
// cluster that is restored from a backup begins them anew.
func (t *txn) nextNumber(m storage.Message) uint64 {
	number := t.view.Rev()
	sameDue := lastOfSameDue(m)
	for last := range t.data.Scan(sameDue) {
		digits := last.Key[len(sameDue.Prefix):]
		if n, err := strconv.ParseUint(digits[:min(len(digits), hexDigits)], 16, 64); err == nil {
			number = max(number, n+1)
		}
	}
	return number
}

func (t *txn) handled(h storage.Handled) error {
	m, keys := h.Message, PrefixOf(h.Message.To.Group)
	id, revision, _ := strings.Cut(m.Ref, "@")
	rev, err := strconv.ParseUint(revision, 10, 64)
	if err != nil || rev == 0 {
		return fmt.Errorf("%w: no message has the reference %q", storage.ErrConflict, m.Ref)
	}
	key := keys.inbox(m.To.Key) + id
	t.conds = append(t.conds, gdict.RevIs(key, rev))
	t.ops = append(t.ops, gdict.Erase(keys.wake(m.Due, m.To.Key)+id))
	t.setIndexed(key, id, "")
	named := strings.HasPrefix(id, namedID)
	if h.Again.IsZero() || !named {
		t.ops = append(t.ops, gdict.Erase(key))
	}
	if h.Again.IsZero() {
		return nil
	}
	m.Due = h.Again
	if !named {
		id = unnamedID + Hex(timing.Micros(m.Due)) + id[min(len(id), len(unnamedID)+hexDigits):]
	}
	t.put(m, id)
	return nil
}

func (t *txn) put(m storage.Message, id string) {
	keys := PrefixOf(m.To.Group)
	key, wake := keys.inbox(m.To.Key)+id, keys.wake(m.Due, m.To.Key)+id
	t.ops = append(t.ops, gdict.Store(key, EncodeMessage(m)), gdict.Store(wake, nil))
	t.setIndexed(key, id, wake)
}

func (t *txn) setIndexed(key, id, wake string) {
	if !strings.HasPrefix(id, namedID) {
		return
	}
	if t.indexed == nil {
		t.indexed = map[string]string{}
	}
	t.indexed[key] = wake
}

// unindex removes a named message from the index, if there is one.
func (t *txn) unindex(to storage.Address, id string) {
	keys := PrefixOf(to.Group)
	key := keys.inbox(to.Key) + id
	wake, known := t.indexed[key]
	if !known {
		stored, has := t.data.Find(key)
		t.conds = append(t.conds, gdict.RevIs(key, stored.Rev))
		t.guessed = append(t.guessed, gdict.Entry{Key: key, Rev: stored.Rev})
		if has {
			wake = keys.wake(decodeStored(to, id, stored).Due, to.Key) + id
		}
	}
	if wake != "" {
		t.ops = append(t.ops, gdict.Erase(wake))
	}
	t.setIndexed(key, id, "")
}

// Due implements storage.Store.
func (s *Store) Due(ctx context.Context, q storage.DueQuery) ([]storage.Wake, error) {
	return s.DueAmong(ctx, q, 0, nil)
}

// DueAmong is Due for a caller that needs only the keys of some sorted numbers among so many copies. It may return others too.
func (s *Store) DueAmong(ctx context.Context, q storage.DueQuery, copies int32, numbers []int32) (page []storage.Wake, err error) {
	keys := PrefixOf(q.Group)
	rest := gdict.Range{Prefix: keys.Index(), To: keys.Index() + Hex(timing.Micros(q.Until)+1), Limit: q.Limit}
	if q.After != nil {
		rest.From = entitydata.After(keys.wake(q.After.Due, q.After.Key))
	}
	for searches := true; searches; {
		searches = false
		for e, err := range s.scan(ctx, rest, entitydata.Filter{OnePerWake: true, Copies: copies, Numbers: numbers}) {
			if err != nil {
				return nil, err
			}
			isRepeated := e.Key < rest.From
			if isRepeated && !s.IsRemote() { // a new search skips the further messages with this key and due time
				searches = true
				break
			}
			if wake, ok := parseWake(e.Key[len(rest.Prefix):]); ok && !isRepeated {
				page = append(page, wake)
				rest.From = entitydata.After(keys.wake(wake.Due, wake.Key))
			}
			if len(page) == q.Limit {
				break
			}
		}
	}
	return page, nil
}

func parseWake(text string) (storage.Wake, bool) {
	due, text, _ := strings.Cut(text, "/")
	size, text, _ := strings.Cut(text, "/")
	micros, err1 := strconv.ParseUint(due, 16, 63)
	length, err2 := strconv.ParseUint(size, 10, 16)
	if err1 != nil || err2 != nil || int(length) > len(text) {
		return storage.Wake{}, false
	}
	return storage.Wake{Due: timing.FromMicros(micros), Key: text[:length]}, true
}

package moving

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
)

const (
	importItems = 4000    // of one Import
	importBytes = 4 << 20 // about as many of their values
)

// An itemID names an item within a store.
type itemID struct {
	of    storage.Address
	reply string
	kind  storage.ItemKind
}

func idOfItem(item storage.Item) itemID {
	return itemID{of: item.Of, reply: item.Reply.ID, kind: item.Kind}
}

// A fingerprint is the same for equal items of any two stores.
type fingerprint [16]byte

// A fingerprinter keeps its buffer from one item to the next.
type fingerprinter struct{ buf []byte }

// of returns the size of the item too.
func (f *fingerprinter) of(item storage.Item) (fingerprint, int) {
	b := f.buf[:0]
	for _, field := range [][]byte{item.Record.State, item.Record.Machine, item.Reply.Value} {
		b = append(binary.AppendUvarint(b, uint64(len(field))), field...)
	}
	var timed []string // stores order those of one time as they like
	for _, m := range item.Inbox {
		if m.Due.IsZero() {
			b = dictstore.AppendTexts(b, string(dictstore.EncodeMessage(m)))
		} else {
			timed = append(timed, string(dictstore.EncodeMessage(m)))
		}
	}
	slices.Sort(timed)
	f.buf = dictstore.AppendTexts(b, timed...)
	sum := sha256.Sum256(f.buf)
	return fingerprint(sum[:16]), len(f.buf)
}

// A pass makes the groups in a target equal to those in a source. It holds a fingerprint for each item of the target, and one batch.
type pass struct {
	source, target storage.BulkStore
	owner          storage.Owner
	groups         []string
	advanced       func() // called whenever a store has answered

	unmatched map[itemID]fingerprint // the items of the target that the source has not shown so far
	batch     []storage.Item
	bytes     int
}

func (p *pass) readTarget(ctx context.Context) error {
	var f fingerprinter
	p.unmatched = map[itemID]fingerprint{}
	return p.target.Export(ctx, p.groups, func(item storage.Item) error {
		p.advanced()
		p.unmatched[idOfItem(item)], _ = f.of(item)
		return nil
	})
}

// copy follows readTarget. It returns how many items the source has.
func (p *pass) copy(ctx context.Context) (items int, err error) {
	var f fingerprinter
	err = p.source.Export(ctx, p.groups, func(item storage.Item) error {
		p.advanced()
		items++
		id := idOfItem(item)
		had, has := p.unmatched[id]
		delete(p.unmatched, id)
		sum, size := f.of(item)
		if has && had == sum {
			return nil
		}
		return p.add(ctx, item, size)
	})
	for id := range p.unmatched {
		if err != nil {
			break
		}
		err = p.add(ctx, storage.Item{Of: id.of, Kind: id.kind, Reply: storage.Reply{ID: id.reply}}, 0)
	}
	if err != nil {
		return 0, err
	}
	return items, p.flush(ctx)
}

func (p *pass) add(ctx context.Context, item storage.Item, size int) error {
	p.batch, p.bytes = append(p.batch, item), p.bytes+size
	if len(p.batch) < importItems && p.bytes < importBytes {
		return nil
	}
	return p.flush(ctx)
}

func (p *pass) flush(ctx context.Context) error {
	if len(p.batch) == 0 {
		return nil
	}
	err := p.target.Import(ctx, p.owner, p.batch)
	p.batch, p.bytes = nil, 0
	p.advanced()
	return err
}

var errFound = errors.New("found")

// anyInTarget describes one item of the target, if it has any.
func (p *pass) anyInTarget(ctx context.Context) (found string, err error) {
	err = p.target.Export(ctx, p.groups, func(item storage.Item) error {
		found = fmt.Sprintf("data of the key %.64q of %s", item.Of.Key, item.Of.Group)
		return errFound
	})
	if found != "" {
		return found, nil
	}
	return "", err
}

// carryNotes gives the copies of failed messages the notes of their originals, so that a parked message stays parked. A unit erases the
// notes whose messages it does not find.
func (p *pass) carryNotes(ctx context.Context, dict *dictstore.Store) error {
	view, batch := dict.View(), dict.Batch()
	for _, group := range p.groups {
		notes := dictstore.PrefixOf(group).Notes()
		for keys := range slices.Chunk(delivery.NotedKeys(view, notes), inboxesAtOnce) {
			copies, err := p.copiesOfAll(ctx, group, keys)
			if err != nil {
				return err
			}
			for original, copied := range copies {
				note, has := view.Find(notes + string(original))
				if !has {
					continue
				}
				if err := batch.Put(ctx, notes+string(copied), note.Value); err != nil {
					return err
				}
			}
		}
	}
	return batch.Flush(ctx)
}

// inboxesAtOnce is how many inboxes carryNotes reads together. Calls wait meanwhile, and a store can merge those reads.
const inboxesAtOnce = 128

func (p *pass) copiesOfAll(ctx context.Context, group string, keys []string) (map[delivery.ID]delivery.ID, error) {
	var reading sync.WaitGroup
	found, errs := make([]map[delivery.ID]delivery.ID, len(keys)), make([]error, len(keys))
	for i, key := range keys {
		reading.Go(func() { found[i], errs[i] = p.copiesOf(ctx, storage.Address{Group: group, Key: key}) })
	}
	reading.Wait()
	p.advanced()
	all := map[delivery.ID]delivery.ID{}
	for _, ids := range found {
		maps.Copy(all, ids)
	}
	return all, cmp.Or(errs...)
}

// copiesOf returns the id that each message of a key has in the target. Equal messages are paired in their order.
func (p *pass) copiesOf(ctx context.Context, to storage.Address) (map[delivery.ID]delivery.ID, error) {
	originals, err := wholeInbox(ctx, p.source, to)
	if err != nil {
		return nil, err
	}
	copied, err := wholeInbox(ctx, p.target, to)
	if err != nil {
		return nil, err
	}
	if len(copied) != len(originals) {
		return nil, fmt.Errorf("the messages of %.64q have changed during the pause", to.Key)
	}
	ids := make(map[delivery.ID]delivery.ID, len(originals))
	for i, m := range originals {
		ids[delivery.IDOf(m)] = delivery.IDOf(copied[i])
	}
	return ids, nil
}

// wholeInbox returns the messages in an order that is the same for all stores.
func wholeInbox(ctx context.Context, store storage.Store, to storage.Address) (all []storage.Message, err error) {
	for q := (storage.InboxQuery{To: to, Until: timing.EndOfTime, Limit: importItems}); ; q.After = &all[len(all)-1] {
		page, err := store.Inbox(ctx, q)
		if err != nil {
			return nil, err
		}
		if all = append(all, page...); len(page) < q.Limit {
			break
		}
	}
	slices.SortStableFunc(all, func(a, b storage.Message) int {
		if a.Due.IsZero() && b.Due.IsZero() {
			return 0
		}
		return strings.Compare(string(dictstore.EncodeMessage(a)), string(dictstore.EncodeMessage(b)))
	})
	return all, nil
}

// stallAfter is for how long the stores of a move may be silent.
const stallAfter = 30 * time.Second

var errStalled = fmt.Errorf("the store has not answered for %v", stallAfter)

// untilStalled returns a context that ends unless advanced is called again and again.
func untilStalled(ctx context.Context) (_ context.Context, advanced, end func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(stallAfter, func() { cancel(errStalled) })
	return ctx, func() { timer.Reset(stallAfter) }, func() {
		timer.Stop()
		cancel(nil)
	}
}

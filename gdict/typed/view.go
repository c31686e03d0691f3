package typed

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"unsafe"

	"github.com/gendac/gendac/gdict"
)

// keyBuffers hold encoded keys during a lookup, so that a local read allocates nothing except what its codec does.
var keyBuffers = sync.Pool{New: func() any { return new(make([]byte, 0, 256)) }}

// A View is a gdict.View of the entries of a Dict. It never changes.
type View[K, V any] struct {
	dict *part[K, V]
	view gdict.View
}

// At shows the entries of d in a view of the same dictionary.
func (d *part[K, V]) At(v gdict.View) View[K, V] { return View[K, V]{d, v} }

// View returns what this member has now.
func (d *Dict[K, V]) View() View[K, V] { return d.At(d.dict.View()) }

// Read is gdict.Dict.Read.
func (d *Dict[K, V]) Read(ctx context.Context, level gdict.Level) (View[K, V], error) {
	v, err := d.dict.Read(ctx, level)
	return d.At(v), err
}

// Find is View.Find of what this member has now.
func (d *Dict[K, V]) Find(key K) (e Entry[K, V], found bool, err error) { return d.View().Find(key) }

// Fetch is View.Fetch of what this member has now.
func (d *Dict[K, V]) Fetch(key K) (Entry[K, V], error) { return d.View().Fetch(key) }

// All is View.All of what this member has now.
func (d *Dict[K, V]) All() iter.Seq2[Entry[K, V], error] { return d.View().All() }

// Scan is View.Scan of what this member has now.
func (d *Dict[K, V]) Scan(r Range[K]) iter.Seq2[Entry[K, V], error] { return d.View().Scan(r) }

// ToList is View.ToList of what this member has now.
func (d *Dict[K, V]) ToList() ([]Entry[K, V], error) { return d.View().ToList() }

// Rev is gdict.View.Rev.
func (v View[K, V]) Rev() uint64 { return v.view.Rev() }

// Find returns the entry of key. Its errors are *CodecError, and gdict.ErrNotFollowed on a thin member. Found is true also for an entry
// whose value cannot be decoded.
func (v View[K, V]) Find(key K) (e Entry[K, V], found bool, err error) {
	buffer, _ := keyBuffers.Get().(*[]byte) // the pool holds nothing else
	k, err := v.dict.appendKey((*buffer)[:0], key)
	var raw gdict.Entry
	if err == nil {
		raw, found, err = v.find(unsafe.String(unsafe.SliceData(k), len(k))) // find does not keep the key
	}
	*buffer = k
	keyBuffers.Put(buffer)
	if !found {
		return e, false, err
	}
	e.Key, e.Rev = key, raw.Rev
	e.Value, err = v.dict.decodeValue(raw)
	return e, true, err
}

// find looks up an encoded key.
func (v View[K, V]) find(key string) (raw gdict.Entry, found bool, err error) {
	if v.view.Follows(key) {
		raw, found = v.view.Find(key)
		return raw, found, nil
	}
	raw, err = v.view.Fetch(key)
	if errors.Is(err, gdict.ErrNotFound) {
		return raw, false, nil
	}
	return raw, err == nil, err
}

// Fetch is Find, but if key has no entry it returns an error that names the key and wraps gdict.ErrNotFound.
func (v View[K, V]) Fetch(key K) (Entry[K, V], error) {
	e, found, err := v.Find(key)
	if err == nil && !found {
		name, err := v.dict.Key(key)
		if err != nil {
			return e, err
		}
		return e, fmt.Errorf("%w: %.64q", gdict.ErrNotFound, name)
	}
	return e, err
}

// IsKey tells whether key has an entry. It does not decode the value; its errors are those of Find.
func (v View[K, V]) IsKey(key K) (bool, error) {
	k, err := v.dict.Key(key)
	if err != nil {
		return false, err
	}
	_, found, err := v.find(k)
	return found, err
}

// FetchOwner is gdict.View.FetchOwner. Its errors are those of Find.
func (v View[K, V]) FetchOwner(key K) (owner gdict.Owner, owned bool, err error) {
	k, err := v.dict.Key(key)
	if err != nil {
		return gdict.Owner{}, false, err
	}
	return v.view.FetchOwner(k)
}

// FetchKeys yields the keys in the order of All. It does not decode the values.
func (v View[K, V]) FetchKeys() iter.Seq2[K, error] {
	return func(yield func(K, error) bool) {
		for raw, err := range v.view.ScanContext(context.Background(), gdict.Range{Prefix: v.dict.prefix}) {
			if err != nil {
				var none K
				yield(none, err)
				return
			}
			if !yield(v.dict.decodeKey(raw.Key)) {
				return
			}
		}
	}
}

// Filter is All without the entries for which keep is false. An entry that cannot be decoded comes with its *CodecError, and
// keep is not called for it.
func (v View[K, V]) Filter(keep func(Entry[K, V]) bool) iter.Seq2[Entry[K, V], error] {
	return func(yield func(Entry[K, V], error) bool) {
		for e, err := range v.All() {
			if (err != nil || keep(e)) && !yield(e, err) {
				return
			}
		}
	}
}

// ToList returns the entries in the order of their encoded keys. Entries that cannot be decoded are left out, and the error is
// the *CodecError of the first; All shows each. With gdict.ErrNotFollowed there are no entries.
func (v View[K, V]) ToList() (entries []Entry[K, V], err error) {
	entries = slices.Collect(Decoded(v.All(), &err))
	if errors.Is(err, gdict.ErrNotFollowed) {
		return nil, err
	}
	return entries, err
}

// Decoded yields the elements of seq that have no error, so that they can be collected or given to gdict.Fold and gdict.Map.
// After the loop, failed is the first error of the others, or nil. But gdict.ErrNotFollowed, which ends a sequence early, comes before any:
//
//	sum := gdict.Fold(typed.Decoded(prices.All(), &err), 0, func(sum int64, e typed.Entry[string, int64]) int64 { return sum + e.Value })
func Decoded[E any](seq iter.Seq2[E, error], failed *error) iter.Seq[E] {
	return func(yield func(E) bool) {
		*failed = nil
		for element, err := range seq {
			if err != nil {
				if *failed == nil || errors.Is(err, gdict.ErrNotFollowed) {
					*failed = err
				}
				continue
			}
			if !yield(element) {
				return
			}
		}
	}
}

// All yields the entries in the order of their encoded keys. An entry that cannot be decoded comes with a *CodecError and with
// what could be decoded of it, and the loop goes on.
func (v View[K, V]) All() iter.Seq2[Entry[K, V], error] { return v.Scan(Range[K]{}) }

// A Range picks keys. The zero Range is all of them in ascending order.
type Range[K any] struct {
	Prefix  *K   // the keys whose bytes begin with its bytes, for strings and byte slices; nil: all
	From    *K   // the least key, itself included; nil: from the first
	To      *K   // the key before which the range ends; nil: to the last
	Limit   int  // how many entries at most; zero: all
	Reverse bool // in descending order
}

// Scan is All for the keys within r. If a bound of r cannot be encoded, Scan yields only that error.
// On a thin member, the sequence may end with gdict.ErrNotFollowed.
func (v View[K, V]) Scan(r Range[K]) iter.Seq2[Entry[K, V], error] {
	return v.ScanContext(context.Background(), r)
}

// ScanContext is Scan with a context for the requests of a thin member.
func (v View[K, V]) ScanContext(ctx context.Context, r Range[K]) iter.Seq2[Entry[K, V], error] {
	return func(yield func(Entry[K, V], error) bool) {
		encoded, err := v.dict.encodeRange(r)
		if err != nil {
			yield(Entry[K, V]{}, err)
			return
		}
		for raw, err := range v.view.ScanContext(ctx, encoded) {
			if err != nil {
				yield(Entry[K, V]{}, err)
				return
			}
			if !yield(v.dict.decode(raw)) {
				return
			}
		}
	}
}

// Follows is gdict.View.Follows. It is false for a key that cannot be encoded.
func (v View[K, V]) Follows(key K) bool {
	encoded, err := v.dict.Key(key)
	return err == nil && v.view.Follows(encoded)
}

// Follow is gdict.Dict.Follow of these entries.
func (d *Dict[K, V]) Follow(ctx context.Context) (stop func(), err error) {
	return d.dict.Follow(ctx, d.prefix)
}

func (d *part[K, V]) encodeRange(r Range[K]) (encoded gdict.Range, err error) {
	encoded = gdict.Range{Prefix: d.prefix, Limit: r.Limit, Reverse: r.Reverse}
	if r.Prefix != nil {
		if encoded.Prefix, err = d.Key(*r.Prefix); err != nil {
			return encoded, err
		}
	}
	if r.From != nil {
		if encoded.From, err = d.Key(*r.From); err != nil {
			return encoded, err
		}
	}
	if r.To != nil {
		encoded.To, err = d.Key(*r.To)
	}
	return encoded, err
}

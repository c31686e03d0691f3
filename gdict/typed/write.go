package typed

import (
	"context"
	"fmt"
	"iter"
	"reflect"

	"github.com/gendac/gendac/gdict"
)

// Store is gdict.Dict.Store. If the key or the value cannot be encoded, every writing method fails with a *CodecError and sends
// nothing.
func (d *part[K, V]) Store(ctx context.Context, key K, value V, options ...gdict.StoreOption) (rev uint64, err error) {
	k, v, err := d.encode(key, value)
	if err != nil {
		return 0, err
	}
	return d.to.Store(ctx, k, v, options...)
}

// StoreIfMissing is gdict.Dict.StoreIfMissing.
func (d *part[K, V]) StoreIfMissing(ctx context.Context, key K, value V, options ...gdict.StoreOption) (rev uint64, err error) {
	return d.CompareAndStore(ctx, key, 0, value, options...)
}

// StoreMany is gdict.Dict.StoreMany: prices.StoreMany(ctx, maps.All(values)). If a key comes several times, its last value is
// stored.
func (d *part[K, V]) StoreMany(ctx context.Context, values iter.Seq2[K, V]) (rev uint64, err error) {
	encoded := map[string][]byte{}
	for key, value := range values {
		k, v, err := d.encode(key, value)
		if err != nil {
			return 0, err
		}
		encoded[k] = v
	}
	return d.to.StoreMany(ctx, encoded)
}

// CompareAndStore is gdict.Dict.CompareAndStore.
func (d *part[K, V]) CompareAndStore(ctx context.Context, key K, rev uint64, value V, options ...gdict.StoreOption) (uint64, error) {
	k, v, err := d.encode(key, value)
	if err != nil {
		return 0, err
	}
	return d.to.CompareAndStore(ctx, k, rev, v, options...)
}

// CompareAndErase is gdict.Dict.CompareAndErase.
func (d *part[K, V]) CompareAndErase(ctx context.Context, key K, rev uint64) (uint64, error) {
	k, err := d.Key(key)
	if err != nil {
		return 0, err
	}
	return d.to.CompareAndErase(ctx, k, rev)
}

// Erase is gdict.Dict.Erase.
func (d *part[K, V]) Erase(ctx context.Context, key K) (rev uint64, err error) {
	k, err := d.Key(key)
	if err != nil {
		return 0, err
	}
	return d.to.Erase(ctx, k)
}

// EraseAll removes all entries of d at one revision, also those that cannot be decoded, and returns how many there were.
func (d *part[K, V]) EraseAll(ctx context.Context) (erased int, err error) {
	return d.to.ErasePrefix(ctx, d.prefix)
}

// ErasePrefix is gdict.Dict.ErasePrefix of the keys whose bytes begin with those of prefix; it is meant for strings and byte
// slices. The prefix must not be empty: use EraseAll to erase everything.
func (d *part[K, V]) ErasePrefix(ctx context.Context, prefix K) (erased int, err error) {
	k, err := d.keyPrefix(prefix)
	if err != nil {
		return 0, err
	}
	return d.to.ErasePrefix(ctx, k)
}

// keyPrefix is what the dictionary's keys begin with if those of d begin with prefix. It is empty, which gdict refuses, if prefix
// is.
func (d *part[K, V]) keyPrefix(prefix K) (string, error) {
	k, err := d.Key(prefix)
	if k == d.prefix {
		k = ""
	}
	return k, err
}

// UpdateCounter is gdict.Dict.UpdateCounter. It fails with ErrNoCounter if the values are no counters.
func (d *part[K, V]) UpdateCounter(ctx context.Context, key K, delta int64) (int64, error) {
	k, err := d.counterKey(key)
	if err != nil {
		return 0, err
	}
	return d.to.UpdateCounter(ctx, k, delta)
}

func (d *part[K, V]) counterKey(key K) (string, error) {
	k, err := d.Key(key)
	if err == nil && !d.counter {
		err = fmt.Errorf("%w: key %.64q has values of type %v", ErrNoCounter, k, reflect.TypeFor[V]())
	}
	return k, err
}

// Append is gdict.Dict.Append. It fails with ErrNoBytes if the values are no strings or byte slices.
func (d *part[K, V]) Append(ctx context.Context, key K, data V) (length int, err error) {
	k, v, err := d.encodeBytes(key, data)
	if err != nil {
		return 0, err
	}
	return d.to.Append(ctx, k, v)
}

func (d *part[K, V]) encodeBytes(key K, data V) (string, []byte, error) {
	k, v, err := d.encode(key, data)
	if err == nil && !d.bytes {
		err = fmt.Errorf("%w: key %.64q has values of type %v", ErrNoBytes, k, reflect.TypeFor[V]())
	}
	return k, v, err
}

// OwnerOf is gdict.Dict.OwnerOf. Its errors are those of Find.
func (d *Dict[K, V]) OwnerOf(key K) (owner gdict.Owner, owned bool, err error) {
	return d.View().FetchOwner(key)
}

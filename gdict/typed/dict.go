package typed

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/gendac/gendac/gdict"
)

// Codecs say how keys and values become bytes. A nil field means the default of the type.
type Codecs[K, V any] struct {
	Key   Codec[K]
	Value Codec[V]
}

// A Dict is the part of a dictionary whose keys begin with a name and a slash, with keys of type K and values of type V. It
// has no state, so any number of them may exist. Its methods may be called from any goroutine.
//
// If another program wrote an entry that cannot be decoded, reads report it by a *CodecError and still show all others.
type Dict[K, V any] struct {
	part[K, V]
	dict *gdict.Dict
}

// A part is what a Dict is without its reads: those of a program that is no member are others.
type part[K, V any] struct {
	to      Writer
	prefix  string
	key     Codec[K]
	value   Codec[V]
	counter bool // V is what UpdateCounter writes
	bytes   bool // V is its own bytes, so that Append makes a value longer
}

// An Entry is an entry of the dictionary with its key and value decoded.
type Entry[K, V any] struct {
	Key   K
	Value V
	Rev   uint64 // log index of the last change of this key
}

// Of returns the entries of dict under name: Of[string, Price](dict, "prices") has the price of "eur" under the key
// "prices/eur". Names and keys may contain slashes, but no name may lie within another, as "a/b" does in "a": their keys
// could not be told apart. Of panics if this process has used such a name in dict, if name is empty, or if K has no default
// codec and none is given.
//
// Defaults for keys: strings (Text) and byte slices (Raw) as they are, integers in their order (Ordered). Defaults for
// values: protobuf messages (Proto), strings and byte slices as they are, integers as decimal text (Decimal), and ExactJSON for
// everything else. A type declared as a string, a byte slice or an integer is treated as such through reflection; naming the
// codec avoids that: Codecs[ID, Price]{Key: Ordered[ID]()}.
func Of[K, V any](dict *gdict.Dict, name string, codecs ...Codecs[K, V]) *Dict[K, V] {
	return &Dict[K, V]{partOf(dict, name, codecs), dict}
}

func partOf[K, V any](to Writer, name string, codecs []Codecs[K, V]) part[K, V] {
	if name == "" {
		panic("typed: Of needs a name: the keys begin with it")
	}
	if strings.HasPrefix(name+"/", entitiesRoot) {
		panic(fmt.Sprintf("typed: the name %.64q would read and erase the states of entities: choose one that does not begin with %s", name, entitiesRoot))
	}
	if err := namesOf(to).use(name); err != nil {
		panic(err.Error())
	}
	d := part[K, V]{to: to, prefix: name + "/"}
	for _, c := range codecs {
		if c.Key != nil {
			d.key = c.Key
		}
		if c.Value != nil {
			d.value = c.Value
		}
	}
	d.counter, d.bytes = changesInPlace(d.value)
	if d.key == nil {
		d.key = keyCodec[K]()
	}
	if d.value == nil {
		d.value = valueCodec[V]()
	}
	return d
}

// changesInPlace tells whether values of this codec are counters, and whether they are the bytes that they look like. A nil
// codec is the default one of V.
func changesInPlace[V any](codec Codec[V]) (counter, bytes bool) {
	switch c := any(codec).(type) {
	case nil:
		of := reflect.TypeFor[V]()
		kind := of.Kind()
		counter = kind == reflect.Int || kind == reflect.Int64
		bytes = kind == reflect.String || kind == reflect.Slice && of.Elem().Kind() == reflect.Uint8
	case interface{ counts() bool }:
		counter = c.counts()
	case interface{ joins() }:
		bytes = true
	}
	return counter, bytes
}

// Prefix is what the keys begin with in the dictionary.
func (d *part[K, V]) Prefix() string { return d.prefix }

// Key returns the key under which the dictionary has the entry of key.
func (d *part[K, V]) Key(key K) (string, error) {
	b, err := d.appendKey(nil, key)
	return string(b), err
}

func (d *part[K, V]) appendKey(dst []byte, key K) ([]byte, error) {
	b, err := d.key.Append(append(dst, d.prefix...), key)
	if err != nil {
		return b, codecError[K]("", partKey, doEncode, err)
	}
	return b, nil
}

func (d *part[K, V]) encode(key K, value V) (k string, v []byte, err error) {
	if k, err = d.Key(key); err != nil {
		return "", nil, err
	}
	if v, err = d.value.Append(nil, value); err != nil {
		return "", nil, codecError[V](k, partValue, doEncode, err)
	}
	return k, v, nil
}

// decode returns what an entry is. With an error, which is a *CodecError, the result has what could be decoded.
func (d *part[K, V]) decode(raw gdict.Entry) (e Entry[K, V], err error) {
	e.Rev = raw.Rev
	if e.Key, err = d.decodeKey(raw.Key); err != nil {
		return e, err
	}
	e.Value, err = d.decodeValue(raw)
	return e, err
}

func (d *part[K, V]) decodeKey(key string) (K, error) {
	k, err := d.key.Decode([]byte(key[len(d.prefix):]))
	if err != nil {
		return k, codecError[K](key, partKey, doDecode, err)
	}
	return k, nil
}

func (d *part[K, V]) decodeValue(raw gdict.Entry) (V, error) {
	v, err := d.value.Decode(raw.Value)
	if err != nil {
		return v, codecError[V](raw.Key, partValue, doDecode, err)
	}
	return v, nil
}

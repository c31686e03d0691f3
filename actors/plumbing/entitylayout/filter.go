package entitylayout

import (
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// Select implements entitydata.Layout.
func (Keys) Select(f *entitydata.Filter, key string, value []byte) (sent []byte, isSelected bool) {
	switch {
	case f.StoredBefore != 0:
		at, field := storedAt(value)
		return field, f.StoredFrom <= at && at < f.StoredBefore
	case f.Copies > 1:
		_, receiver := wakeOf(key)
		_, isOwn := slices.BinarySearch(f.Numbers, int32(CopyOfHash(Hash(receiver), int(f.Copies))))
		return nil, isOwn
	case f.KeysOnly:
		return nil, true
	}
	return value, true
}

// Skipper implements entitydata.Layout.
func (Keys) Skipper(f *entitydata.Filter) func(key string) string {
	var wake string
	return func(key string) string {
		if wake != "" && strings.HasPrefix(key, wake) {
			return entitydata.After(wake)
		}
		if f.OnePerWake {
			wake, _ = wakeOf(key)
		}
		return ""
	}
}

// wakeOf returns the prefix that the keys of the index share which have one time and receiver, and that receiver. Both are empty for a
// damaged key.
func wakeOf(key string) (prefix, receiver string) {
	_, rest := split(key)
	_, rest, _ = strings.Cut(rest, "/")
	size, rest, _ := strings.Cut(rest, "/")
	length, err := strconv.ParseUint(size, 10, 16)
	if err != nil || int(length) >= len(rest) || rest[length] != '/' {
		return "", ""
	}
	return key[:len(key)-len(rest)+int(length)+1], rest[:length]
}

// atField is the number of the protobuf field that has the time of a remembered reply.
const atField = 6

// storedAt returns the time of a reply, and the bytes of that field. The time is zero if the reply has none or is damaged.
func storedAt(reply []byte) (at int64, field []byte) {
	for len(reply) > 0 {
		number, kind, n := protowire.ConsumeField(reply)
		if n < 0 {
			return 0, nil
		}
		if number == atField && kind == protowire.VarintType {
			micros, _ := protowire.ConsumeVarint(reply[protowire.SizeTag(atField):])
			at, field = int64(micros), reply[:n]
		}
		reply = reply[n:]
	}
	return at, field
}

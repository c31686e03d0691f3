package entitylayout

import (
	"cmp"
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
		at, field := varintIn(value, atField)
		isSelected = f.StoredFrom <= at && at < f.StoredBefore
		if !isSelected || f.SampleBytes <= 0 {
			return field, isSelected
		}
		if SampleWeight(key, value, f.SampleBytes) == 0 {
			return nil, false
		}
		return protowire.AppendVarint(protowire.AppendTag(slices.Clip(field), sizeField, protowire.VarintType), uint64(len(value))), true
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

const (
	atField   = 6   // the number of the protobuf field that has the time of a remembered reply
	sizeField = 100 // the number of the field with which a sample gives the size of the stored value

	// EntryCost is what gdict.MaxTotal counts for an entry beside its key and value.
	EntryCost = 192
)

// SampleWeight returns how many bytes of the dictionary a reply stands for, in a sample of one reply for each sampleBytes. It is zero for a
// reply outside of the sample. The chance of a reply grows with its size, so a few large ones are not missed. Value may be what Select has sent.
func SampleWeight(key string, value []byte, sampleBytes int64) int64 {
	size, _ := varintIn(value, sizeField)
	cost := int64(len(key)) + cmp.Or(size, int64(len(value))) + EntryCost
	const goldenRatio = 0x9e3779b97f4a7c15 // mixes the bits of keys that differ only at their end
	if int64(Hash(key)*goldenRatio>>24)%sampleBytes >= cost {
		return 0
	}
	return max(cost, sampleBytes)
}

// varintIn returns the last field of a number in a reply, and its bytes. The value is zero if the reply lacks the field or is damaged.
func varintIn(reply []byte, wanted protowire.Number) (value int64, field []byte) {
	for len(reply) > 0 {
		number, kind, n := protowire.ConsumeField(reply)
		if n < 0 {
			return 0, nil
		}
		if number == wanted && kind == protowire.VarintType {
			unsigned, _ := protowire.ConsumeVarint(reply[protowire.SizeTag(wanted):])
			value, field = int64(unsigned), reply[:n]
		}
		reply = reply[n:]
	}
	return value, field
}

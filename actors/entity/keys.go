package entity

import (
	"fmt"
	"strconv"
)

// Everything in this file is a stored format, and members of all releases have to agree on it.

const (
	maxKey = 512
	maxID  = 128
)

// Unit returns the name of the unit that has a key when its group has so many copies: GROUP/COPY, or GROUP if there is one copy. The mapping
// never changes. COPY is 1 plus the jump consistent hash (Lamping and Veach, 2014) of the 64-bit FNV-1a hash of the key. So from m to n copies,
// only the share |m-n|/max(m,n) of the keys moves.
func Unit(group, key string, copies int) string { return unitName(group, copyOf(hash(key), copies)) }

// The copies of a group are numbered from 1.
const (
	onlyCopy = 0  // that of a group with one: its unit is another one than GROUP/1
	noCopy   = -1 // that of a group which the specification does not have
)

func unitName(group string, number int) string {
	if number == onlyCopy {
		return group
	}
	return group + "/" + strconv.Itoa(number)
}

func hash(key string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(key) {
		h = (h ^ uint64(key[i])) * 1099511628211
	}
	return h
}

func copyOf(h uint64, copies int) int {
	switch {
	case copies < 1:
		return noCopy
	case copies == 1:
		return onlyCopy
	}
	var bucket int64
	for next := int64(0); next < int64(copies); {
		bucket = next
		h = h*2862933555777941757 + 1
		next = int64(float64(bucket+1) * (float64(1<<31) / float64(h>>33+1)))
	}
	return int(bucket) + 1
}

// A prefix begins the dictionary keys of one group. Numbers in claims have a fixed width, so that a claim can be replaced in a full
// dictionary.
//
//	entity/GROUP/state/KEY               the state
//	entity/GROUP/request/LENGTH/KEY/ID   the reply to a request with an id; LENGTH is that of KEY
//	entity/GROUP/claim/COPIES/COPY       the epoch in which that unit has the keys that are its own among so many copies
//	entity/GROUP/unit/COPY               the COPIES of its claim
//	entity/GROUP/hold/KEY                COPY and epoch of a unit that has given up the key, and still has an abandoned actor of it
//	entity/GROUP/store                   where the group keeps its state: empty for the dictionary, or "store " and the name of its Store
//	entity/GROUP/failed/ID               the attempts to deliver a durable message, as JSON
//	entity/GROUP/lost                    when and how its Store was found to have lost a write
//	entity/GROUP/served                  the latest times at which all its units were active; its replies age by these
//
// The prefix of no group, entity//, begins the keys that all groups share.
//
//	entity//cluster                      Tenant.Cluster
//	entity//move                         the latest move between stores, as JSON
//	entity//asked/STORE                  a member that cannot open that Store
//	entity//reached/STORE                a member that has written to it since
type prefix string

const (
	allGroups = "entity/"
	shared    = allGroups + "/"
)

func prefixOf(group string) prefix { return prefix(allGroups + group + "/") }

func (p prefix) state(key string) string { return string(p) + "state/" + key }

func (p prefix) requests() string { return string(p) + "request/" }

func (p prefix) request(key, id string) string {
	return p.requests() + strconv.Itoa(len(key)) + "/" + key + "/" + id
}

func (p prefix) claims() string { return string(p) + "claim/" }

func (p prefix) claimsAmong(copies int) string { return p.claims() + fixed(copies) + "/" }

func (p prefix) claim(copies, number int) string { return p.claimsAmong(copies) + fixed(number) }

func (p prefix) unit(number int) string { return string(p) + "unit/" + fixed(number) }

func (p prefix) holds() string { return string(p) + "hold/" }

func (p prefix) hold(key string) string { return p.holds() + key }

func (p prefix) store() string { return string(p) + "store" }

func (p prefix) notes() string { return string(p) + "failed/" }

func (p prefix) lost() string { return string(p) + "lost" }

func (p prefix) served() string { return string(p) + "served" }

func fixed(n int) string { return fmt.Sprintf("%010d", n) }

func checkKey(key, id string) error {
	switch {
	case len(key) > maxKey:
		return fmt.Errorf("%w: the key %.32q... has %d bytes, and may have %d", ErrTooLarge, key, len(key), maxKey)
	case len(id) > maxID:
		return fmt.Errorf("%w: the request id %.32q... has %d bytes, and may have %d", ErrTooLarge, id, len(id), maxID)
	}
	return nil
}

package dictstore

import (
	"fmt"
	"iter"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// Everything in this file is a stored format, and members of all releases have to agree on it.

// A Prefix begins the dictionary keys of one group. Numbers in claims have a fixed width, so that a claim can be replaced in a full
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
//	entity/GROUP/room                    the bytes of its replies, and up to which time it has erased them for lack of room
//	entity/GROUP/types                   the shapes of the types that its releases store: see package shape
//	entity/GROUP/moved                   the epoch of its latest move, which its Store has too
//	entity/GROUP/store-check             its Store is to be asked for a later move; names that Store if it has the current state
//	entity/GROUP/written                 a time of which its Store has a write
//	entity/GROUP/sends/OTHER             it has sent durable messages to the group OTHER
//
// The prefix of no group, entity//, begins the keys that all groups share.
//
//	entity//cluster                      Tenant.Cluster
//	entity//move                         the latest move between stores, as JSON
//	entity//asked/STORE                  a member that cannot open that Store
//	entity//reached/STORE                a member that has written to it since
type Prefix string

// The beginnings of all keys of entities, and of those that belong to no group.
const (
	AllGroups = entitylayout.Root
	Shared    = AllGroups + "/"
)

// MoveKey has the latest move between stores.
const MoveKey = Shared + "move"

// PrefixOf returns the prefix of a group.
func PrefixOf(group string) Prefix { return Prefix(AllGroups + group + "/") }

// GroupOf returns the group that a dictionary key belongs to, or "".
func GroupOf(key string) string {
	rest, isOurs := strings.CutPrefix(key, AllGroups)
	if !isOurs {
		return ""
	}
	group, _, _ := strings.Cut(rest, "/")
	return group
}

// State returns the dictionary key of an entity's state.
func (p Prefix) State(key string) string { return string(p) + entitylayout.States + key }

// Requests begins the keys of remembered replies.
func (p Prefix) Requests() string { return string(p) + entitylayout.Replies }

func (p Prefix) request(key, id string) string {
	return p.Requests() + strconv.Itoa(len(key)) + "/" + key + "/" + id
}

// Claims begins the keys of claims.
func (p Prefix) Claims() string { return string(p) + "claim/" }

func (p Prefix) claimsAmong(copies int) string { return p.Claims() + Fixed(copies) + "/" }

// Claim returns the key of a unit's claim among so many copies.
func (p Prefix) Claim(copies, number int) string { return p.claimsAmong(copies) + Fixed(number) }

// Unit returns the key that says among how many copies a unit has claimed.
func (p Prefix) Unit(number int) string { return string(p) + "unit/" + Fixed(number) }

// Holds begins the keys of holds.
func (p Prefix) Holds() string { return string(p) + "hold/" }

// Hold returns the dictionary key of the hold of an entity's key.
func (p Prefix) Hold(key string) string { return p.Holds() + key }

// Store returns the key that declares where the group keeps its state.
func (p Prefix) Store() string { return string(p) + "store" }

// StoreCheck returns the key that a restore sets. It keeps the group from serving until its Store has shown that the group has not
// moved since the backup.
func (p Prefix) StoreCheck() string { return string(p) + "store-check" }

// Moved returns the key of the epoch of the group's latest move.
func (p Prefix) Moved() string { return string(p) + "moved" }

// Written returns the key of the watermark of the group's Store.
func (p Prefix) Written() string { return string(p) + "written" }

// Sends returns the key that says that the group has sent durable messages to another.
func (p Prefix) Sends(receiver string) string { return string(p) + "sends/" + receiver }

// Notes begins the keys of the failure records of messages.
func (p Prefix) Notes() string { return string(p) + "failed/" }

// Lost returns the key that records a lost write.
func (p Prefix) Lost() string { return string(p) + "lost" }

// Served returns the key of the times by which replies age.
func (p Prefix) Served() string { return string(p) + "served" }

// Room returns the key of the record of the space that the replies take.
func (p Prefix) Room() string { return string(p) + "room" }

// Types returns the key of the record of the stored types.
func (p Prefix) Types() string { return string(p) + "types" }

// Fixed returns a number in ten digits.
func Fixed(n int) string { return fmt.Sprintf("%010d", n) }

// Hash is the 64-bit FNV-1a hash.
func Hash(key string) uint64 { return entitylayout.Hash(key) }

// GroupsIn yields the groups that have keys in the dictionary; on a thin member, in its catalog. It costs one search for each.
func GroupsIn(view gdict.View) iter.Seq[string] {
	view = view.OnlyFollowed()
	return func(yield func(string) bool) {
		rest := gdict.Range{Prefix: AllGroups, Limit: 1}
		for found := true; found; {
			found = false
			for e := range view.Scan(rest) {
				group, _, isGroups := strings.Cut(e.Key[len(AllGroups):], "/")
				found, rest.From = true, e.Key+"\x00"
				if isGroups {
					rest.From = entitydata.After(string(PrefixOf(group)))
				}
				if isGroups && group != "" && !yield(group) {
					return
				}
			}
		}
	}
}

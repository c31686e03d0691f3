// Package entitylayout is not for users: it says where the data of entities lies in the dictionary, and which unit a key belongs to.
// Package dictstore describes all keys. Members of all releases have to agree on everything here.
package entitylayout

import (
	"slices"
	"strings"
)

// Root begins all keys of entities.
const Root = "entity/"

// The folders of a group that have data.
const (
	States   = "state/"
	Machines = "machine/"
	Replies  = "request/"
	Inboxes  = "inbox/"
	Index    = "due/"
)

var contents = map[string]string{
	States: "states", Machines: "state machines", Replies: "remembered replies", Inboxes: "durable messages", Index: "times of durable messages",
}

var folders = []string{States, Replies, Inboxes, Index, Machines}

// split returns the folder of a key, and what follows the folder. Both are empty if the key is no data.
func split(key string) (folder, rest string) {
	inRoot, isOurs := strings.CutPrefix(key, Root)
	if !isOurs {
		return "", ""
	}
	_, inGroup, _ := strings.Cut(inRoot, "/")
	for _, folder := range folders {
		if rest, has := strings.CutPrefix(inGroup, folder); has {
			return folder, rest
		}
	}
	return "", ""
}

// Keys is the entitydata.Layout of entities.
type Keys struct{}

// Root implements entitydata.Layout.
func (Keys) Root() string { return Root }

// FolderOf implements entitydata.Layout.
func (Keys) FolderOf(key string) string {
	if folder, rest := split(key); folder != "" {
		return key[:len(key)-len(rest)]
	}
	return ""
}

// Describe implements entitydata.Layout.
func (Keys) Describe(prefix string) string {
	folder, _ := split(prefix)
	return contents[folder]
}

// StateHash implements entitydata.Layout.
func (Keys) StateHash(key string) (hash uint64, isState bool) {
	if folder, _ := split(key); folder != States {
		return 0, false
	}
	return Hash(key), true
}

// MayHaveData implements entitydata.Layout.
func (k Keys) MayHaveData(prefix string) bool {
	inRoot, isOurs := strings.CutPrefix(prefix, Root)
	if !isOurs {
		return strings.HasPrefix(Root, prefix)
	}
	_, inGroup, _ := strings.Cut(inRoot, "/")
	return k.FolderOf(prefix) != "" || slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(folder, inGroup) })
}

// Hash is the 64-bit FNV-1a hash.
func Hash(key string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(key) {
		h = (h ^ uint64(key[i])) * 1099511628211
	}
	return h
}

// CopyOfHash returns 1 plus the jump consistent hash among so many copies.
func CopyOfHash(h uint64, copies int) int {
	var bucket int64
	for next := int64(0); next < int64(copies); {
		bucket = next
		h = h*2862933555777941757 + 1
		next = int64(float64(bucket+1) * (float64(1<<31) / float64(h>>33+1)))
	}
	return int(bucket) + 1
}

// Package coverage says which keys a thin copy of a dictionary has, and which changes it must be sent.
//
// Invariants:
//
//  1. If Has is true for a key, the copy has its entry, or the key has none, as of the copy's revision.
//  2. A part is loaded in ascending order of its keys. Changes are selected for exactly the keys before its cursor, so a page and the changes
//     that come with it are of one revision.
//  3. A key that a part has selected by its value is held from then on. So the copy also sees the change that ends the match.
//
// The leader and the thin member apply the same rules to the same Set, which travels with each pull.
package coverage

import (
	"bytes"
	"slices"
	"strings"

	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// A Part is the keys under a prefix.
type Part struct {
	ID         uint64 // never used again, so that a page for a dropped part is not taken for a later one's
	Prefix     string
	Containing []byte // if not empty, only keys whose value has had these bytes
	Next       string // the cursor: the least key that may not be loaded yet
	Loaded     bool
	Since      uint64 // the revision from which on the copy has seen each change of the part

	WithoutData entitydata.Layout // unless it is nil, the part leaves out the data of entities
}

func (p Part) isWhole() bool { return len(p.Containing) == 0 }

// Spans reports whether a key can belong to the part.
func (p Part) Spans(key string) bool {
	return strings.HasPrefix(key, p.Prefix) && (p.WithoutData == nil || p.WithoutData.FolderOf(key) == "")
}

func (p Part) reaches(key string) bool { return p.Spans(key) && (p.Loaded || key < p.Next) }

// A Set is what a copy follows. Its methods never change the slices of the receiver.
type Set struct {
	Parts []Part
	Held  []string // sorted: the keys that were selected by their values
}

func (s Set) holds(key string) bool {
	_, held := slices.BinarySearch(s.Held, key)
	return held
}

// Has reports whether the copy can say what a key has.
func (s Set) Has(key string) bool {
	for i := range s.Parts {
		if p := &s.Parts[i]; p.isWhole() && p.reaches(key) {
			return true
		}
	}
	return s.holds(key)
}

// Covering returns the loaded part that has had all keys under a prefix for longest.
func (s Set) Covering(prefix string) (best Part, found bool) {
	return s.CoveringPart(Part{Prefix: prefix})
}

// CoveringPart is Covering for the keys of another part.
func (s Set) CoveringPart(other Part) (best Part, found bool) {
	for _, p := range s.Parts {
		lacksData := other.WithoutData == nil && p.WithoutData != nil && p.WithoutData.MayHaveData(other.Prefix)
		covers := p.isWhole() && p.Loaded && strings.HasPrefix(other.Prefix, p.Prefix) && !lacksData
		if covers && (!found || p.Since < best.Since) {
			best, found = p, true
		}
	}
	return best, found
}

// Selects reports whether the copy needs a change. The value of an erased key is nil.
func (s Set) Selects(key string, value []byte) bool {
	for i := range s.Parts {
		if p := &s.Parts[i]; p.reaches(key) && s.Lists(*p, key, value) {
			return true
		}
	}
	return false
}

// Lists reports whether an entry belongs to a part.
func (s Set) Lists(p Part, key string, value []byte) bool {
	return p.Spans(key) && (p.isWhole() || s.holds(key) || bytes.Contains(value, p.Containing))
}

// After returns the set of a copy that has taken an entry.
func (s Set) After(key string, value []byte) Set {
	for i := range s.Parts {
		p := &s.Parts[i]
		if p.isWhole() || !strings.HasPrefix(key, p.Prefix) {
			continue
		}
		if at, held := slices.BinarySearch(s.Held, key); !held && bytes.Contains(value, p.Containing) {
			s.Held = slices.Insert(slices.Clone(s.Held), at, key)
		}
	}
	return s
}

// With returns the set with another part. If the copy has all its keys already, the part is loaded.
func (s Set) With(p Part) Set {
	covering, loaded := s.CoveringPart(p)
	p.Loaded, p.Since = loaded, covering.Since
	s.Parts = append(slices.Clone(s.Parts), p)
	return s
}

// Without returns the set without a part.
func (s Set) Without(id uint64) Set {
	s.Parts = slices.DeleteFunc(slices.Clone(s.Parts), func(p Part) bool { return p.ID == id })
	return s
}

// Part returns the part that has an id.
func (s Set) Part(id uint64) (Part, bool) {
	if at := slices.IndexFunc(s.Parts, func(p Part) bool { return p.ID == id }); at >= 0 {
		return s.Parts[at], true
	}
	return Part{}, false
}

// Advanced returns the set after a page of a part, as of a revision. An empty cursor says that the page was the last.
func (s Set) Advanced(id uint64, next string, rev uint64) Set {
	s.Parts = slices.Clone(s.Parts)
	for i := range s.Parts {
		if p := &s.Parts[i]; p.ID == id {
			p.Next, p.Loaded, p.Since = next, next == "", rev
		}
	}
	return s
}

// Restarted returns the set of an empty copy that loads everything anew. Held keys stay held, or they would seem to be erased.
func (s Set) Restarted() Set {
	s.Parts = slices.Clone(s.Parts)
	for i := range s.Parts {
		s.Parts[i].Next, s.Parts[i].Loaded = "", false
	}
	return s
}

// Loading counts the parts that are not loaded.
func (s Set) Loading() (n int) {
	for _, p := range s.Parts {
		if !p.Loaded {
			n++
		}
	}
	return n
}

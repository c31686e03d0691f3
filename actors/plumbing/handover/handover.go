// Package handover is not for users: it keeps the states of a tree's actors apart, in the one handover that an application has.
//
// The state of a single actor travels as it is. Several travel as a marker, followed by a Set in gob. Records have the last state beside
// it, for a member that does not know of sets.
package handover

import (
	"bytes"
	"encoding/gob"
	"maps"
	"strings"
)

// marker begins the encoding of several states. It is no valid beginning of JSON, protobuf, gob or UTF-8.
const marker = "\xff\x00gendac actors\x00"

// A Set has the states of actors by their places, which are paths in their tree. The zero value is empty.
type Set struct {
	States map[string][]byte
	Last   string // the place that has handed over last

	isShared bool // the only state is for whichever actor asks first
}

// Decode returns the set that Encode has written. Anything else is the state of a single actor.
func Decode(state []byte) Set {
	var s Set
	if encoded, isSet := bytes.CutPrefix(state, []byte(marker)); isSet && gob.NewDecoder(bytes.NewReader(encoded)).Decode(&s) == nil {
		return s
	}
	return Set{States: map[string][]byte{"": state}, isShared: true}
}

// Split returns the state of the actor that has handed over last, and the whole handover if that has several.
func Split(state []byte) (last, several []byte) {
	s := Decode(state)
	if s.isShared {
		return state, nil
	}
	return s.States[s.Last], state
}

// Encode returns the handover of an application.
func (s Set) Encode() []byte {
	if _, hasLast := s.States[s.Last]; len(s.States) == 0 || (len(s.States) == 1 && hasLast) {
		return s.States[s.Last]
	}
	encoded := bytes.NewBufferString(marker)
	_ = gob.NewEncoder(encoded).Encode(s) // strings and bytes always encode
	return encoded.Bytes()
}

// Put sets the state of a place.
func (s *Set) Put(place string, state []byte) {
	if s.States == nil {
		s.States = map[string][]byte{}
	}
	s.States[place], s.Last = state, place
}

// Take removes and returns the state for a place: its own, or else the last one if that is from below it.
func (s *Set) Take(place string) []byte {
	_, hasOwn := s.States[place]
	if s.isShared || (!hasOwn && strings.HasPrefix(s.Last, place+"/")) {
		place = s.Last
	}
	state := s.States[place]
	if state != nil {
		s.States[place] = nil // it stays the place's own, so that a restart gets no other
	}
	return state
}

// Untaken returns the states that still wait for their places.
func (s Set) Untaken() Set {
	if s.isShared {
		return Set{}
	}
	untaken := Set{States: maps.Clone(s.States)}
	maps.DeleteFunc(untaken.States, func(_ string, state []byte) bool { return len(state) == 0 })
	return untaken
}

// With returns the set with the states of a later one.
func (s Set) With(later Set) Set {
	all := Set{States: map[string][]byte{}, Last: later.Last}
	maps.Copy(all.States, s.States)
	maps.Copy(all.States, later.States)
	return all
}

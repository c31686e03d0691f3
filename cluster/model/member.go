package model

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/enum"
)

// A Member is one incarnation of a member: one run of its process. Orders are given to incarnations, so that a member
// which returns is never mistaken for the one that was lost. The zero Member is nobody.
type Member struct {
	Name        string // without a slash
	Incarnation uint64
}

// String returns name/incarnation.
func (m Member) String() string { return m.Name + "/" + strconv.FormatUint(m.Incarnation, 10) }

// MarshalText encodes the member as String does.
func (m Member) MarshalText() ([]byte, error) { return []byte(m.String()), nil }

// UnmarshalText accepts exactly what MarshalText writes.
func (m *Member) UnmarshalText(text []byte) error {
	name, number, _ := strings.Cut(string(text), "/")
	n, err := strconv.ParseUint(number, 10, 64)
	if read := (Member{Name: name, Incarnation: n}); err == nil && read.String() == string(text) {
		*m = read
		return nil
	}
	return fmt.Errorf("model: %q is not member/incarnation", text)
}

// Compare orders members by name, then by incarnation.
func (m Member) Compare(other Member) int {
	return cmp.Or(cmp.Compare(m.Name, other.Name), cmp.Compare(m.Incarnation, other.Incarnation))
}

// A MemberState is what is known about a member incarnation.
type MemberState uint8

// What can be known about a member incarnation.
const (
	Unknown MemberState = iota
	Up                  // in contact
	Suspect             // silent: dead, paused or cut off
	Dead                // a process that is known to be gone
	Left                // stopped everything and said goodbye
)

var states = []string{Unknown: "unknown", Up: "up", Suspect: "suspect", Dead: "dead", Left: "left"}

// String returns the state in small letters.
func (s MemberState) String() string { return enum.Name(states, s) }

// MarshalText encodes the state as its name.
func (s MemberState) MarshalText() ([]byte, error) { return enum.Encode(states, s) }

// UnmarshalText accepts exactly the names that MarshalText writes.
func (s *MemberState) UnmarshalText(text []byte) error { return enum.Decode(states, text, s) }

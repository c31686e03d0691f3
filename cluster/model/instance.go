package model

import (
	"cmp"
	"fmt"
	"strings"
)

// A Unit names one copy of a group, which is active on one member and fails over as a whole. Copy is empty if the group has only
// one. Neither part contains a slash.
type Unit struct{ Group, Copy string }

// String returns the group, or group/copy.
func (u Unit) String() string {
	if u.Copy == "" {
		return u.Group
	}
	return u.Group + "/" + u.Copy
}

// Compare orders units by group, then by the number or the name of the copy.
func (u Unit) Compare(other Unit) int {
	byNumber := 0 // numbers have no leading zeros, so the longer one is higher
	if isNumber(u.Copy) && isNumber(other.Copy) {
		byNumber = cmp.Compare(len(u.Copy), len(other.Copy))
	}
	return cmp.Or(strings.Compare(u.Group, other.Group), byNumber, strings.Compare(u.Copy, other.Copy))
}

func isNumber(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}

// MarshalText encodes the unit as String does.
func (u Unit) MarshalText() ([]byte, error) { return []byte(u.String()), nil }

// UnmarshalText accepts exactly what MarshalText writes of names without a slash.
func (u *Unit) UnmarshalText(text []byte) error {
	group, number, _ := strings.Cut(string(text), "/")
	read := Unit{Group: group, Copy: number}
	if read.String() != string(text) || strings.Contains(number, "/") {
		return fmt.Errorf("model: %q is neither group nor group/copy", text)
	}
	*u = read
	return nil
}

// An Instance is the name of one application of one unit. App contains no slash.
type Instance struct {
	Unit Unit
	App  string
}

// String returns unit/application, and nothing for the zero Instance.
func (i Instance) String() string {
	if i == (Instance{}) {
		return ""
	}
	return i.Unit.String() + "/" + i.App
}

// Compare orders instances by unit, then by application.
func (i Instance) Compare(other Instance) int {
	return cmp.Or(i.Unit.Compare(other.Unit), strings.Compare(i.App, other.App))
}

// MarshalText encodes the instance as String does.
func (i Instance) MarshalText() ([]byte, error) { return []byte(i.String()), nil }

// UnmarshalText accepts exactly what MarshalText writes of names without a slash.
func (i *Instance) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		*i = Instance{}
		return nil
	}
	var read Instance
	last := strings.LastIndex(string(text), "/")
	if last < 0 || read.Unit.UnmarshalText(text[:last]) != nil {
		return fmt.Errorf("model: %q is not unit/application", text)
	}
	if read.App = string(text[last+1:]); read.String() != string(text) {
		return fmt.Errorf("model: %q is not unit/application", text)
	}
	*i = read
	return nil
}

// Package enum converts between the values of an enumeration and their names, which a slice lists by value.
package enum

import (
	"fmt"
	"slices"
)

// Name returns the name of a value, or its type and number if it has none.
func Name[T ~uint8](names []string, v T) string {
	if int(v) < len(names) {
		return names[v]
	}
	return fmt.Sprintf("%T(%d)", v, uint8(v))
}

// Encode is the MarshalText of an enumeration.
func Encode[T ~uint8](names []string, v T) ([]byte, error) {
	if int(v) >= len(names) {
		return nil, fmt.Errorf("%T(%d) has no name", v, uint8(v))
	}
	return []byte(names[v]), nil
}

// Decode is the UnmarshalText of an enumeration.
func Decode[T ~uint8](names []string, text []byte, v *T) error {
	i := slices.Index(names, string(text))
	if i < 0 {
		return fmt.Errorf("%q is no %T", text, *v)
	}
	*v = T(i)
	return nil
}

package spec

import (
	"encoding/json"
	"fmt"
)

// JSON writes a validated specification as ParseJSON reads it back: equal specifications have equal texts.
func (s *Spec) JSON() []byte {
	text, err := json.Marshal(s.Declared()) // maps by name, fields in the order of the types
	if err != nil {
		panic(fmt.Sprintf("spec: it does not encode: %v", err))
	}
	return text
}

// ParseJSON reads what JSON has written, maybe by a later version of this package: fields that it does not know are ignored.
// It keeps the meaning of a stored specification: a PostgreSQL without the field synchronous stays asynchronous.
func ParseJSON(text []byte) (*Spec, error) {
	s := &Spec{}
	if err := json.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("spec: %w", err)
	}
	s.markStored()
	if err := s.Validate(); err != nil {
		return nil, err
	}
	return s, nil
}

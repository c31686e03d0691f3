package join

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// Keep writes the specification by which a member runs into a file, in place of what the file held. It returns when that survives a
// loss of power. The directory has to exist.
func Keep(file string, s *store.Specification) error {
	if err := disk.KeepFile(file, json.RawMessage(s.Encode())); err != nil {
		return fmt.Errorf("join: %s: the specification is not kept: %w", file, err)
	}
	return nil
}

// kept reads what Keep has written for this cluster; nil if there is nothing. A damaged file is a *disk.CorruptError, and the file of
// another cluster an ErrRefused.
func kept(file, cluster, name string) (*offer, error) {
	if file == "" {
		return nil, nil
	}
	const remedy = "remove this file, and the member asks the others for the specification"
	var text json.RawMessage
	err := disk.ReadFile(file, &text, remedy)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("join: the specification that was kept: %w", err)
	}
	s, err := store.DecodeSpecification(text)
	if err != nil {
		return nil, fmt.Errorf("join: the specification that was kept: %w", &disk.CorruptError{File: file, Why: err.Error(), Remedy: remedy})
	}
	if s.Spec.Cluster != cluster {
		return nil, fmt.Errorf("%w: %s has the specification of cluster %q, and this member belongs to %q: give it another directory", ErrRefused, file, s.Spec.Cluster, cluster)
	}
	return new(offer).of(s, name), nil
}

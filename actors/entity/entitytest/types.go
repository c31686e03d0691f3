package entitytest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/gendac/gendac/actors/entity"
)

// CheckTypes compares the stored types of kinds with a file of RecordTypes, as a starting member compares them with its cluster's record.
func CheckTypes(path string, kinds ...*entity.Kind) error {
	records, err := readTypes(path)
	if err != nil {
		return err
	}
	for _, kind := range kinds {
		if changed := kind.App()().(rehearsed).Contract().Check(records[kind.Group()]); changed != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", kind.Group(), changed))
		}
	}
	return err
}

// RecordTypes adds the stored types of kinds to a file, which it creates if need be. Call it for each release, and commit the file. It
// refuses what CheckTypes refuses.
func RecordTypes(path string, kinds ...*entity.Kind) error {
	if err := CheckTypes(path, kinds...); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	records, _ := readTypes(path) // the file is readable, or new
	if records == nil {
		records = map[string]json.RawMessage{}
	}
	for _, kind := range kinds {
		record, err := kind.App()().(rehearsed).Contract().Enter(records[kind.Group()])
		if err != nil {
			return err
		}
		records[kind.Group()] = record
	}
	text, err := json.MarshalIndent(records, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(text, '\n'), 0o644)
}

// readTypes returns the record of each group.
func readTypes(path string) (records map[string]json.RawMessage, err error) {
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &records)
	}
	if err != nil {
		return nil, fmt.Errorf("entitytest: %s is no file of RecordTypes: %w", path, err)
	}
	return records, nil
}

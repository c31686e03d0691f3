package disk

import (
	"errors"
	"os"
	"path/filepath"
)

// KeepFile writes v, as JSON with a checksum, in place of what the file at path held before. It returns when v survives a loss of
// power. Until then the file holds what it held.
func KeepFile(path string, v any) error {
	text, err := sealed(v)
	if err != nil {
		return err
	}
	part := path + partSuffix
	if err := os.Remove(part); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := writeFile(part, text); err != nil {
		return err
	}
	return firstOf(os.Rename(part, path), syncDir(filepath.Dir(path)))
}

// ReadFile reads into v what KeepFile has written. Errors: a *CorruptError with that remedy, or the system's.
func ReadFile(path string, v any, remedy string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return unseal(path, data, v, remedy)
}

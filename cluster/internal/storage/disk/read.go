package disk

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/gendac/gendac/behaviours/genleader"
)

// OwnerOf returns whose data a directory holds. Errors wrap ErrForeign or ErrCorrupt, or are the system's.
func OwnerOf(dir string) (Owner, error) {
	who, err := readIdentity(dir)
	return who.Owner, err
}

// Lock keeps every Store out of a directory, which need not exist, until the result is closed. It fails with ErrLocked while one is open.
func Lock(dir string) (io.Closer, error) {
	held, err := lock(dir + ".lock")
	if err != nil {
		return nil, err
	}
	return held, nil
}

// Read returns what Open would load from a directory, but changes nothing there. Its errors are those of Open.
func Read(dir string) (*genleader.Stored, error) {
	if _, err := os.Stat(dir + ".lock"); err == nil {
		held, err := Lock(dir)
		if errors.Is(err, ErrLocked) {
			return nil, err
		}
		if err == nil { // else this is a copy that nobody can write to
			defer held.Close()
		}
	}
	who, err := readIdentity(dir)
	if err != nil {
		return nil, err
	}
	s := &Store{dir: dir, key: who.Key, readOnly: true}
	if err = s.list(); err == nil {
		_, err = s.read()
	}
	if err != nil {
		return nil, fmt.Errorf("disk: reading %s: %w", dir, err)
	}
	return s.stored, nil
}

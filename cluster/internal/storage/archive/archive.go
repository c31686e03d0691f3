// Package archive writes the backup of a cluster, and reads a backup or a member's data directory as the source of a restore.
package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"time"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/backup"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// ClusterDict is the name of the cluster's own dictionary and group.
const ClusterDict = "gendac.cluster"

// An Archive is the state of a cluster. Its JSON is the manifest of a backup file.
type Archive struct {
	Cluster string    `json:"cluster"`
	Member  string    `json:"member"` // that it was taken from
	Taken   time.Time `json:"taken"`
	Dicts   []Dict    `json:"dictionaries"`       // the cluster's own comes first
	Groups  []Group   `json:"groups,omitempty"`   // that are no dictionaries
	LeftOut []string  `json:"left_out,omitempty"` // groups that are not in it

	file *os.File
}

// A Dict is one dictionary at one revision, without the keys that have an owner.
type Dict struct {
	Name   string `json:"name"`
	Rev    uint64 `json:"rev"`
	Term   uint64 `json:"term"`
	Voters int    `json:"voters"`
	Keys   int    `json:"keys"`
	Bytes  int64  `json:"bytes"` // of its section in a file

	View    gdict.View `json:"-"` // its content, unless that is in a file
	section *io.SectionReader
}

// A Progress is told how much of a step is done. Total is zero if it is not known.
type Progress func(step string, done, total int64)

// Open reads and verifies a backup file or the data directory of a member that does not run. It changes neither.
func Open(ctx context.Context, path string, progress Progress) (*Archive, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return readDirectory(ctx, path, progress)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s: neither a file nor a directory", path)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	a, err := read(ctx, file, info.Size(), progress)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	a.file = file
	return a, nil
}

// Close releases the file of an archive.
func (a *Archive) Close() {
	if a.file != nil {
		a.file.Close()
	}
}

// Keys is the number of keys in all dictionaries.
func (a *Archive) Keys() (n int) {
	for _, d := range a.Dicts {
		n += d.Keys
	}
	return n
}

// Entries yields the entries in the order of their keys. A value is valid until the next entry.
func (d Dict) Entries() iter.Seq2[gdict.Entry, error] {
	if d.section != nil {
		return backup.Entries(io.NewSectionReader(d.section, 0, d.Bytes))
	}
	return func(yield func(gdict.Entry, error) bool) {
		d.View.Filter(d.keeps)(func(e gdict.Entry) bool { return yield(e, nil) })
	}
}

// keeps leaves out keys that end with a lease, a process or an actor: none of these outlives a restore.
func (d Dict) keeps(e gdict.Entry) bool { return !dicthost.IsOwned(d.View, e.Key) }

package node

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/internal/storage/archive"
	"github.com/gendac/gendac/cluster/node/internal/restore"
	"github.com/gendac/gendac/cluster/spec"
)

// RestoreConfig says what Restore reads, and for which member. Only From is required.
type RestoreConfig struct {
	From    string // a backup file, or the data directory of a stopped member, which may be DataDir itself
	Cluster string // refuses a source of another cluster
	Name    string // of the member; default: the one that the source is from
	DataDir string // default: StateDir

	// Spec becomes the next version of the restored specification, for example with other addresses.
	Spec *spec.Spec
	// Expect is how many members must be present for the restored cluster to start; default: electorate.expect, so all. With less than a
	// majority, make sure yourself that the former cluster never runs again.
	Expect int
	// EpochsAbove is a lower bound for new epochs, in case a clock was wrong.
	EpochsAbove uint64
	// Progress is told often how much of a step is done.
	Progress func(step string, done, total int64)
}

// Restored describes the result of Restore.
type Restored struct {
	Cluster     string    `json:"cluster"`
	Name        string    `json:"member"`
	DataDir     string    `json:"directory"`
	Taken       time.Time `json:"taken"`
	Version     uint64    `json:"version"` // of the specification
	Keys        int       `json:"keys"`    // in the source, with the cluster's own
	Expect      int       `json:"expect"`
	EpochsAbove uint64    `json:"epochs_above"`
	LeftOut     []string  `json:"left_out,omitempty"` // groups that start empty
	Replaced    string    `json:"replaced,omitempty"` // the folder with what DataDir held before
}

// Restore fills the data directory of one stopped member. Start that member, and all others with empty directories: they get the state
// from it. The cluster is paused, so units start only where they were active. Epochs, terms and revisions are above all that the former
// cluster can have given.
//
// A source that is damaged or foreign is refused, and nothing is changed. If the member runs, the error wraps disk.ErrLocked.
func Restore(ctx context.Context, cfg RestoreConfig) (Restored, error) {
	if cfg.Progress == nil {
		cfg.Progress = func(string, int64, int64) {}
	}
	if cfg.Spec != nil {
		cfg.Spec = deep.Copy(cfg.Spec) // Validate fills in defaults
		if err := cfg.Spec.Validate(); err != nil {
			return Restored{}, err
		}
	}
	from, err := archive.Open(ctx, cfg.From, cfg.Progress)
	if err != nil {
		return Restored{}, err
	}
	defer from.Close()
	if cfg.Cluster != "" && cfg.Cluster != from.Cluster {
		return Restored{}, &Error{"Cluster", cfg.Cluster, cfg.From + " is of cluster " + from.Cluster}
	}
	if cfg.Name = cmp.Or(cfg.Name, from.Member); cfg.DataDir == "" {
		cfg.DataDir, err = StateDir(from.Cluster, cfg.Name)
	} else {
		cfg.DataDir, err = filepath.Abs(cfg.DataDir)
	}
	if err != nil {
		return Restored{}, err
	}
	if err := checkNoStateBelow(cfg.DataDir, from.Cluster, cfg.Name); err != nil {
		return Restored{}, err
	}
	done, err := restore.Job{
		From: from, Member: cfg.Name, Dir: cfg.DataDir, Spec: cfg.Spec, Expect: cfg.Expect, EpochsAbove: cfg.EpochsAbove,
		Now: time.Now(), Progress: cfg.Progress, GroupDir: pathName, SpecFile: keptName,
	}.Run(ctx)
	if err != nil {
		return Restored{}, err
	}
	return Restored{
		Cluster: from.Cluster, Name: cfg.Name, DataDir: cfg.DataDir, Taken: from.Taken, Version: done.Spec.Number, Keys: from.Keys(),
		Expect: done.Expect, EpochsAbove: uint64(done.Began.UnixMilli()), LeftOut: from.LeftOut, Replaced: done.Replaced,
	}, nil
}

// Package restore makes the data directory of a new cluster's first member from an archive.
package restore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	_ "github.com/gendac/gendac/actors/entity" // it sets entityhost.Restored
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/join"
	"github.com/gendac/gendac/cluster/internal/storage/archive"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// A Job is one restore. Most fields are those of node.RestoreConfig.
type Job struct {
	From        *archive.Archive
	Member, Dir string
	Spec        *spec.Spec
	Expect      int
	EpochsAbove uint64
	Now         time.Time
	Progress    archive.Progress

	GroupDir func(group string) string // the name of a group's folder in Dir
	SpecFile string                    // the name of the kept specification in Dir
}

// A Result is what a Job has decided.
type Result struct {
	Spec     *store.Specification
	Expect   int
	Began    time.Time // epochs and terms are above its milliseconds, and revisions at least its microseconds
	Replaced string    // where the directory's former state is; empty if it had none
}

// Run restores. After an error the member's state is as it was.
func (j Job) Run(ctx context.Context) (r Result, err error) {
	records, err := ownRecords(j.From.Dicts[0])
	if err != nil {
		return r, err
	}
	var epoch uint64
	if r.Spec, epoch, err = store.Restore(records, j.Spec, "restored to the state of "+j.From.Taken.Format(time.RFC3339), j.Now); err != nil {
		return r, err
	}
	s := r.Spec.Spec
	r.Expect = cmp.Or(j.Expect, s.Electorate.Expect)
	_, known := s.Members[j.Member]
	if s.Nameless() { // the member is admitted when it starts, and goes on alone
		known, r.Expect = s.Admits(j.Member, spec.Member{Type: s.OpenTypes()[0]}) == nil, cmp.Or(r.Expect, 1)
	}
	for _, name := range userGroups(j.From) {
		claim := store.GroupClaim{Group: name, Voters: []string{j.Member}, Kept: true}.Record()
		records[claim.Key] = []byte(claim.Value) // or a member that opens the group before this one would found an empty one
	}
	switch {
	case s.Cluster != j.From.Cluster:
		return r, fmt.Errorf("the specification is of cluster %q, and the source of cluster %q", s.Cluster, j.From.Cluster)
	case !known:
		return r, fmt.Errorf("name %q: not a member of cluster %s, which has %s", j.Member, s.Cluster, strings.Join(s.Candidates(), ", "))
	case r.Expect < 1 || r.Expect > max(1, len(s.Members)):
		return r, fmt.Errorf("expect %d: want 1 to %d members", r.Expect, max(1, len(s.Members)))
	}
	if r.Began, err = j.floor(epoch); err != nil {
		return r, err
	}
	rev := uint64(r.Began.UnixMicro())
	r.Replaced, err = j.replace(func(stage string) error {
		for i, d := range j.From.Dicts {
			entries, expect := j.metered(ctx, d), r.Expect
			if i == 0 {
				entries = withRecords(entityhost.Restored(entries, rev), records)
			} else {
				expect = max(1, min(expect, d.Voters)) // not every member has to open it
			}
			cfg := genleader.Config{Self: genleader.Member{Name: j.Member}, Witness: s.Members[j.Member].Witness, Expect: expect}
			if err := j.seed(stage, d.Name, cfg, r.Began, dicthost.ImageOf(entries, rev)); err != nil {
				return err
			}
		}
		for _, g := range j.From.Groups {
			cfg := genleader.Config{Self: genleader.Member{Name: j.Member}, Witness: s.Members[j.Member].Witness, Expect: max(1, min(r.Expect, g.Voters))}
			if err := errors.Join(j.seed(stage, g.Name, cfg, r.Began, g.Image), context.Cause(ctx)); err != nil {
				return err
			}
		}
		return join.Keep(filepath.Join(stage, j.SpecFile), r.Spec)
	})
	return r, err
}

// userGroups names the groups of an archive, but for the cluster's own.
func userGroups(a *archive.Archive) (names []string) {
	for _, d := range a.Dicts[1:] {
		names = append(names, d.Name)
	}
	for _, g := range a.Groups {
		names = append(names, g.Name)
	}
	return names
}

const (
	maxSkew  = time.Minute // by which this clock may be behind the one that took the archive
	maxEpoch = 1 << 41     // exclusive: the highest start that a group can have
)

// floor returns a moment above every number that the former cluster can have given, also after the archive was taken. A cluster starts its
// numbers at the clock, and uses fewer than one epoch, one term and 1,000 revisions per millisecond.
func (j Job) floor(epoch uint64) (time.Time, error) {
	elapsed := j.Now.Sub(j.From.Taken)
	if elapsed < -maxSkew && j.EpochsAbove == 0 {
		return time.Time{}, fmt.Errorf("the clock is %v behind the time of the source, so epochs could be given twice: set it, or give the highest epoch with --epochs-above",
			-elapsed.Round(time.Second))
	}
	highest := epoch
	for _, d := range j.From.Dicts {
		highest = max(highest, d.Term, d.Rev/1000)
	}
	for _, g := range j.From.Groups {
		highest = max(highest, g.Term, g.Index/1000)
	}
	above := max(min(highest, maxEpoch)+uint64(max(0, elapsed.Milliseconds())), uint64(max(0, j.Now.UnixMilli())), j.EpochsAbove)
	if above >= maxEpoch-1 {
		return time.Time{}, fmt.Errorf("epochs above %d: want less than %d", above, uint64(maxEpoch-1))
	}
	return time.UnixMilli(int64(above) + 1), nil
}

type entrySeq = iter.Seq2[gdict.Entry, error]

func (j Job) seed(stage, group string, cfg genleader.Config, began time.Time, image genleader.Image) error {
	owner := disk.Owner{Cluster: j.From.Cluster, Group: group, Member: j.Member}
	storage, err := disk.Open(filepath.Join(stage, j.GroupDir(group)), owner, 1+rand.Uint64N(math.MaxInt64))
	if err != nil {
		return err
	}
	cfg.Storage = storage
	return errors.Join(genleader.Seed(cfg, began, image), storage.Close())
}

// metered yields the entries of d, reports progress, and fails when ctx ends.
func (j Job) metered(ctx context.Context, d archive.Dict) entrySeq {
	return func(yield func(gdict.Entry, error) bool) {
		var done int64
		for e, err := range d.Entries() {
			if done%1024 == 0 {
				j.Progress(fmt.Sprintf("writing %.40q", d.Name), done, int64(d.Keys))
				err = cmp.Or(err, context.Cause(ctx))
			}
			if done++; !yield(e, err) {
				return
			}
		}
	}
}

// ownRecords returns the cluster's own entries.
func ownRecords(d archive.Dict) (map[string][]byte, error) {
	records := map[string][]byte{}
	for e, err := range d.Entries() {
		switch {
		case err != nil:
			return nil, err
		case strings.HasPrefix(e.Key, store.Reserved):
			records[e.Key] = bytes.Clone(e.Value)
		case e.Key > store.Reserved:
			return records, nil
		}
	}
	return records, nil
}

// withRecords yields entries with records in place of the cluster's own.
func withRecords(entries entrySeq, records map[string][]byte) entrySeq {
	return func(yield func(gdict.Entry, error) bool) {
		pending := slices.Sorted(maps.Keys(records))
		flush := func() bool {
			for ; len(pending) > 0; pending = pending[1:] {
				if !yield(gdict.Entry{Key: pending[0], Value: records[pending[0]]}, nil) {
					return false
				}
			}
			return true
		}
		for e, err := range entries {
			if err == nil && strings.HasPrefix(e.Key, store.Reserved) {
				continue
			}
			if e.Key > store.Reserved && !flush() || !yield(e, err) {
				return
			}
		}
		flush()
	}
}

package restore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/storage/archive"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

func TestNumbersStartAboveAllThatCanHaveBeenGiven(t *testing.T) {
	const taken = 1_000_000
	for name, c := range map[string]struct {
		now, want               int64 // want 0: refused
		epoch, term, rev, above uint64
	}{
		"the clock":                 {now: taken + 500, epoch: 7, want: taken + 501},
		"epochs ahead of it":        {now: taken + 500, epoch: 2 * taken, want: 2*taken + 501},
		"terms ahead of it":         {now: taken + 500, term: 2 * taken, want: 2*taken + 501},
		"revisions ahead of it":     {now: taken + 500, rev: 2000*taken + 999, want: 2*taken + 501},
		"a clock a little behind":   {now: taken - 500, epoch: taken, want: taken + 1},
		"a clock far behind":        {now: taken / 2},
		"that, and a given epoch":   {now: taken / 2, above: 3 * taken, want: 3*taken + 1},
		"a number that wraps round": {now: taken + 500, epoch: 1<<64 - 1},
	} {
		from := &archive.Archive{Taken: time.UnixMilli(taken), Dicts: []archive.Dict{{}, {Term: c.term, Rev: c.rev}}}
		got, err := Job{From: from, Now: time.UnixMilli(c.now), EpochsAbove: c.above}.floor(c.epoch)
		if (err != nil) != (c.want == 0) || err == nil && got.UnixMilli() != c.want {
			t.Errorf("%s: %d, %v; want %d", name, got.UnixMilli(), err, c.want)
		}
	}
}

func TestAnInterruptedRestoreKeepsTheState(t *testing.T) {
	quiet := func(string, int64, int64) {}
	from, err := archive.Open(t.Context(), "../../../internal/storage/archive/testdata/format-1.backup", quiet)
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	j := Job{From: from, Member: "a1", Dir: t.TempDir(), Now: from.Taken, Progress: quiet, GroupDir: filepath.Base, SpecFile: "spec"}
	first, err := j.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	j.Now, j.Progress = j.Now.Add(time.Hour), func(string, int64, int64) { cancel() }
	if _, err := j.Run(ctx); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	stored, err := disk.Read(filepath.Join(j.Dir, archive.ClusterDict))
	if files, _ := os.ReadDir(j.Dir); err != nil || len(files) != 3 || stored.State.GetTerm() != uint64(first.Began.UnixMilli()) {
		t.Errorf("%v, %+v, %v", files, stored, err)
	}
}

func TestAFailedSwapIsUndone(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.MkdirAll("a", 0o700), os.MkdirAll("b", 0o700), os.MkdirAll("full/x", 0o700)); err != nil {
		t.Fatal(err)
	}
	err := moveAll([]move{{"a", "c"}, {"b", "full"}})
	if _, lost := os.Stat("a"); err == nil || lost != nil {
		t.Errorf("%v, %v", err, lost)
	}
}

//go:build process

package node

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

// TestARestoreBringsBackAUsersGroup from a file into an empty directory, then twice from a directory whose log no snapshot has replaced.
func TestARestoreBringsBackAUsersGroup(t *testing.T) {
	t.Parallel()
	c, ctx := newRestorable(t), amply(t)
	sold := 0
	sellEverywhere := func() {
		t.Helper()
		var rolls []*replicated.State[int, string, int]
		for _, name := range []string{"a1", "w1", "b1"} { // b1 is last, and so has every ticket
			roll, err := replicated.Open(c.nodes[name].Group, "tickets", func(sold *int, _ string) (int, error) { *sold++; return *sold, nil })
			c.ok(roll, err)
			rolls = append(rolls, roll)
		}
		for _, roll := range rolls {
			sold++
			if number, err := roll.Call(ctx, "guest"); number != sold {
				t.Fatalf("sold number %d, want %d: %v", number, sold, err)
			}
		}
	}
	sellEverywhere()
	var file bytes.Buffer
	backup, dir := filepath.Join(t.TempDir(), "backup"), c.nodes["b1"].DataDir()
	c.ok(nil, c.nodes["a1"].Backup(ctx, &file, false))
	c.ok(nil, os.WriteFile(backup, file.Bytes(), 0o600))
	for _, from := range []string{backup, dir, dir} {
		c.killAll()
		if from == backup {
			c.ok(nil, os.RemoveAll(dir))
		}
		done, err := Restore(ctx, RestoreConfig{From: from, Name: "b1", DataDir: dir})
		if err != nil || len(done.LeftOut) > 0 {
			t.Fatalf("%+v, %v", done, err)
		}
		c.ok(nil, os.RemoveAll(filepath.Join(c.data, "a1")))
		c.ok(nil, os.RemoveAll(filepath.Join(c.data, "w1")))
		c.run("b1", "a1", "w1")
		sellEverywhere()
		c.eventually("b1 leads the restored cluster, or follows", func() bool { return c.nodes["b1"].Status().Leader != "" })
	}
}

//go:build process

package node

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/spec"
)

// TestARestoreBringsBackAUsersGroup from a file into an empty directory, then twice from a directory whose log no snapshot has replaced.
func TestARestoreBringsBackAUsersGroup(t *testing.T) {
	t.Parallel()
	c, ctx := newRestorable(t), amply(t)
	sold := 0
	tickets := replicated.Of("tickets", func(sold *int, _ string) (int, error) { *sold++; return *sold, nil })
	sellEverywhere := func() {
		t.Helper()
		names := []string{"a1", "w1", "b1"} // b1 is last, and so has every ticket
		for _, name := range names {
			c.nodes[name].System().Root.Spawn(tickets.Props())
		}
		for _, name := range names {
			sold++
			if number, err := tickets.Call(ctx, c.nodes[name].System(), "guest"); number != sold {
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

// TestAGroupWithoutASnapshotCostsNoBackup also restores a second version and an infinity, from a file and from a log.
func TestAGroupWithoutASnapshotCostsNoBackup(t *testing.T) {
	t.Parallel()
	ctx, dir, backup := amply(t), filepath.Join(t.TempDir(), "a1"), filepath.Join(t.TempDir(), "backup")
	shared := replicated.Of("shared", func(s *[2][]int, n int) (int, error) { s[0] = []int{n, n}; s[1] = s[0][1:]; return n, nil })
	add := func(f float64) func(*[]float64, int) ([]float64, error) {
		return func(s *[]float64, _ int) ([]float64, error) { *s = append(*s, f); return *s, nil }
	}
	means := replicated.Of("means", add(1), add(math.Inf(1)))
	start := func(want string) *Node {
		n := rig.Must(Start(Config{
			Name: "a1", Spec: rig.Must(spec.Parse([]byte("{cluster: c, members: {a1: {}}}"))), Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(),
			DataDir: dir, Unguarded: true, Leaders: []genleader.Declaration{shared, means},
		}))
		if got, err := means.Call(ctx, n.System(), 0); fmt.Sprint(got) != want {
			t.Errorf("got %v, want %s: %v", got, want, err)
		}
		return n
	}
	n, copied := start("[+Inf]"), filepath.Join(t.TempDir(), "copy")
	rig.Must(shared.Call(ctx, n.System(), 1))
	rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Until(t, "no file is about to be renamed under the copy", func() bool {
		_, err := os.Stat(filepath.Join(dir, keptName))
		return err == nil && strings.Contains(rig.Read(t, dir, clusterGroup, "incarnation"), `"takenUp":true`)
	})
	var file bytes.Buffer
	if err := n.Backup(ctx, &file, false); !errors.Is(err, admin.ErrIncompleteBackup) || !strings.Contains(err.Error(), `"shared"`) {
		t.Errorf("a backup without a group: %v", err)
	}
	rig.Check(t, errors.Join(os.WriteFile(backup, file.Bytes(), 0o600), os.CopyFS(copied, os.DirFS(dir)), n.Stop(ctx)))
	for from, leftOut := range map[string]string{backup: "[shared]", copied: "[]"} {
		done, err := Restore(ctx, RestoreConfig{From: from, DataDir: dir})
		if err != nil || fmt.Sprint(done.LeftOut) != leftOut {
			t.Fatalf("%+v, %v", done, err)
		}
		rig.Check(t, start("[+Inf +Inf]").Stop(ctx))
	}
}

// A herald has no Snapshot. It answers an empty request, and broadcasts any other.
type herald struct{ genleader.Defaults }

func (herald) FromLeader(*genleader.Election, []byte) []byte { return nil }

func (herald) HandleLeaderCall(_ *genleader.Election, _ genleader.From, request []byte) genleader.Answer {
	if len(request) == 0 {
		return genleader.Reply([]byte("here"))
	}
	return genleader.Broadcast(request)
}

func TestABackupLacksAGroupWithoutSnapshotOnlyOnceItHasBroadcast(t *testing.T) {
	t.Parallel()
	ctx, dir := amply(t), filepath.Join(t.TempDir(), "a1")
	var file bytes.Buffer
	backUpAfter := func(request string) error {
		n := rig.Must(Start(Config{
			Name: "a1", Spec: rig.Must(spec.Parse([]byte("{cluster: c, members: {a1: {}}}"))), Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(),
			DataDir: dir, Unguarded: true,
		}))
		defer func() { rig.Check(t, n.Stop(ctx)) }()
		g := rig.Must(n.Group("news", genleader.Config{Behaviour: herald{}}))
		rig.Must(g.LeaderCall(ctx, nil))
		rig.Must(g.LeaderCall(ctx, []byte(request)))
		rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Until(t, "the specification is stored", func() bool {
			return n.Ready(ctx) == nil && n.Specification().Number > 0
		})
		return n.Backup(ctx, &file, false)
	}
	rig.Check(t, backUpAfter(""))
	done, err := Restore(ctx, RestoreConfig{From: rig.Write(t, t.TempDir(), "backup", file.String(), 0o600), DataDir: dir})
	if err != nil || len(done.LeftOut) > 0 {
		t.Fatalf("%+v, %v", done, err)
	}
	if err := backUpAfter("news"); !errors.Is(err, admin.ErrIncompleteBackup) {
		t.Errorf("after a broadcast: %v", err)
	}
}

//go:build process

package node

import (
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

type slowlyClosing struct {
	genleader.Storage
	hasWaited atomic.Bool
}

func (s *slowlyClosing) Close() error {
	time.Sleep(300 * time.Millisecond)
	s.hasWaited.Store(true)
	return s.Storage.Close()
}

func TestAMemberIsDoneOnlyWhenItsUsersGroupsHaveClosedTheirStorage(t *testing.T) {
	t.Parallel()
	c := newRestorable(t)
	owner := disk.Owner{Cluster: "c", Group: "tickets", Member: "a1"}
	storage := &slowlyClosing{Storage: rig.Must(disk.Open(filepath.Join(t.TempDir(), "tickets"), owner, 1))}
	tickets := replicated.Of("tickets", func(sold *int, _ string) (int, error) { return *sold, nil })
	c.ok(c.nodes["a1"].Group("tickets", genleader.Config{Behaviour: tickets.New(), Storage: storage}))
	n := c.nodes["a1"]
	c.kill("a1")
	rig.Receive(t, n.Done(), time.Minute, "the end of a1")
	if !storage.hasWaited.Load() {
		t.Error("the member is done, and its group still has the storage open")
	}
}

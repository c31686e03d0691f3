//go:build process && linux

package node_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/node"
)

func TestThinMembersOutliveTheDisksOfTheirServers(t *testing.T) {
	t.Parallel()
	f, dir, kept := newFleet(t, quickThinShop), t.TempDir(), t.TempDir()
	addrs, workerAddr := f.addrs(3), rig.Addr(f)
	join := append([]string{workerAddr}, addrs...)
	thin := node.Config{Name: "w1", Type: "worker", Bind: workerAddr, Join: addrs}
	worker := f.start(thin)
	servers := f.startAll("s", dir, addrs, node.Config{Type: "server", Join: join, Bootstrap: true})
	f.vote(worker, "s1", "s2", "s3")
	f.storeApples(worker)
	f.hasApples(servers[0])
	stopAll := func() {
		for _, s := range servers {
			rig.Check(f, s.Stop(t.Context(), node.Force()))
		}
	}
	stopAll()
	rig.Check(f, os.Rename(filepath.Join(dir, "s1"), filepath.Join(kept, "s1")))

	servers = f.startAll("other", t.TempDir(), addrs[:1], node.Config{Type: "server", Join: join})
	f.alarm(servers[0], "its cluster needs a majority of s1, s2, s3 with their data directories")
	stopAll()

	dir = t.TempDir()
	servers = f.startAll("s", dir, addrs, node.Config{Type: "server", Join: join, Bootstrap: true})
	for _, n := range append(servers, worker) {
		f.alarm(n, "no leader can come: 3 of 3 voters were restarted without their state (s1, s2, s3)")
	}
	stopAll()

	_, err := node.Restore(t.Context(), node.RestoreConfig{From: filepath.Join(kept, "s1"), DataDir: filepath.Join(dir, "s1")})
	rig.Check(f, err)
	f.startAll("s", dir, addrs, node.Config{Type: "server", Join: join})
	f.until("the worker of the former cluster ends", func() bool { return worker.Err() != nil })
	if err := worker.Err(); !errors.Is(err, node.ErrFailed) || !strings.Contains(err.Error(), "was restored") {
		t.Errorf("it has ended with: %v", err)
	}
	f.hasApples(f.start(thin))
}

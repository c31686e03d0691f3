//go:build process && linux

package limits

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/dictclient"
	"github.com/gendac/gendac/gdict"
)

var patience = rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}

func specification(t *testing.T) (file string) {
	const text = `
cluster: limits
timing: {election: 2s, lease: 4s, start_after: 5s}
members: {a1: {addr: %q}, b1: {addr: %q}, c1: {addr: %q}}`
	return rig.Write(t, t.TempDir(), "cluster.yaml", fmt.Sprintf(text, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600)
}

// start returns three members that know their leader, which comes first.
func start(t *testing.T, file, data string) (members []*noderig.Member) {
	names, leader := []string{"a1", "b1", "c1"}, 0
	for _, name := range names {
		members = append(members, noderig.Start(t, name, "-f", file, "--data", filepath.Join(data, name)))
	}
	for _, m := range members {
		m.Await(t, patience, "a leader", func(s admin.Status) bool {
			leader = slices.Index(names, s.Leader)
			return leader >= 0
		})
	}
	members[0], members[leader] = members[leader], members[0]
	return members
}

func clientOf(t *testing.T, m *noderig.Member) *dictclient.Client {
	client := rig.Must(dictclient.New(dictclient.Config{Members: []string{m.Admin}}))
	t.Cleanup(client.Close)
	return client
}

// mount mounts the file system in a file. It commits nothing unasked during a test.
func mount(t *testing.T, image string) (dir string) {
	dir = t.TempDir()
	rig.Need(t, "root and a loop device", exec.CommandContext(t.Context(), "mount", "-o", "loop,commit=600,noinit_itable", image, dir).Run())
	t.Cleanup(func() { rig.Check(t, syscall.Unmount(dir, syscall.MNT_DETACH)) })
	return dir
}

// A kill leaves the page cache, and so hides a missing sync. A copy of the device has only what a power cut would leave.
func TestAcknowledgedWritesOutliveThePageCache(t *testing.T) {
	file, image := specification(t), rig.Write(t, t.TempDir(), "disk", "", 0o600)
	rig.Check(t, os.Truncate(image, 256<<20))
	rig.Run(t, rig.Tool(t, "/sbin/mkfs.ext4", "e2fsprogs"), "-q", image)
	members := start(t, file, mount(t, image))

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var writers sync.WaitGroup
	var acknowledged [3]atomic.Int64
	for i, m := range members {
		client := clientOf(t, m)
		writers.Go(func() {
			for ctx.Err() == nil {
				if _, err := client.UpdateCounter(ctx, strconv.Itoa(i), 1); err == nil {
					acknowledged[i].Add(1)
				}
			}
		})
	}
	for i := range members {
		patience.Until(t, "writes through each member", func() bool { return acknowledged[i].Load() >= 50 })
	}
	for _, m := range members {
		m.Signal(syscall.SIGKILL)
	}
	stop()
	writers.Wait()
	for _, m := range members {
		m.Kill()
	}
	rig.Run(t, "cp", "--sparse=always", image, image+".cut")

	client := clientOf(t, start(t, file, mount(t, image+".cut"))[0])
	for i := range members {
		if kept, err := client.UpdateCounter(t.Context(), strconv.Itoa(i), 0); err != nil || kept < acknowledged[i].Load() {
			t.Errorf("%d of %d acknowledged writes are kept: %v", kept, acknowledged[i].Load(), err)
		}
	}
}

// A paused member reads nothing, so the buffers of its sockets fill. The leader must neither wait for them nor keep all that it has to send.
//
//check:release it writes a gigabyte
func TestFullSocketsHoldUpNoWriteAndPinLittleMemory(t *testing.T) {
	const megabytes = 512
	members := start(t, specification(t), t.TempDir())
	leader, paused := members[0], members[1]
	client, value := clientOf(t, leader), make([]byte, 1<<20)
	paused.Pause()
	for range megabytes {
		rig.Must(rand.Read(value))
		_, err := client.Store(t.Context(), "large", value)
		rig.Check(t, err)
	}
	peak := leader.Peak(t)
	t.Logf("the leader has used %d MiB for %d MiB of writes", peak, megabytes)
	if peak >= megabytes {
		t.Error("it may have kept them all")
	}
	paused.Resume()
	client = clientOf(t, paused)
	patience.Await(t, "the last write on the member that was paused", func() (any, bool) {
		entry, err := client.Get(t.Context(), "large", gdict.Local)
		return err, bytes.Equal(entry.Value, value)
	})
}

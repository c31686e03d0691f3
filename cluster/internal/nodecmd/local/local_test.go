package local_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/gendac/gendac/bench/rig/membertest"
	"github.com/gendac/gendac/cluster/internal/nodecmd/local"
	"github.com/gendac/gendac/cluster/member"
)

func TestADirectoryIsADiscovery(t *testing.T) {
	membertest.Test(t, func(t *testing.T, _ []member.Member) member.Discovery { return local.Dir(t.TempDir()) })
}

func TestEachProcessHasTheFirstFreeName(t *testing.T) {
	dir := local.Dir(t.TempDir())
	seats := make([]*local.Seat, 3)
	var takers sync.WaitGroup
	for i := range seats {
		takers.Go(func() { seats[i], _ = dir.Take("") })
	}
	takers.Wait()
	slices.SortFunc(seats, func(a, b *local.Seat) int { return a.Number - b.Number })
	seats[1].Leave()
	again, _ := dir.Take("")
	worker, _ := dir.Take("worker-")
	if got := fmt.Sprintln(seats[0].Name, seats[2].Name, again.Name, worker.Name); got != "local-1 local-3 local-2 local-worker-1\n" || again.DataDir != seats[1].DataDir {
		t.Errorf("%s in %s", got, again.DataDir)
	}
}

func named(name string, incarnation uint64) member.Member {
	return member.Member{Name: name, Addr: "127.0.0.1:1", Incarnation: incarnation}
}

func TestOneOfManyProcessesFounds(t *testing.T) {
	dir := local.Dir(t.TempDir())
	var won atomic.Int32
	var processes sync.WaitGroup
	for i := range 16 {
		processes.Go(func() {
			self := named(fmt.Sprint(local.Prefix, i), 1)
			s, err := dir.Join(t.Context(), self)
			if err != nil {
				t.Error(err)
				return
			}
			t.Cleanup(func() { _ = s.Leave(t.Context()) })
			if err := dir.Claim(t.Context(), self); err == nil {
				won.Add(1)
			} else if !errors.Is(err, member.ErrFounded) {
				t.Error(err)
			}
		})
	}
	processes.Wait()
	if won.Load() != 1 {
		t.Errorf("%d founders", won.Load())
	}
}

func TestAClaimLastsWhileAnythingIsLeftOfItsCluster(t *testing.T) {
	dir := local.Dir(t.TempDir())
	first, wiped := named("local-1", 1), named("local-1", 2)
	state := filepath.Join(string(dir), "local-2")
	if err := errors.Join(dir.Claim(t.Context(), first), os.Mkdir(state, 0o700), dir.Claim(t.Context(), first)); err != nil {
		t.Fatal(err)
	}
	if err := dir.Claim(t.Context(), wiped); !errors.Is(err, member.ErrFounded) {
		t.Errorf("beside another member's state: %v", err)
	}
	if err := errors.Join(os.Remove(state), dir.Claim(t.Context(), wiped), dir.Release(t.Context()), dir.Release(t.Context())); err != nil {
		t.Errorf("alone: %v", err)
	}
}

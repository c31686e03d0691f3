//go:build unix

package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// TestAFenceCommandIsKilledWithItsChildren: the child holds a pipe open that is closed when it is gone.
func TestAFenceCommandIsKilledWithItsChildren(t *testing.T) {
	n := &Node{cfg: Config{Spec: &spec.Spec{}}, core: assembly.New(assembly.Config{Now: time.Now, Own: &store.Specification{Spec: &spec.Spec{}}})}
	fifo := filepath.Join(t.TempDir(), "alive")
	if err := n.fence(t.Context(), planner.Fence{}, []string{"mkfifo", fifo}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- n.fence(ctx, planner.Fence{Group: "pair", Member: model.Member{Name: "a1"}}, []string{"sh", "-c", "(echo up; sleep 600) > " + fifo + " & wait"})
	}()
	alive, err := os.Open(fifo)
	if err != nil {
		t.Fatal(err)
	}
	defer alive.Close()
	said := make([]byte, 10)
	if k, err := alive.Read(said); string(said[:k]) != "up\n" {
		t.Fatalf("%q, %v", said[:k], err)
	}
	cancel()
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "it had not ended when the lease had") {
		t.Errorf("%v", err)
	}
	if err := alive.SetReadDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if k, err := alive.Read(said); k != 0 || os.IsTimeout(err) {
		t.Errorf("its child lives on: %q, %v", said[:k], err)
	}
	if err := n.fence(t.Context(), planner.Fence{}, []string{"sh", "-c", "echo no route; exit 3"}); err == nil || err.Error() != "sh: exit status 3: no route" {
		t.Errorf("%v", err)
	}
}

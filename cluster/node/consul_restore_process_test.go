//go:build process && linux

package node_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/node"
)

func TestAProcessJoinsAfterConsulIsRestoredFromAnOlderSnapshot(t *testing.T) {
	t.Parallel()
	server, client := consultest.StartWithServer(t)
	f := newFleet(t, openShop)
	found := consul.Discovery(client.Addr(), consul.WithCluster("shop"), consul.WithLogger(slog.New(slog.DiscardHandler)))
	worker := func(name string) *node.Node {
		return f.start(node.Config{Name: name, Type: "worker", Bind: "127.0.0.1:0", Discovery: found})
	}
	empty, err := server.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	w1, _, _ := worker("w1"), worker("w2"), worker("w3")
	f.has(w1, "w1", "w2", "w3")
	if _, err := w1.Dict().Store(t.Context(), "apples", []byte("3")); err != nil {
		t.Fatal(err)
	}

	if err := server.Restore(t.Context(), empty); err != nil {
		t.Fatal(err)
	}
	restored := time.Now()
	w4 := worker("w4")
	f.until("all are registered again", func() bool {
		listed, _ := found.List(t.Context())
		passing := 0
		for _, m := range listed {
			if m.Health == member.Passing {
				passing++
			}
		}
		return passing == 4
	})
	if took := time.Since(restored); took > 20*time.Second {
		t.Errorf("the registrations have come back after %v: it is the agent that has repaired them", took)
	}
	f.has(w4, "w1", "w2", "w3", "w4")
	if e, _ := w4.Dict().Find("apples"); string(e.Value) != "3" || strings.Count(f.logs.String(), "this member founds the cluster") != 1 {
		t.Errorf("w4 has %q apples, or has founded a second cluster", e.Value)
	}
	if err := found.(member.Arbiter).Claim(t.Context(), member.Member{Name: "w5"}); !errors.Is(err, member.ErrFounded) {
		t.Errorf("the claim of another process: %v", err)
	}
}

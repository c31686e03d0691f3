//go:build process && linux

package node_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/gdict"
)

func TestAThinMemberWithoutServersSaysSoBeforeItsClientGivesUp(t *testing.T) {
	t.Parallel()
	const within = 3 * time.Second
	f := newFleet(t, quickThinShop)
	join := f.addrs(1)
	server := f.start(node.Config{Name: "s1", Type: "server", Bind: join[0], Bootstrap: true})
	worker := f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Join: join, Admin: "127.0.0.1:0"})
	f.has(worker, "s1", "w1")
	dict := admin.Client{Addr: worker.Admin()}.Dict().BeginWithin(within)
	if _, err := dict.Get(t.Context(), "pears", gdict.Local); !errors.Is(err, gdict.ErrNotFound) {
		t.Errorf("a key that is absent: %v", err)
	}
	rig.Check(f, server.Stop(t.Context(), node.Force()))
	for name, read := range map[string]func(context.Context) error{
		"get": func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, within)
			defer cancel()
			_, err := dict.Get(ctx, "pears", gdict.Local)
			return err
		},
		"list": func(ctx context.Context) error {
			_, err := dict.List(ctx, gdict.Range{}, gdict.Local, true, func(gdict.Entry) error { return nil })
			return err
		},
	} {
		if err := read(t.Context()); !errors.Is(err, admin.ErrNoLeader) || !strings.Contains(err.Error(), "does not follow") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

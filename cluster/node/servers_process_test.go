//go:build process && linux

package node_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

var shopWithServers = strings.Replace(openShop, "web: {open: true, max: 1}", "server: {open: true, votes: true, max: 3}", 1)

// vote waits until just these members vote.
func (f *fleet) vote(at *node.Node, names ...string) {
	f.Helper()
	f.until(fmt.Sprintf("%q vote", names), func() bool {
		s := at.Status()
		return s.Leader != "" && !s.Changing && slices.Equal(voters(s), names)
	})
}

func (f *fleet) apply(at *node.Node, file string) error {
	_, err := at.Control().Apply(f.Context(), rig.Must(spec.Parse([]byte(file))), admin.ApplyOptions{})
	return err
}

func TestServersRememberWhileWorkersScaleToZero(t *testing.T) {
	t.Parallel()
	f, board, dir := newFleet(t, shopWithServers), memory.NewBoard(), t.TempDir()
	start := func(name, openType string) *node.Node {
		return f.start(node.Config{Name: name, Type: openType, Bind: "127.0.0.1:0", DataDir: filepath.Join(dir, name), Discovery: board.Discovery()})
	}
	w1 := start("w1", "worker")
	f.alarm(w1, "only a process of type server may bootstrap it")
	s1, s2, s3 := start("s1", "server"), start("s2", "server"), start("s3", "server")
	f.has(w1, "s1", "s2", "s3", "w1")
	f.vote(w1, "s1", "s2", "s3")
	if _, err := w1.Dict().Store(t.Context(), "apples", []byte("3")); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*node.Node{w1, s1, s2, s3} { // one after the other
		f.stop(n)
	}

	s1, _ = start("s1", "server"), start("s3", "server") // at other addresses
	f.vote(s1, "s1", "s2", "s3")
	w2 := start("w2", "worker")
	f.until("w2 runs the unit, and has the apples", func() bool {
		e, _ := w2.Dict().Find("apples")
		return string(e.Value) == "3" && w2.Status().Groups[0].Phase == "running"
	})
	start("s2", "server")
	f.has(s1, "s1", "s2", "s3", "w2")
}

//check:alone under the race detector six members keep a core busy, and one that starves never ends its probation
func TestARunningClusterIsGivenServers(t *testing.T) {
	for _, form := range []string{"named", "nameless"} {
		t.Run(form, func(t *testing.T) {
			f, addrs, named := newFleet(t, openShop), []string{}, ""
			for range 3 {
				addrs = append(addrs, rig.Addr(f))
			}
			if form == "named" {
				named = fmt.Sprintf("members: {a1: {addr: %q, type: worker}, a2: {addr: %q, type: worker}, a3: {addr: %q, type: worker}}", addrs[0], addrs[1], addrs[2])
			}
			f.file += named
			var old []*node.Node
			for i, addr := range addrs {
				cfg := node.Config{Name: fmt.Sprint("a", i+1), DataDir: t.TempDir()}
				if form == "nameless" {
					cfg.Type, cfg.Bind, cfg.Join, cfg.Bootstrap = "worker", addr, addrs, i == 0
				}
				old = append(old, f.start(cfg))
			}
			f.vote(old[0], "a1", "a2", "a3")
			stock, _, _ := f.openStock(old[0]), f.openStock(old[1]), f.openStock(old[2])
			f.until("the pears are stored", func() bool { _, err := stock.Store(t.Context(), "pears", []byte("4")); return err == nil })
			f.has(old[0], "a1", "a2", "a3")
			if err := f.apply(old[0], shopWithServers); (form == "named") != errors.Is(err, admin.ErrFixed) {
				t.Fatalf("a version with a type of servers alone, before any has started: %v", err)
			}
			if form == "named" { // the other form has this version now
				if err := f.apply(old[0], shopWithServers+named); err != nil {
					t.Fatal(err)
				}
			}

			var servers []*node.Node
			for _, name := range []string{"s1", "s2", "s3"} {
				servers = append(servers, f.start(node.Config{Name: name, Type: "server", Cluster: "shop", Bind: "127.0.0.1:0", Join: addrs, DataDir: t.TempDir()}))
				f.openStock(servers[len(servers)-1])
			}
			f.vote(servers[0], "s1", "s2", "s3")
			if err := f.apply(servers[0], openShop+named); !errors.Is(err, admin.ErrFixed) {
				t.Errorf("a version without the servers: %v", err)
			}
			if err := f.apply(servers[0], shopWithServers); err != nil {
				t.Fatal(err)
			}
			for _, n := range old {
				if form == "nameless" {
					f.stop(n)
				}
				f.until(n.Name()+" has ended", func() bool {
					select {
					case <-n.Done():
						return true
					default:
						return false
					}
				})
			}
			f.file = shopWithServers
			w1 := f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Join: []string{servers[0].Specification().Spec.Members["s1"].Addr}})
			stock = f.openStock(w1)
			f.has(w1, "s1", "s2", "s3", "w1")
			f.until("the pears are there", func() bool { e, _ := stock.Find("pears"); return string(e.Value) == "4" })
		})
	}
}

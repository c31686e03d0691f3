//go:build process && linux

package node_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/node"
)

// quickThinShop has the default timing.
const quickThinShop = `
cluster: shop
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till]}]
`

func (f *fleet) addrs(count int) (addrs []string) {
	for range count {
		addrs = append(addrs, rig.Addr(f))
	}
	return addrs
}

// startAll starts PREFIX1, PREFIX2 and so on at some addresses, each with its own directory below dir.
func (f *fleet) startAll(prefix, dir string, addrs []string, cfg node.Config) (started []*node.Node) {
	f.Helper()
	for i, addr := range addrs {
		cfg.Name, cfg.Bind = fmt.Sprint(prefix, i+1), addr
		cfg.DataDir = filepath.Join(dir, cfg.Name)
		started = append(started, f.start(cfg))
		cfg.Bootstrap = false
	}
	return started
}

func (f *fleet) storeApples(at *node.Node) {
	f.Helper()
	f.until("the apples are stored", func() bool { _, err := at.Dict().Store(f.Context(), "apples", []byte("3")); return err == nil })
}

func (f *fleet) hasApples(n *node.Node) {
	f.Helper()
	f.until(n.Name()+" is ready", func() bool { return n.Ready(f.Context()) == nil })
	if e, err := n.Dict().Fetch("apples"); err != nil || string(e.Value) != "3" {
		f.Errorf("%s has %v, %v", n.Name(), e, err)
	}
}

func TestServersThatHaveAllMovedFindEachOther(t *testing.T) {
	t.Parallel()
	f, dir := newFleet(t, quickThinShop), t.TempDir()
	addrs, workerAddr := f.addrs(3), rig.Addr(f)
	servers := f.startAll("s", dir, addrs, node.Config{Type: "server", Join: addrs, Bootstrap: true})
	f.vote(servers[0], "s1", "s2", "s3")
	f.storeApples(servers[0])
	var worker *node.Node
	for _, move := range []struct {
		name string
		to   func() (join []string)
	}{
		{"join names all", func() []string { addrs = f.addrs(3); return addrs }},
		{"join names one", func() []string { addrs = f.addrs(3); return addrs[2:] }},
		{"they swap addresses", func() []string { addrs = append(addrs[1:], addrs[0]); return addrs }},
		{"only a thin worker has stayed", func() []string { addrs = f.addrs(3); return nil }},
	} {
		t.Log(move.name)
		former := addrs
		join := move.to()
		if join == nil {
			worker = f.start(node.Config{Name: "w1", Type: "worker", Bind: workerAddr, Join: former})
			for _, s := range servers {
				f.has(s, "s1", "s2", "s3", "w1")
			}
		}
		for _, s := range servers {
			f.stop(s)
		}
		servers = f.startAll("s", dir, addrs, node.Config{Type: "server", Join: join})
		for _, s := range servers {
			f.hasApples(s)
		}
		for _, s := range servers {
			f.until("the new addresses are stored", func() bool {
				listed := s.Specification().Spec.Members
				return listed["s1"].Addr == addrs[0] && listed["s2"].Addr == addrs[1] && listed["s3"].Addr == addrs[2]
			})
		}
	}
	f.hasApples(worker)
}

//go:build process && linux

package node_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
)

func isThin(n *node.Node) bool { return !n.Dict().View().Follows("apples") }

func voters(s admin.Status) (names []string) {
	for _, m := range slices.DeleteFunc(s.Members, func(m admin.Member) bool { return !m.Voter }) {
		names = append(names, m.Name)
	}
	return names
}

func TestWorkersAreMadeThinBeforeAServerRuns(t *testing.T) {
	t.Parallel()
	f, dir := newFleet(t, openShop), t.TempDir()
	addrs := f.addrs(3)
	started := f.startAll("w", dir, addrs, node.Config{Type: "worker", Join: addrs, Bootstrap: true})
	workers := map[string]*node.Node{"w1": started[0], "w2": started[1], "w3": started[2]}
	f.vote(workers["w1"], "w1", "w2", "w3")
	f.storeApples(workers["w1"])
	f.has(workers["w1"], "w1", "w2", "w3")
	f.file = quickThinShop
	rig.Check(f, f.apply(workers["w1"], f.file))
	f.alarm(workers["w1"], "thin-voter: w3")
	restart := func(name string) *node.Node {
		f.stop(workers[name])
		workers[name] = f.start(node.Config{Name: name, Type: "worker", Bind: addrs[name[1]-'1'], Join: addrs, DataDir: filepath.Join(dir, name)})
		return workers[name]
	}
	holdsUpTheRollout := func(n *node.Node) {
		f.until(n.Name()+" waits for the servers", func() bool {
			err := n.Ready(t.Context())
			return err != nil && strings.Contains(err.Error(), "start the servers")
		})
		f.storeApples(n)
	}

	holdsUpTheRollout(restart("w3"))
	f.until("one member votes", func() bool { return len(voters(workers["w3"].Status())) == 1 })
	first, last := "w1", "w2"
	if voters(workers["w3"].Status())[0] == last {
		first, last = last, first
	}
	holdsUpTheRollout(restart(first))
	f.vote(workers[first], last)
	f.hasApples(restart(last))
	f.alarm(workers[first], "thin-voter: "+last)

	server := f.start(node.Config{Name: "s1", Type: "server", Bind: rig.Addr(f), Join: addrs, DataDir: t.TempDir()})
	f.until("the server votes", func() bool { return slices.Contains(voters(server.Status()), "s1") })
	f.hasApples(workers[first])
	f.hasApples(restart(last))
	f.vote(server, "s1")
	if !isThin(workers[last]) {
		t.Errorf("%s has passed its vote on, and still has a replica", last)
	}
}

func TestVotersThatAllRestartThinKeepTheirReplicas(t *testing.T) {
	t.Parallel()
	f, dir := newFleet(t, openShop), t.TempDir()
	addrs := f.addrs(3)
	workers := f.startAll("w", dir, addrs, node.Config{Type: "worker", Join: addrs, Bootstrap: true})
	for _, w := range workers {
		f.vote(w, "w1", "w2", "w3")
	}
	f.storeApples(workers[0])
	f.has(workers[0], "w1", "w2", "w3")
	f.file = quickThinShop
	rig.Check(f, f.apply(workers[0], f.file))
	for _, w := range workers { // some may lose their votes meanwhile, and those come back thin
		rig.Check(f, w.Stop(t.Context(), node.Force()))
	}
	for _, w := range f.startAll("w", dir, addrs, node.Config{Type: "worker", Join: addrs}) {
		f.until(w.Name()+" has the apples", func() bool { e, err := w.Dict().Fetch("apples"); return err == nil && string(e.Value) == "3" })
		f.storeApples(w)
	}
}

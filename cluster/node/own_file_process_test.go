//go:build process && linux

package node_test

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// restarter returns a function that starts the only member of a cluster, always with the same address and directory.
func (f *fleet) restarter() func(node.Config) *node.Node {
	addr, dir := rig.Addr(f), f.TempDir()
	return func(cfg node.Config) *node.Node {
		f.Helper()
		cfg.Name, cfg.Type, cfg.Bind, cfg.DataDir = "w1", "worker", addr, dir
		cfg.Bootstrap = cfg.Cluster == ""
		n := f.start(cfg)
		f.has(n, "w1")
		return n
	}
}

// settled waits until the leader has recorded that all members carry this file, and that it needs no apply.
func (f *fleet) settled(n *node.Node, file string) {
	f.Helper()
	digest := rig.Must(spec.Parse([]byte(file))).Digest()
	f.until("the file is settled", func() bool { e, _ := n.Dict().Find("gendac/file"); return string(e.Value) == digest })
}

// A restarted member replays every version from its log. Only the latest says whether its file is the cluster's.
func TestAMemberWarnsOfItsFileOnlyIfTheLatestVersionDiffers(t *testing.T) {
	t.Parallel()
	latest := strings.Replace(openShop, "max: 5", "max: 6", 1)
	for name, c := range map[string]struct {
		restart  node.Config
		warnings int
	}{
		"the latest file":            {restart: node.Config{Spec: rig.Must(spec.Parse([]byte(latest)))}},
		"no file":                    {restart: node.Config{Cluster: "shop"}},
		"the first file":             {restart: node.Config{Spec: rig.Must(spec.Parse([]byte(openShop)))}, warnings: 1},
		"a file that is not applied": {restart: node.Config{Spec: rig.Must(spec.Parse([]byte(strings.Replace(openShop, "max: 5", "max: 7", 1))))}, warnings: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFleet(t, openShop)
			start := f.restarter()
			n := start(node.Config{})
			for range 1000 { // the replay then takes long enough for each version to be seen
				rig.Must(n.Dict().UpdateCounter(t.Context(), "sales", 1))
			}
			rig.Check(t, f.apply(n, latest))
			f.stop(n)

			f.stop(start(c.restart))
			if got := strings.Count(f.logs.String(), "started with another specification"); got != c.warnings {
				t.Errorf("%d warnings, want %d", got, c.warnings)
			}
		})
	}
}

// The digest of a file that sets no timing follows the cluster's timing. When an operator changes that timing, the unchanged file must not
// count as new, because applying it would undo the operator's version.
func TestATimingByHandDoesNotMakeAnOldFileNew(t *testing.T) {
	t.Parallel()
	f := newFleet(t, openShop)
	start := f.restarter()
	withFile := node.Config{LenientIfNew: true, ApplyFile: true}
	f.stop(start(withFile))

	n := start(node.Config{Cluster: "shop"}) // without a file, so that the leader settles none before the restart
	rig.Check(t, f.apply(n, strings.Replace(openShop, "max: 5", "max: 6", 1)))
	f.stop(n)

	n = start(withFile)
	f.settled(n, openShop)
	if s := n.Specification(); s.Number != 2 {
		t.Errorf("the operator's version is undone: the cluster runs by %v", s)
	}
}

//go:build process

package node

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/links/join"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/cluster/spec"
)

func withoutSpec(cfg *Config) { cfg.Spec, cfg.Cluster = nil, "test" }

// refusal says why a member without a specification does not start.
func (c *cluster) refusal(name string) error {
	cfg := c.config(name)
	withoutSpec(&cfg)
	_, err := Start(cfg)
	return err
}

// kept is the file in which a member keeps the specification, once it is there.
func (c *cluster) kept(name string) (text []byte) {
	c.t.Helper()
	c.eventually(name+" has kept the specification", func() bool {
		var err error
		text, err = os.ReadFile(filepath.Join(c.data, name, keptName))
		return err == nil
	})
	return text
}

// allRunBy waits until every member has a version, since a member that joins may ask any of them.
func (c *cluster) allRunBy(version uint64) {
	c.t.Helper()
	for name, n := range c.nodes {
		c.eventually(name+" has the version", func() bool { return n.Specification().Number == version })
	}
}

// TestMembersStartWithoutASpecification: a1 alone has the file. The cluster begins with two that have asked it, and works. c1 is turned
// away until a version has it. After that the whole cluster ends, and begins again although nobody is given a specification any more.
// The first that is there has kept an old one and reaches nobody, so it tells the others of that. All run by the latest all the same.
func TestMembersStartWithoutASpecification(t *testing.T) {
	c := newClusterOnDisk(t)
	c.start("a1")
	c.startWith(withoutSpec, "b1", "w1")
	c.eventually("a1 active and b1 standby", c.settled("w1", "a1", "b1"))

	if err := c.refusal("c1"); !errors.Is(err, join.ErrNotMember) || !strings.Contains(err.Error(), "uses version 1, ") {
		t.Fatalf("c1 is not in the specification, and started with %v", err)
	}
	old := c.kept("a1")
	c.apply("w1", func(s *spec.Spec) { s.Members["c1"] = spec.Member{Witness: true} })
	c.allRunBy(2)
	c.startWith(withoutSpec, "c1")
	if has := c.nodes["c1"].cfg.Spec.Members; len(has) != 4 {
		t.Errorf("c1 has started with %v", has)
	}
	all := []string{"a1", "b1", "c1", "w1"}
	for _, name := range all {
		c.eventually(name+" runs by version 2", func() bool { return c.nodes[name].Specification().Number == 2 })
		c.eventually(name+" has kept it", func() bool { return strings.Contains(string(c.kept(name)), `"version":2`) })
	}

	for _, name := range all {
		c.stop(name, Force())
	}
	if err := os.WriteFile(filepath.Join(c.data, "a1", keptName), old, 0o600); err != nil {
		t.Fatal(err)
	}
	c.startWith(withoutSpec, all...)
	if a1, b1 := c.nodes["a1"].cfg.Spec.Members, c.nodes["b1"].cfg.Spec.Members; len(a1) != 3 || len(b1) != 4 {
		t.Errorf("a1 has started with %v, and b1 with %v", a1, b1)
	}
	c.eventually("the pair runs again", func() bool { return c.settled("c1", "a1", "b1")() || c.settled("c1", "b1", "a1")() })
	for _, name := range all {
		c.eventually(name+" runs by version 2 again", func() bool { return c.nodes[name].Specification().Number == 2 })
	}
}

// TestAMemberWithAnOldSpecificationStartsByTheLatest: b1 was away while the specification changed, and asks before it starts. What it
// starts with when it reaches nobody is old, and it follows the cluster as soon as it is in contact.
func TestAMemberWithAnOldSpecificationStartsByTheLatest(t *testing.T) {
	c := newClusterOnDisk(t)
	c.start("a1", "b1", "w1")
	old := c.kept("b1")
	c.allRunBy(1)
	c.stop("b1")
	c.apply("w1", func(s *spec.Spec) { s.Members["c1"] = spec.Member{Witness: true} })
	c.allRunBy(2)
	c.startWith(withoutSpec, "b1")
	if has := c.nodes["b1"].cfg.Spec.Members; len(has) != 4 {
		t.Errorf("b1 has started with %v", has)
	}
	c.stop("b1")

	if err := os.WriteFile(filepath.Join(c.data, "b1", keptName), old, 0o600); err != nil {
		t.Fatal(err)
	}
	board := c.board.Discovery()
	cfg := c.config("b1")
	cfg.Spec, cfg.Cluster, cfg.Discovery = nil, "test", nil
	cfg, err := cfg.WithSpec(amply(t)) // while it reaches nobody
	if err != nil || len(cfg.Spec.Members) != 3 {
		t.Fatalf("b1 would start with %v, %v", cfg.Spec, err)
	}
	cfg.Discovery = board
	if c.nodes["b1"], err = Start(cfg); err != nil {
		t.Fatal(err)
	}
	c.eventually("b1 runs by version 2", func() bool { return c.nodes["b1"].Specification().Number == 2 })
	c.eventually("b1 stands by", c.settled("b1", "a1", "b1"))
}

// TestAMemberOfAnotherClusterIsNotStarted: the address that it was given, or its directory, belongs to another cluster. The error says to
// which, and so does that for a damaged file.
func TestAMemberOfAnotherClusterIsNotStarted(t *testing.T) {
	c := newClusterOnDisk(t)
	c.start("a1", "b1", "w1")
	c.kept("b1")
	c.stop("b1")
	kept := filepath.Join(c.data, "b1", keptName)
	cfg := c.config("b1")
	cfg.Spec, cfg.Cluster, cfg.Discovery = nil, "shop", nil
	if _, err := Start(cfg); !errors.Is(err, join.ErrRefused) || !strings.Contains(err.Error(), kept+` has the specification of cluster "test", and this member belongs to "shop"`) {
		t.Errorf("with the directory of another cluster: %v", err)
	}
	cfg.DataDir, cfg.Join = t.TempDir(), []string{c.nodes["a1"].remoting.Addr()}
	if _, err := Start(cfg); !errors.Is(err, join.ErrRefused) || !strings.Contains(err.Error(), cfg.Join[0]+`: this is cluster "test", not "shop"`) {
		t.Errorf("with the address of another cluster: %v", err)
	}
	if err := os.WriteFile(kept, []byte("{}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.refusal("b1"); !errors.Is(err, disk.ErrCorrupt) || !strings.Contains(err.Error(), kept) || !strings.Contains(err.Error(), "remove this file") {
		t.Errorf("with a damaged file: %v", err)
	}
	if err := os.Remove(kept); err != nil {
		t.Fatal(err)
	}
	c.startWith(withoutSpec, "b1")
	c.eventually("b1 stands by", c.settled("b1", "a1", "b1"))
}

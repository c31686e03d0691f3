//go:build process && linux

package node_test

import (
	"context"
	"crypto/x509"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
)

// crash ends a member without a goodbye.
func (f *fleet) crash(n *node.Node) {
	ended, cancel := context.WithCancel(f.Context())
	cancel()
	_ = n.Stop(ended, node.Force())
	<-n.Done()
}

func TestMembersMoveAndAddressesAreReused(t *testing.T) {
	t.Parallel()
	f, board, dir := newFleet(t, openShop), memory.NewBoard(), t.TempDir()
	worker := func(name, addr string) *node.Node {
		return f.start(node.Config{Name: name, Type: "worker", Bind: addr, DataDir: filepath.Join(dir, name), Discovery: board.Discovery(), Bootstrap: name == "w1"})
	}
	reused := rig.Addr(f)
	w1 := worker("w1", rig.Addr(f))
	f.has(w1, "w1")
	w2, w3 := worker("w2", rig.Addr(f)), worker("w3", reused)
	f.has(w2, "w1", "w2", "w3")
	f.has(w3, "w1", "w2", "w3")

	f.crash(w3)
	w4 := worker("w4", reused)
	f.until("w4 is ready", func() bool { return w4.Ready(t.Context()) == nil })
	breaks := func() int {
		return strings.Count(f.logs.String(), `msg="link down" node=w4`) + strings.Count(f.logs.String(), "peer=w4 incarnation")
	}
	time.Sleep(time.Second)
	before := breaks()
	time.Sleep(2 * time.Second) // the others greet w3 there several times a second
	if n := breaks() - before; n > 0 {
		t.Errorf("the links of the member at the reused address have changed %d times", n)
	}

	moved := rig.Addr(f)
	w3 = worker("w3", moved)
	f.until("w3 is admitted at its new address", func() bool { return w1.Specification().Spec.Members["w3"].Addr == moved })
	f.has(w3, "w1", "w2", "w3", "w4")
}

func TestTwoClustersWithTheCertificateOfATypeFindEachOther(t *testing.T) {
	t.Parallel()
	f, ca, board := newFleet(t, openShop), keyringtest.New(t), memory.NewBoard()
	worker := func(name, addr string, cfg node.Config) *node.Node {
		cfg.Name, cfg.Type, cfg.Bind, cfg.DataDir = name, "worker", addr, filepath.Join(cfg.DataDir, name)
		cfg.TLS = ca.Issue(t, "any", func(c *x509.Certificate) { c.URIs = []*url.URL{keyring.TypeURI("worker")} })
		return f.start(cfg)
	}
	dir, addrs := t.TempDir(), map[string]string{"w1": rig.Addr(f), "w2": rig.Addr(f)}
	for name, addr := range addrs {
		alone := worker(name, addr, node.Config{DataDir: dir, Bootstrap: true})
		f.has(alone, name)
		f.stop(alone)
	}
	w1 := worker("w1", addrs["w1"], node.Config{DataDir: dir, Discovery: board.Discovery()})
	w2 := worker("w2", addrs["w2"], node.Config{DataDir: dir, Discovery: board.Discovery()})
	f.alarm(w1, `second-cluster: "w2"`)
	f.alarm(w2, `second-cluster: "w1"`)
}

//go:build process && linux

package node_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/gdict"
)

func (f *fleet) logged(text string) {
	f.Helper()
	f.until("the log has "+text, func() bool { return strings.Contains(f.logs.String(), text) })
}

func (f *fleet) openStock(n *node.Node) *gdict.Dict {
	f.Helper()
	dict, _, err := n.OpenDict("stock")
	rig.Check(f, err)
	return dict
}

func TestBootstrapWaitsForTheAddressesOfJoin(t *testing.T) {
	f := newFleet(t, openShop)
	join := []string{rig.Addr(f), rig.Addr(f)}
	first := f.start(node.Config{Name: "w1", Type: "worker", Bind: join[0], Join: join, Bootstrap: true})
	f.alarm(first, join[1]+" does not answer")
	f.start(node.Config{Name: "w2", Type: "worker", Bind: join[1], Join: join})
	f.has(first, "w1", "w2")
}

func TestAClusterIsFoundedOnceByCommand(t *testing.T) {
	f := newFleet(t, openShop)
	founder := node.Config{Name: "w1", Type: "worker", Bind: rig.Addr(f), Admin: rig.Addr(f)}
	joiner := node.Config{Name: "w2", Type: "worker", Bind: rig.Addr(f), Admin: rig.Addr(f), Join: []string{founder.Bind}}
	refuses := func(cfg node.Config, want string) {
		t.Helper()
		if _, err := (admin.Client{Addr: cfg.Admin}).Bootstrap(t.Context()); !errors.Is(err, admin.ErrConflict) || !strings.Contains(err.Error(), want) {
			t.Fatalf("%s: got %v, want %q", cfg.Name, err, want)
		}
	}
	w2 := f.start(joiner)
	refuses(joiner, founder.Bind+" does not answer")
	w1 := f.start(founder)
	f.alarm(w2, "gendac bootstrap") // its permission has ended
	_, err := admin.Client{Addr: founder.Admin}.Bootstrap(t.Context())
	rig.Check(t, err)
	f.has(w2, "w1", "w2")
	refuses(founder, "in a cluster already")
	refuses(joiner, "in a cluster already")
	f.crash(w2)
	f.crash(w1)
	f.alarm(f.start(founder), "gendac bootstrap")
}

func TestBootstrapYieldsToTheClaimOfAnother(t *testing.T) {
	f, found := newFleet(t, openShop), memory.NewBoard().Discovery()
	if err := found.(member.Arbiter).Claim(t.Context(), member.Member{Name: "w0"}); err != nil {
		t.Fatal(err)
	}
	f.alarm(f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Discovery: found, Bootstrap: true}), "has been founded by w0")
}

func TestAWipedFounderRejoinsDespiteBootstrap(t *testing.T) {
	f := newFleet(t, openShop)
	founder := node.Config{Name: "w1", Type: "worker", Bind: rig.Addr(f), Bootstrap: true}
	w1 := f.start(founder)
	w2 := f.start(node.Config{Name: "w2", Type: "worker", Bind: "127.0.0.1:0", Join: []string{founder.Bind}})
	w3 := f.start(node.Config{Name: "w3", Type: "worker", Bind: "127.0.0.1:0", Join: []string{founder.Bind}})
	for _, n := range []*node.Node{w1, w2, w3} {
		f.has(n, "w1", "w2", "w3")
	}
	if _, err := w2.Dict().Store(t.Context(), "apples", []byte("3")); err != nil {
		t.Fatal(err)
	}
	f.crash(w1)
	w1 = f.start(founder)
	f.has(w1, "w1", "w2", "w3")
	if e, _ := w1.Dict().Find("apples"); string(e.Value) != "3" {
		t.Errorf("w1 has %q apples", e.Value)
	}
	if !strings.Contains(f.logs.String(), "remove Config.Bootstrap") {
		t.Error("w1 has not said that its flag should go")
	}
}

// A deafClaimant makes its claim, and never hears that it has won.
type deafClaimant struct {
	member.Discovery
	member.Arbiter
}

func (d deafClaimant) Claim(ctx context.Context, self member.Member) error {
	return errors.Join(d.Arbiter.Claim(ctx, self), errors.New("the answer is lost"))
}

func TestAFounderThatEndsAfterItsClaimFoundsAtItsRestart(t *testing.T) {
	f, agent := newFleet(t, openShop), consultest.Start(t)
	found := consul.Discovery(agent.Addr(), consul.WithCluster("shop"), consul.WithLogger(slog.New(slog.DiscardHandler)))
	founder := node.Config{Name: "w1", Type: "worker", Bind: rig.Addr(f), DataDir: t.TempDir(), Discovery: deafClaimant{found, found.(member.Arbiter)}}
	first := f.start(founder)
	f.alarm(first, "the answer is lost")
	f.stop(first)

	founder.Discovery = found
	wiped := founder
	wiped.DataDir = t.TempDir()
	second := f.start(wiped)
	f.alarm(second, "consul kv delete gendac/shop/founder")
	f.stop(second)

	f.has(f.start(founder), "w1")
}

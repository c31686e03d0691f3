package remoting

import (
	"slices"
	"testing"
)

func TestAHelloForTheFormerOwnerOfAnAddressEndsNoLink(t *testing.T) {
	a, b := pair(t)
	addr := b.Addr()
	b.vanish()
	a.await(t, "down b refused=true bye=false")
	c := startNode(t, Config{Name: "c", Bind: addr})
	a.SetPeers(map[string]string{"b": addr, "c": addr})
	c.SetPeers(map[string]string{"a": a.Addr()})
	c.Open()
	c.await(t, "up a")
	a.await(t, "up c")
	dropped := c.stats.stale.Load()
	eventually(t, "a has greeted b twice", func() bool { return c.stats.stale.Load() >= dropped+2 })
	say(t, a, "c", "still there")
	c.await(t, "a: still there")
	if notes := c.notes(); !slices.Equal(notes, []string{"up a", "a: still there"}) {
		t.Errorf("c was told %q", notes)
	}
}

// A machine that vanishes closes no connection, so its link is still up when another process has its address.
func TestALinkEndsWhenAnotherNameIsLinkedAtItsAddress(t *testing.T) {
	a, b := pair(t)
	g := a.shell
	g.mu.lock(false)
	g.line("c").Known = b.Addr()
	g.step("c", Hello{Incarnation: 7, Session: 1, Addr: b.Addr(), SeenIncarnation: a.cfg.Incarnation, SeenSession: g.line("c").Session, In: 99})
	g.mu.unlock(false)
	if got := a.notes(); len(got) < 3 || !slices.Equal(got[:3], []string{"up b", "down b refused=false bye=false", "up c"}) {
		t.Errorf("a was told %q", got)
	}
}

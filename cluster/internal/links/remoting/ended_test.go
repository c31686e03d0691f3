package remoting

import (
	"errors"
	"slices"
	"testing"
)

// TestOnlyAGuardShowsTheEndOfItsMember: whoever guesses, or speaks of another process, changes nothing for a link that is up.
func TestOnlyAGuardShowsTheEndOfItsMember(t *testing.T) {
	a := startNode(t, Config{Name: "a"})
	b := startNode(t, Config{Name: "b", Incarnation: 7, Seal: SealOf("secret")})
	a.SetPeers(map[string]string{"b": b.Addr()})
	a.Open()
	b.Open()
	a.await(t, "up b")
	guard := asker(t, Config{Name: "b", Cluster: "test"})
	for _, c := range []struct {
		incarnation uint64
		secret      string
	}{{7, "guess"}, {6, "secret"}, {8, "secret"}, {7, ""}, {7, SealOf("secret")}} {
		if err := guard.TellEnded(patiently(t), a.Addr(), c.incarnation, c.secret); !errors.Is(err, ErrNotBelieved) {
			t.Errorf("%v: %v", c, err)
		}
	}
	if err := asker(t, Config{Name: "c", Cluster: "test"}).TellEnded(patiently(t), a.Addr(), 7, "secret"); !errors.Is(err, ErrNotBelieved) {
		t.Errorf("of another member: %v", err)
	}
	if notes := a.notes(); !slices.Equal(notes, []string{"up b"}) {
		t.Fatalf("it has changed something: %q", notes)
	}
	if err := guard.TellEnded(patiently(t), a.Addr(), 7, "secret"); err != nil {
		t.Fatal(err)
	}
	a.await(t, "down b refused=true bye=false ended")
}

//go:build process

package node

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// withOneDown is a cluster of three that knows that c1 is lost.
func withOneDown(t *testing.T) *site {
	s := newSite(t)
	s.run(three, three...)
	s.whole(1)
	s.kill("c1")
	s.eventually("c1 is missed", func() bool {
		m := s.nodes["a1"].Status().Members
		return m[1].State == "up" && m[2].State != "up"
	})
	return s
}

func TestARemovalThatLosesTheMajorityIsRefused(t *testing.T) {
	t.Parallel()
	s := withOneDown(t)
	for stay, want := range map[string]string{
		"a1 c1":    "without b1, 1 of 2 voters would be up (c1 is",
		"b1 c1 d1": "without a1, 1 of 2 voters would be up (c1 is",
		"d1":       "without a1, b1 no voter is left",
	} {
		_, err := s.nodes["a1"].Control().Apply(amply(t), s.file(strings.Fields(stay)...), admin.ApplyOptions{})
		if !errors.Is(err, admin.ErrLosesMajority) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", stay, err, want)
		}
	}
	s.list("a1", "a1") // both at once is safe if the lost one goes first
	if err := s.nodes["a1"].Control().AwaitVersion(amply(t), 2); err != nil || s.voters("a1") != "a1" {
		t.Errorf("%v; the voters are %s", err, s.voters("a1"))
	}
	s.eventually("b1 has ended", func() bool { return errors.Is(s.nodes["b1"].Err(), ErrRemoved) })
}

// TestARemovedMemberStaysWhileItsVoteIsNeeded stores the version as an apply does that has not yet heard of the loss of c1.
func TestARemovedMemberStaysWhileItsVoteIsNeeded(t *testing.T) {
	t.Parallel()
	s := withOneDown(t)
	a1 := s.nodes["a1"]
	next, err := store.NewSpecification(s.file("a1", "c1"))
	if err == nil {
		_, err = next.Store(amply(t), a1.core.OwnDict(), a1.Specification(), "ann", "", time.Now())
	}
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 11*time.Second) // longer than any wait of a member that leaves
	defer cancel()
	if err := a1.Control().AwaitVersion(ctx, 2); err == nil || !strings.Contains(err.Error(), "b1 still votes") || s.nodes["b1"].core.Stopping() {
		t.Fatalf("%v; b1 stops: %t", err, s.nodes["b1"].core.Stopping())
	}
	s.run(three, "c1")
	s.eventually("b1 has ended", func() bool { return errors.Is(s.nodes["b1"].Err(), ErrRemoved) })
	if _, err := a1.Dict().Store(amply(t), "k", nil); err != nil {
		t.Error(err)
	}
}

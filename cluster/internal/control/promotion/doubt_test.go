package promotion_test

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/promotion"
)

// In each case a1 is judged beside b1. With a mark, a1 was active last, b1 has followed it, and the record is from a backup.
func TestJudgeWithoutATrustedRecord(t *testing.T) {
	for _, c := range []struct {
		mark, own, other string
		want             promotion.Code
	}{
		{"", "stopped db=x at=h1@50", "", promotion.Uncompared},
		{"", "stopped db=x at=h1@50", "stopped db=x", promotion.Uncompared},
		{"", "stopped db=x at=h1@50", "stopped db=x at=@9", promotion.Uncompared},
		{"", "stopped db=x at=h1@50", "standby db=x on=h1", promotion.Uncompared},
		{"", "stopped db=x at=h1@50", "standby db=x refuses", promotion.Uncompared},
		{"", "stopped db=x", "standby db=x at=h1@50", promotion.NoPosition},
		{"", "stopped empty", "stopped db=x", promotion.Empty},

		{"", "stopped db=x at=h1@50", "standby db=x at=h1@51", promotion.Superseded},
		{"", "stopped db=x at=h1@50", "standby db=x at=h1@51 refuses", promotion.Superseded},
		{"", "stopped db=x at=h1@90", "standby db=x at=h2@60 fork=h1@50", promotion.Superseded},
		{"", "stopped db=x at=h3@90 fork=h1@50", "standby db=x at=h2@60 fork=h1@50", promotion.Superseded},
		{"", "stopped at=h1@90", "standby at=h9@1", promotion.Superseded},

		{"", "stopped db=x at=h1@50", "standby db=x at=h1@50 refuses", promotion.Eligible},
		{"", "stopped db=x at=h1@50", "standby db=x at=h1@51 replayed=50", promotion.Eligible},
		{"", "stopped db=x at=h2@60 fork=h1@50", "standby db=x at=h1@90", promotion.Eligible},
		{"", "stopped db=x", "stopped empty", promotion.Eligible},
		{"", "stopped db=x", "stopped db=y", promotion.Eligible},
		{"", "standby db=x", "standby db=x", promotion.Eligible}, // the service tells no positions
		{"", "stopped at=@5", "", promotion.Eligible},
		{"", "stopped empty", "", promotion.Eligible},

		{async, "stopped db=x at=h1@60", "stopped db=x", promotion.Uncompared},
		{async, "stopped db=x at=h1@60", "standby db=x at=h1@60", promotion.Eligible},
		{async, "stopped db=x at=h1@49", "standby db=x at=h1@49", promotion.Behind},
		{async, "stopped db=x at=h2@70 fork=h1@49", "standby db=x at=h1@49", promotion.Eligible},
	} {
		own := promotion.Copy{Member: "a1", Probe: probe(t, c.own), Wakes: true}
		other := promotion.Copy{Member: "b1", Probe: probe(t, c.other), Wakes: true}
		r := promotion.Record{Mark: mark(t, c.mark), Replicated: true, Doubted: true, Copies: []promotion.Copy{own, other}}
		if c.mark != "" {
			r.Holder, r.Followers = "a1", []string{"b1"}
		}
		if got := promotion.Judge(r, own, promotion.Failover); got.Code != c.want {
			t.Errorf("%q beside %q, by %q: got %+v, want %d", c.own, c.other, c.mark, got, c.want)
		}
	}
}

func TestKeepsHistory(t *testing.T) {
	const active = "db=shop peak=3:h3@90 fork=h1@50"
	for _, c := range []struct {
		probe    string
		standing promotion.Standing
		want     promotion.Code
	}{
		{"standby at=h2@60 fork=h1@50", promotion.GivenUp, promotion.Eligible},
		{"standby at=h2@60 fork=h1@50", promotion.Following, promotion.Unrecorded},
		{"standby on=h4 fork=h3@80", promotion.Following, promotion.Unrecorded},
		{"standby at=h1@60", promotion.Following, promotion.Eligible},
		{"standby at=h3@60 fork=h1@50", promotion.Following, promotion.Eligible},
		{"standby at=h0@60", promotion.Following, promotion.Eligible}, // older than the forks that the active tells
		{"standby at=h0@60", promotion.Unseen, promotion.Unrecorded},
		{"standby at=h1@40", promotion.Unseen, promotion.Eligible},
		{"standby db=other at=h2@60 fork=h1@50", promotion.Following, promotion.Eligible}, // MayFollow refuses it
		{"standby empty", promotion.Unseen, promotion.Eligible},
		{"standby stale empty", promotion.Unseen, promotion.NotProbed},
	} {
		if got := promotion.KeepsHistory(mark(t, active), probe(t, c.probe), c.standing); got.Code != c.want {
			t.Errorf("%q with the standing %d: got %+v, want %d", c.probe, c.standing, got, c.want)
		}
	}
}

package promotion_test

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

const (
	async  = "db=x floor=1:h1@50 peak=1:h1@60"
	synced = async + " sync=1:b1 synced=h1@55"
	lapsed = async + " lapsed=b1"
	forked = "db=x floor=1:h1@50 peak=2:h2@3" // the active has just begun h2
)

// In each case a1 was active last, b1 and c1 have followed it, and d1 has not.
func TestJudge(t *testing.T) {
	for _, c := range []struct {
		mark, member, probe string
		with                string // what else is so
		other               string // the probe of the synchronous member, or of a1 if it is unstarted or own
		want                promotion.Code
	}{
		{async, "b1", "standby db=x at=h1@50", "", "", promotion.Eligible},
		{async, "b1", "standby db=x at=h1@49", "", "", promotion.Behind},
		{async, "a1", "stopped db=x at=h1@49", "", "", promotion.Behind},
		{async, "b1", "db=x at=h1@50", "", "", promotion.NotProbed},
		{async, "b1", "standby refuses at=h1@50", "", "", promotion.Refuses},
		{async, "d1", "standby db=x at=h1@70", "", "", promotion.NotFollowing},
		{async, "d1", "standby db=x at=h1@70", "shared", "", promotion.Eligible},
		{async, "d1", "standby at=h1@1", "first", "", promotion.Eligible},

		{async, "a1", "stopped empty", "", "", promotion.Empty},
		{"db=x", "a1", "stopped empty", "", "", promotion.Empty},
		{"", "a1", "standby empty", "", "", promotion.Eligible},
		{async, "a1", "standby db=y at=h1@70", "", "", promotion.OtherData},
		{async, "a1", "active db=y at=h1@70", "serves", "", promotion.OtherData},
		{"floor=1:h1@50", "b1", "standby db=y at=h1@70", "", "", promotion.Eligible},

		{async, "b1", "standby at=h0@70", "", "", promotion.Diverged},
		{async, "a1", "standby at=h2@0 fork=h1@50", "", "", promotion.Eligible},
		{async, "a1", "standby at=h2@99 fork=h1@49", "", "", promotion.Behind},
		{forked, "b1", "standby at=h2@0", "", "", promotion.Eligible},
		{forked, "b1", "standby at=h1@50", "", "", promotion.Eligible},
		{forked, "b1", "standby at=h1@49", "", "", promotion.Behind},
		{forked, "b1", "standby at=@49", "", "", promotion.Behind},
		{"floor=2:h2@3 peak=2:h2@9", "b1", "standby at=h1@900", "", "", promotion.Diverged},
		{"floor=1:h1@50", "b1", "standby at=h1@49", "", "", promotion.Behind},
		{"floor=1:@50", "b1", "standby at=h1@50", "", "", promotion.Eligible},
		{async, "b1", "standby at=@50", "", "", promotion.Eligible},

		{async, "a1", "active at=h1@60", "", "", promotion.Stray},
		{async, "a1", "active stale at=h1@60", "", "", promotion.Eligible},
		{async, "a1", "active refuses at=h1@60", "serves", "", promotion.Eligible},
		{async, "a1", "active at=h1@49", "serves", "", promotion.Behind},
		{async, "a1", "active at=@1", "serves", "", promotion.Eligible},
		{async, "a1", "standby at=@1", "serves", "", promotion.Behind},
		{async, "a1", "standby refuses at=h1@60", "serves", "", promotion.Refuses},
		{async, "b1", "active at=@60", "", "", promotion.Stray},

		{async, "a1", "stopped", "", "", promotion.Eligible},
		{async, "a1", "stopped", "wakes", "", promotion.NoPosition},
		{async, "a1", "standby", "", "", promotion.NoPosition},
		{async, "b1", "stopped", "", "", promotion.NoPosition},

		{synced, "b1", "standby at=h1@55", "", "", promotion.Eligible},
		{synced, "b1", "standby at=h1@54", "", "", promotion.Behind},
		{async + " sync=1:b1 synced=h1@40", "b1", "standby at=h1@40", "", "", promotion.Eligible},
		{synced, "c1", "standby at=h1@60", "", "", promotion.NotInSync},
		{synced, "c1", "standby at=h1@60", "switchover", "", promotion.Eligible},
		{synced, "d1", "standby at=h1@60", "", "", promotion.NotFollowing},
		{synced, "a1", "standby at=h1@54", "", "", promotion.Behind},
		{async + " sync=1:", "a1", "standby at=h1@49", "", "", promotion.Behind},
		{synced, "a1", "standby at=h1@60", "", "standby at=h1@61", promotion.Behind},
		{synced, "a1", "standby at=h1@60", "", "standby at=h1@61 replayed=60", promotion.Eligible},
		{synced, "a1", "standby at=h1@60", "", "standby refuses at=h1@61", promotion.Eligible},
		{synced, "a1", "standby at=h1@60", "", "active at=h1@61", promotion.Eligible},
		{synced, "a1", "standby at=h1@60", "", "standby db=y at=h1@61", promotion.Eligible},
		{synced, "a1", "standby at=h1@60", "", "standby at=@61", promotion.Eligible},
		{"floor=1:@50 sync=1:b1", "a1", "standby at=h1@60", "", "standby at=h9@1", promotion.Eligible},
		{"sync=1:b1", "b1", "standby", "", "", promotion.Eligible},

		{synced, "b1", "standby restarted at=h1@60", "own", "stale", promotion.Restarted},
		{synced, "b1", "standby restarted at=h1@60", "own", "stopped", promotion.Restarted},
		{synced, "b1", "standby restarted at=h1@60", "own", "standby at=h1@61", promotion.Restarted},
		{synced, "b1", "standby restarted at=h1@60", "own", "standby at=h2@0 fork=h1@60", promotion.Restarted},
		{synced, "b1", "standby restarted at=h1@60", "own", "standby stale at=h1@60", promotion.Restarted},
		{synced, "b1", "standby restarted at=h1@60", "own", "active at=h1@60", promotion.Restarted},
		{synced, "b1", "standby restarted at=h1@60", "own", "standby at=h1@60", promotion.Eligible},
		{synced, "b1", "standby restarted at=h1@60", "own", "standby at=h1@61 replayed=60", promotion.Eligible},
		{synced, "b1", "standby restarted at=h1@60", "own", "standby refuses at=h1@9", promotion.Eligible},
		{synced, "b1", "standby restarted at=h1@60", "own", "stopped empty", promotion.Eligible},
		{synced, "b1", "standby restarted at=h1@60", "own", "stopped db=y", promotion.Eligible},
		{synced, "b1", "standby restarted at=h1@54", "own", "stopped empty", promotion.Behind},
		{synced, "b1", "standby restarted at=h1@60", "own switchover", "active at=h1@60", promotion.Eligible},
		{async, "b1", "standby restarted at=h1@60", "own", "stale", promotion.Eligible},
		{lapsed, "b1", "standby at=h1@70", "own", "stale", promotion.Lapsed},
		{lapsed, "b1", "standby at=h1@70", "own", "stopped empty", promotion.Lapsed},
		{lapsed, "b1", "standby at=h1@70", "own", "stopped db=y at=h1@60", promotion.Lapsed},
		{lapsed, "b1", "standby at=h1@70", "own", "stopped at=h1@49", promotion.Lapsed},
		{lapsed, "b1", "standby at=h1@70", "own", "stopped at=h1@71", promotion.Lapsed},
		{lapsed, "b1", "standby at=h1@70", "own", "active stale at=h1@70", promotion.Lapsed},
		{lapsed, "b1", "standby at=h1@70", "own", "stopped at=h1@71 replayed=70", promotion.Eligible},
		{lapsed, "b1", "standby at=h1@70", "own switchover", "active at=h1@71", promotion.Eligible},
		{lapsed, "c1", "standby at=h1@70", "own", "stale", promotion.Eligible},
		{async + " lapsed=a1", "a1", "standby at=h1@70", "own", "stale", promotion.Eligible},
		{"", "a1", "stopped empty", "first withheld", "", promotion.Empty},
		{"", "a1", "stopped at=h1@1", "first withheld", "", promotion.Eligible},

		{synced, "c1", "standby at=h1@60", "unstarted", "stopped at=h1@60", promotion.Eligible},
		{synced, "c1", "standby at=h1@60", "unstarted", "standby at=h1@60", promotion.Eligible},
		{synced, "c1", "standby at=h1@59", "unstarted", "stopped at=h1@60", promotion.NotInSync},
		{synced, "c1", "standby at=h1@60", "unstarted", "stopped stale at=h1@60", promotion.NotInSync},
		{synced, "c1", "standby at=h1@60", "unstarted", "active at=h1@60", promotion.NotInSync},
		{synced, "c1", "standby at=h1@60", "unstarted", "stopped at=h1@10", promotion.NotInSync},
		{forked + " sync=1:", "c1", "standby at=h2@60", "unstarted", "stopped on=h2", promotion.NotInSync},
		{"sync=1:", "c1", "standby at=h1@60", "unstarted", "stopped", promotion.NotInSync},
		{synced, "d1", "standby at=h1@60", "unstarted", "stopped at=h1@60", promotion.NotFollowing},

		{forked + " end=h1@58", "b1", "standby at=h1@59", "", "", promotion.Ahead},
		{forked + " end=h1@58", "b1", "standby at=h1@58", "", "", promotion.Eligible},

		{async, "b1", "standby lag at=h1@60", "late", "", promotion.Eligible},
		{async, "b1", "standby lag at=h1@60", "late switchover", "", promotion.Lags},
		{async, "b1", "standby at=h1@60", "late switchover needs", "", promotion.Eligible},
		{"", "b1", "standby lag", "late", "", promotion.Lags},
		{"", "a1", "standby lag", "late", "", promotion.Eligible},
		{"", "b1", "standby lag", "needs", "", promotion.Eligible},
		{"", "b1", "standby", "needs", "", promotion.NoLag},
		{"", "b1", "standby", "", "", promotion.Eligible},
	} {
		with := func(word string) bool { return strings.Contains(c.with, word) }
		r := promotion.Record{Holder: "a1", Followers: []string{"b1", "c1"}, Mark: mark(t, c.mark), Replicated: !with("shared"), MaxLag: time.Second, NeedsLag: with("needs")}
		candidate := promotion.Copy{Member: c.member, Probe: probe(t, c.probe), Serves: with("serves"), Wakes: with("wakes")}
		occasion := promotion.Failover
		if with("switchover") {
			occasion = promotion.Switchover
		}
		if with("first") {
			r.Holder = ""
		}
		if with("late") {
			candidate.Lag = 2 * time.Second
		}
		r.Withheld = with("withheld")
		switch {
		case with("unstarted"):
			r.Unstarted = probe(t, c.other)
		case with("own"):
			r.Own = probe(t, c.other)
		default:
			r.Synchronous = []*record.Probe{probe(t, c.other)}
		}
		if got := promotion.Judge(r, candidate, occasion); got.Code != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
	if !(promotion.Record{Replicated: true}).Shares("a1") || !(promotion.Record{Replicated: true, Holder: "a1"}).Shares("a1") {
		t.Error("a member does not share the history that it begins")
	}
}

func TestMayFollow(t *testing.T) {
	const lost = "peak=2:h2@3 end=h1@58"
	for _, c := range []struct {
		mark, probe string
		want        promotion.Code
	}{
		{"floor=1:h1@5", "stale", promotion.Eligible},
		{async, "standby stale db=x", promotion.NotProbed},
		{async, "", promotion.NotProbed},
		{async, "standby db=y", promotion.OtherData},
		{async, "standby empty", promotion.Eligible},
		{async, "standby db=x at=h1@99", promotion.Eligible},
		{lost, "standby at=h1@59", promotion.Ahead},
		{lost, "standby at=h7@1 fork=h1@59", promotion.Ahead},
		{lost, "standby at=h1@59 replayed=58", promotion.Eligible},
		{lost, "standby at=@59", promotion.Eligible},
		{lost, "standby on=h1", promotion.NoPosition},
		{lost, "standby on=h1 refuses", promotion.Eligible},
		{lost, "standby on=h2", promotion.Eligible},
	} {
		if got := promotion.MayFollow(mark(t, c.mark), probe(t, c.probe)); got.Code != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
	if got := promotion.MayFollow(mark(t, async), nil); got.Code != promotion.NotProbed {
		t.Errorf("without a probe: %+v", got)
	}
}

func TestContinues(t *testing.T) {
	for _, c := range []struct {
		peak, probe string
		want        promotion.Code
	}{
		{"1:h1@60", "active db=x at=h1@60", promotion.Eligible},
		{"1:h1@60", "active db=x at=h1@59", promotion.Behind},
		{"1:h1@60", "active db=x at=h2@0", promotion.Eligible},
		{"1:h1@60", "active db=x on=h1", promotion.Eligible},
		{"1:@60", "active at=@0", promotion.Eligible},
		{"1:h1@60", "active db=y at=h1@60", promotion.OtherData},
		{"1:h1@60", "active empty", promotion.Empty},
	} {
		if got := promotion.Continues(mark(t, async), peak(c.peak), probe(t, c.probe)); got.Code != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestWhoMayYetTellItsPosition(t *testing.T) {
	for text, want := range map[string]bool{
		"": true, "stopped": true, "standby refuses": true,
		"stopped refuses": false, "standby refuses at=h1@60": false, "standby empty": false, "standby at=h1@1": false,
	} {
		p := probe(t, text)
		v := promotion.Judge(promotion.Record{Holder: "a1", Mark: mark(t, async)}, promotion.Copy{Member: "a1", Probe: p, Wakes: true}, promotion.Failover)
		if promotion.MayYetTell(v, p) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

func TestCompareAndIntact(t *testing.T) {
	if promotion.Intact(mark(t, "peak=2:h2@0"), probe(t, "at=h1@9")) {
		t.Error("a copy has the beginning of a history that it is not on")
	}
	m := mark(t, forked)
	best := []string{"at=h3@0 fork=h2@9", "at=h2@9", "at=h2@1", "at=h4@0 fork=h1@900", "at=h1@900", "at=h1@1", "at=h0@999", "stopped", "empty"}
	for i, a := range best {
		for j, b := range best {
			if got := promotion.Compare(m, probe(t, a), probe(t, b)); (got < 0) != (i < j) || (got == 0) != (i == j) {
				t.Errorf("%s and %s: %d", a, b, got)
			}
		}
		if intact := promotion.Intact(m, probe(t, a)); intact != (i < 2) {
			t.Errorf("%s is intact: %v", a, intact)
		}
	}
}

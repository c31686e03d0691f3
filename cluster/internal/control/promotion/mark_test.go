package promotion_test

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// In each case a1 is active in epoch 2.
func TestObserve(t *testing.T) {
	const own = "db=x floor=1:h1@50 peak=1:h1@60 writer=a1"
	for _, c := range []struct{ name, mark, probe, want string }{
		{"the first probe", "", "active db=x at=h1@7 peak=2:h1@7/5 sync=1:b1", "db=x floor=0:h1@0 peak=2:h1@7/5 writer=a1 synced=h1@5 sync=1:b1"},
		{"no data", "", "active", ""},
		{"positions alone change nothing", "floor=0:h1@0 peak=2:h1@7", "active at=h1@9 peak=2:h1@9", "floor=0:h1@0 peak=2:h1@7"},
		{"a name and a position stay", "db=x floor=1:@5", "active", "db=x floor=1:@5"},
		{"an earlier list", "sync=3:b1", "active sync=2:", "sync=3:b1"},
		{"a later list", "sync=3:b1", "active sync=4:", "sync=4:"},
		{"a new epoch", own, "active at=h1@61 peak=2:h1@61", "db=x floor=1:h1@50 peak=2:h1@61 writer=a1"},
		{"a new history in one epoch", "floor=2:h1@5 peak=2:h1@7", "active at=h2@0 peak=2:h2@0", "floor=2:h1@5 peak=2:h2@0 writer=a1"},
		{"a peak of an earlier epoch", "floor=1:h1@5", "active at=h1@9 peak=1:h1@9", "floor=1:h1@5"},
		{"its own history ends", own + " sync=1:", "active at=h2@58 fork=h1@58 peak=2:h2@58", "db=x floor=1:h1@50 peak=2:h2@58 writer=a1 fork=h1@58 sync=1: end=h1@58"},
		{"without a fork", own + " sync=1:", "active at=h2@58 peak=2:h2@58", "db=x floor=1:h1@50 peak=2:h2@58 writer=a1 sync=1:"},
		{"asynchronous", own, "active at=h2@58 fork=h1@58 peak=2:h2@58", "db=x floor=1:h1@50 peak=2:h2@58 writer=a1 fork=h1@58"},
		{"another's history", own + " sync=1: writer=b1", "active at=h2@58 fork=h1@58 peak=2:h2@58", "db=x floor=1:h1@50 peak=2:h2@58 writer=a1 fork=h1@58 sync=1:"},
	} {
		got, observed := promotion.Observe(mark(t, c.mark), promotion.Active{Member: "a1", Epoch: 2, Probe: probe(t, c.probe)})
		if wantMark(t, c.name, got, c.want); !observed {
			t.Errorf("%s is not observed", c.name)
		}
	}
	for _, text := range []string{"active stale", "standby", "active db=y", "active empty"} {
		got, observed := promotion.Observe(mark(t, own), promotion.Active{Member: "a1", Epoch: 2, Probe: probe(t, text+" sync=5:c1")})
		if wantMark(t, text, got, own); observed {
			t.Errorf("%s is observed", text)
		}
	}
}

func TestAdvance(t *testing.T) {
	const ran = "db=x floor=2:h2@50 peak=2:h2@60 writer=a1"
	for _, c := range []struct {
		name, mark, probe string
		quiesced          bool
		want              string
	}{
		{"no position", "sync=1:", "active peak=2:h1@9 floor=2:h1@5", false, "sync=1:"},
		{"the floor rises", ran, "active peak=2:h2@70 floor=2:h2@65", false, "db=x floor=2:h2@65 peak=2:h2@70 writer=a1"},
		{"it does not fall", ran, "active peak=2:h2@55 floor=2:h2@45", false, ran},
		{"a floor of an earlier epoch", ran, "active floor=1:h1@99", false, ran},
		{"a new epoch counts from zero", "floor=1:@900 peak=1:@950", "active peak=2:@9 floor=2:@5", false, "floor=2:@5 peak=2:@9 writer=a1"},
		{"a member that tells no peak", "floor=1:h1@900 peak=1:h1@950 writer=b1", "active floor=2:@5", false, "floor=2:@5"},
		{"a lapse outlasts its epoch's positions", ran + " lapsed=b1", "active peak=2:h2@70 floor=2:h2@65", false, "db=x floor=2:h2@65 peak=2:h2@70 writer=a1 lapsed=b1"},
		{"a position of a later epoch ends it", ran + " floor=1:h2@50 lapsed=b1", "active peak=2:h2@70 floor=2:h2@65", false, "db=x floor=2:h2@65 peak=2:h2@70 writer=a1"},
		{"a new history counts from zero", ran, "active peak=2:h3@9 floor=2:h3@5", false, "db=x floor=2:h3@5 peak=2:h3@9 writer=a1"},
		{"a floor of an earlier history", "floor=2:h3@5 peak=2:h3@9", "active floor=2:h2@99", false, "floor=2:h3@5 peak=2:h3@9"},
		{"what was confirmed stays", ran + " synced=h2@55", "active peak=2:h2@60", false, ran + " synced=h2@55"},
		{"a peak that the copy has left", ran + " sync=1:", "standby at=h3@61 fork=h2@60 peak=2:h2@60", false, ran + " sync=1:"},
		{"and that is news", ran, "standby at=h3@71 fork=h2@70 peak=2:h2@70", false, ran + " peak=2:h2@70"},
		{"the final position", ran, "standby at=h2@66", true, "db=x floor=2:h2@66 peak=2:h2@66 writer=a1"},
		{"one of a later history", ran, "standby at=h3@1 fork=h2@60", true, "db=x floor=2:h3@1 peak=2:h3@1 writer=a1"},
		{"and that again", "floor=2:h3@1 peak=2:h3@1", "standby stale at=h3@1 fork=h2@60 peak=2:h2@60", true, "floor=2:h3@1 peak=2:h3@1"},
		{"one that counts from zero", "floor=1:@900", "standby at=@5", true, "floor=2:@5 peak=2:@5 writer=a1"},
		{"a crash has none", ran, "standby at=h2@66", false, ran},
		{"a stale probe has none", ran, "standby stale at=h2@66", true, ran},
		{"replaced by an older copy", ran, "stopped at=h2@55", true, "db=x floor=2:h2@60 peak=2:h2@60 writer=a1"},
		{"before it ran", "floor=1:h1@50 peak=1:h1@60", "stopped at=h1@5", true, "floor=1:h1@50 peak=1:h1@60"},
		{"replaced by another database", ran, "stopped db=y at=h2@99", true, "db=x floor=2:h2@60 peak=2:h2@60 writer=a1"},
		{"it tells no position", "floor=1:@900", "stopped", true, "floor=1:@900"},
	} {
		wantMark(t, c.name, promotion.Advance(mark(t, c.mark), promotion.Active{Member: "a1", Epoch: 2, Probe: probe(t, c.probe), Quiesced: c.quiesced}), c.want)
	}
}

func TestLapse(t *testing.T) {
	followers := map[string]*record.Probe{"b1": probe(t, "stopped"), "c1": probe(t, "standby"), "d1": probe(t, "stale")}
	for before, want := range map[string]string{
		async:                async + " lapsed=b1 lapsed=d1",
		async + " lapsed=c1": async + " lapsed=b1 lapsed=c1 lapsed=d1",
		lapsed:               async + " lapsed=b1 lapsed=d1",
		synced:               synced,
		"db=x":               "db=x",
	} {
		wantMark(t, before, promotion.Lapse(mark(t, before), followers), want)
	}
}

func TestSucceed(t *testing.T) {
	const before, same = "db=x floor=1:h1@50 peak=1:h1@60 writer=a1 synced=h1@55 end=h0@9", " sync=0:"
	moves, forced := promotion.Succession{}, promotion.Succession{Forced: true}
	for _, c := range []struct {
		name, probe string
		how         promotion.Succession
		want        string
	}{
		{"a restart keeps the list", "standby at=h1@60", promotion.Succession{Restarts: true}, before + " sync=3:b1"},
		{"no position in place", "stopped", promotion.Succession{}, before + same},
		{"a failover", "standby at=h1@56", moves, before + same + " peak=1:h1@56"},
		{"less than the floor", "standby at=h1@40", moves, "db=x floor=1:h1@40 peak=1:h1@40 writer=a1 end=h0@9" + same},
		{"to a copy that was ahead", "standby at=h0@12", moves, "db=x floor=1:h0@12" + same},
		{"forced", "standby db=x at=h1@56", forced, "db=x floor=1:h1@50 peak=1:h1@56 synced=h1@55" + same},
		{"forced to another database", "standby db=y at=k1@7", forced, "db=y floor=1:k1@7" + same},
		{"forced to none", "stopped empty", forced, "floor=1:@0" + same},
	} {
		wantMark(t, c.name, promotion.Succeed(mark(t, before+" sync=3:b1"), probe(t, c.probe), c.how), c.want)
	}
}

package memory

import (
	"math"
	"runtime/debug"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

func TestTheMemoryIsTheLeastOfItsLimits(t *testing.T) {
	const unset = math.MaxInt64
	none := func() (uint64, error) { return 0, memlimit.ErrNoLimit }
	for _, c := range []struct {
		ofRuntime       int64
		cgroup, machine memlimit.Provider
		want            Size
	}{
		{100, memlimit.Limit(200), memlimit.Limit(300), Size{100, FromRuntime}},
		{250, memlimit.Limit(200), memlimit.Limit(300), Size{200, FromCgroup}},
		{unset, memlimit.Limit(200), memlimit.Limit(300), Size{200, FromCgroup}},
		{unset, memlimit.Limit(math.MaxUint64), memlimit.Limit(300), Size{300, FromMachine}},
		{unset, none, memlimit.Limit(300), Size{300, FromMachine}},
		{unset, none, none, Size{assumed, Assumed}},
	} {
		if got := least(c.ofRuntime, c.cgroup, c.machine); got != c.want {
			t.Errorf("%+v, want %+v", got, c.want)
		}
	}
}

func TestTheCollectorLearnsOfTheLimitUnlessSomebodyHasChosen(t *testing.T) {
	const unset, chosen = math.MaxInt64, 1 << 50
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(unset))
	size := Limit()
	for _, c := range []struct {
		variable     string
		before, want int64
	}{{"", unset, size.ofRuntime()}, {"off", unset, unset}, {"", chosen, chosen}} {
		t.Setenv("GOMEMLIMIT", c.variable)
		debug.SetMemoryLimit(c.before)
		PaceCollector()
		if got := debug.SetMemoryLimit(-1); got != c.want || Limit() != size {
			t.Errorf("%+v: the collector has %d, and the budgets %+v", c, got, Limit())
		}
	}
}

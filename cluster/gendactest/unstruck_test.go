package gendactest

import "testing"

// oftenDrawn is after how many attempts in vain a kind of fault counts as one that cannot be struck.
const oftenDrawn = 100

// lacks reports whether some seeds should have struck a kind of fault, and have not. The seeds from the first on are known to strike every
// kind once they are so many. Any other range may miss a rare one by chance.
func (t tally) lacks(what string, first, seeds, enough uint64) bool {
	known := first <= 1 && seeds >= enough
	return t.struck[what] == 0 && (known || t.missed[what] >= oftenDrawn)
}

func TestARangeOfSeedsMayMissARareFault(t *testing.T) {
	total := tally{struck: map[string]int{"kill": 1}, missed: map[string]int{"kill": 500, "wipe": 2, "move": oftenDrawn}}
	for what, want := range map[string][2]bool{"kill": {false, false}, "undrawn": {true, false}, "wipe": {true, false}, "move": {true, true}} {
		if got := [2]bool{total.lacks(what, 1, 300, 200), total.lacks(what, 251, 250, 200)}; got != want {
			t.Errorf("%s is lacking in the default range and in another: %v, want %v", what, got, want)
		}
	}
}

package entity_test

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/actors/entity"
)

// TestTheMappingIsFrozen has values that another program has computed from the published algorithms. Never change them.
func TestTheMappingIsFrozen(t *testing.T) {
	for key, want := range map[string][4]int{
		"":             {2, 18, 91, 6859},
		"42":           {2, 43, 43, 9482},
		"ann":          {2, 52, 52, 9725},
		"account/4711": {2, 57, 57, 1440},
		"größe":        {1, 1, 94, 5915},
	} {
		for i, copies := range []int{2, 64, 96, 10000} {
			if got := entity.Unit("g", key, copies); got != fmt.Sprint("g/", want[i]) {
				t.Errorf("%q among %d copies: %s, wanted %d", key, copies, got, want[i])
			}
		}
		if got := entity.Unit("g", key, 1); got != "g" {
			t.Errorf("%q in one copy: %s", key, got)
		}
	}
}

func TestKeysAreSpreadAndFewMove(t *testing.T) {
	const keys = 64_000
	moved, share := 0, map[string]int{}
	for i := range keys {
		was := entity.Unit("g", fmt.Sprint(i), 64)
		if share[was]++; entity.Unit("g", fmt.Sprint(i), 96) != was {
			moved++
		}
	}
	if moved < keys*32/100 || moved > keys*35/100 {
		t.Errorf("%d of %d keys move from 64 to 96 copies, wanted a third", moved, keys)
	}
	for i := 1; i <= 64; i++ {
		if n := share[fmt.Sprint("g/", i)]; n < 850 || n > 1150 {
			t.Errorf("g/%d has %d keys, wanted about 1000", i, n)
		}
	}
}

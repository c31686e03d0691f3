package remoting

import (
	"fmt"
	"testing"
)

func TestOnlyTheLatestFormerAddressesAreRemembered(t *testing.T) {
	const rounds = 5 * formerAddresses
	var met addressSet
	for round := range rounds {
		met.add("stays")
		met.add(fmt.Sprint(round))
		met.trim()
		if !met.has("stays") || !met.has(fmt.Sprint(max(0, round-formerAddresses))) || len(met.addedIn) > 2+2*formerAddresses {
			t.Fatalf("round %d: an address is missing among %d, or these are too many", round, len(met.addedIn))
		}
	}
}

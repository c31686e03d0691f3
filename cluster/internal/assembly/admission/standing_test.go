package admission

import "testing"

func TestWhoIsHeardWithoutBeingListed(t *testing.T) {
	for standing, want := range map[Standing]bool{
		{}:                         false,
		{InGroup: true, Led: true}: true,
		{Vouched: true, Led: true}: true,
		{InFile: true}:             true,
		{InFile: true, Led: true}:  false,
	} {
		if standing.Heard() != want {
			t.Errorf("%+v: want %v", standing, want)
		}
	}
}

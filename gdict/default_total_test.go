package gdict

import "testing"

func TestAMembersDefaultTotalYieldsToTheProgramsOptions(t *testing.T) {
	for want, options := range map[uint64][]Option{
		1000:            nil,
		5000:            {MaxTotal(5000)},
		3000:            {Reserve("own/", 2000)},
		DefaultMaxTotal: {Reserve("own/", DefaultMaxTotal-1)},
	} {
		if got := settingsOf(append([]Option{hooks{}.DefaultTotal(1000)}, options...)).total; got != want {
			t.Errorf("%d, want %d", got, want)
		}
	}
}

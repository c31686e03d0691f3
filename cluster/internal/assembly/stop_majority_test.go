package assembly

import (
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
)

func TestAStopGivesUpItsHandoverOnlyIfVotersHaveLeft(t *testing.T) {
	linked, unlinked, gone := genleader.Peer{Linked: true}, genleader.Peer{}, genleader.Peer{HasLeft: true}
	for name, c := range map[string]struct {
		others []genleader.Peer
		want   bool
	}{
		"alone":                     {nil, false},
		"one of three has left":     {[]genleader.Peer{gone, linked}, false},
		"two of three have left":    {[]genleader.Peer{gone, gone}, true},
		"the third has never come":  {[]genleader.Peer{gone, unlinked}, true},
		"both others have crashed":  {[]genleader.Peer{unlinked, unlinked}, false},
		"two of five are not there": {[]genleader.Peer{gone, unlinked, linked, linked}, false},
	} {
		var in genleader.Inspection
		in.Voters = []genleader.Member{{Name: "self"}}
		for i, peer := range c.others {
			peer.Member = genleader.Member{Name: "other", Incarnation: uint64(i + 1)}
			in.Peers, in.Voters = append(in.Peers, peer), append(in.Voters, peer.Member)
		}
		if got := isMajorityGone(in); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

package node

import (
	"net/netip"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/laststop"
)

func TestAGuardsReportOfASurvivorLastsUntilItIsWithdrawnOrExpires(t *testing.T) {
	var s survivors
	began, web := time.Now(), []laststop.Listener{{Instance: "web/web", Addr: netip.MustParseAddrPort("127.0.0.1:80")}}
	repeated := began.Add(laststop.ListeningEvery)
	s.hear("a1", web, began)
	s.hear("a1", web, repeated)
	s.hear("b1", web, repeated)
	s.hear("b1", nil, repeated)
	if got := s.alarms(repeated.Add(laststop.ListeningLasts)); len(got) != 1 || !got[0].Since.Equal(began) {
		t.Errorf("alarms %v, want one for a1 since its first report", got)
	}
	if got := s.alarms(repeated.Add(laststop.ListeningLasts + time.Second)); len(got) != 0 {
		t.Errorf("alarms %v after the guard has fallen silent", got)
	}
}

package adminserver

import (
	"context"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// A follower stands by for the unit "late", 7 s behind, and for any other with an unknown lag. It is also the member that it forwards to.
type follower struct{ fake }

func (f *follower) Name() string { return "a1" }

func (f *follower) Role(unit string, role app.Role) (admin.Held, error) {
	if unit == "late" {
		return admin.Held{Unit: unit, Role: role.String(), Lag: 7000}, nil
	}
	return admin.Held{Unit: unit, Role: role.String(), LagUnknown: true}, nil
}

func (f *follower) Forward(ctx context.Context, _ string, question []byte) ([]byte, error) {
	return Forwarded(f)(ctx, question)
}

func TestAnUnknownLagIsTooMuch(t *testing.T) {
	ask := func(f *follower, member, path string, status int, want string) {
		t.Helper()
		if resp, body := request(t, f, "GET", path, "", adminwire.HeaderMember, member); resp.StatusCode != status || !strings.Contains(body, want) {
			t.Errorf("%s of %s = %d %s, want %d %s", path, member, resp.StatusCode, body, status, want)
		}
	}
	for _, member := range []string{"a1", "b1"} {
		ask(&follower{}, member, "/standby/mute", 200, `"lag_unknown": true`)
		ask(&follower{}, member, "/standby/mute?lag=1h", 503, "its lag is unknown")
		ask(&follower{}, member, "/standby/late?lag=7s", 200, `"lag_ms": 7000`)
		ask(&follower{}, member, "/standby/late?lag=6s", 503, "it is 7s behind")
		ask(&follower{}, member, "/standby/late?lag=6", 400, "bad_request")
	}
}

package adminserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
)

// actor is a member that is active for billing/3, and stands by for billing/4, 7 s behind.
type actor struct {
	fake
	stuck error
}

func (a *actor) Role(unit string, role app.Role) (admin.Held, error) {
	if unit == "billing/4" && role == app.Standby {
		return admin.Held{Unit: unit, Role: role.String(), Member: "a1", Epoch: 4, Lag: 7000}, nil
	}
	if unit != "billing/3" {
		return admin.Held{}, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, unit)
	}
	if role != app.Active {
		return admin.Held{}, fmt.Errorf("%w: it is active", admin.ErrNotHeld)
	}
	return admin.Held{Unit: unit, Role: role.String(), Member: "a1", Epoch: 4}, nil
}

func (a *actor) Alive(context.Context) error { return a.stuck }

// TestABalancerIsToldWhereTheRoleIs by the status alone, whichever method it uses for its checks.
func TestABalancerIsToldWhereTheRoleIs(t *testing.T) {
	member := &actor{}
	for _, c := range []struct {
		method, path string
		status       int
		body         string
	}{
		{"GET", "/active/billing/3", 200, `"epoch": 4`},
		{"HEAD", "/active/billing/3", 200, ""},
		{"OPTIONS", "/active/billing/3", 200, ""},
		{"GET", "/standby/billing/3", 503, `"code": "not_held"`},
		{"GET", "/standby/billing/4", 200, `"lag_ms": 7000`},
		{"GET", "/standby/billing/4?lag=7s", 200, `"lag_ms": 7000`},
		{"GET", "/standby/billing/4?lag=6999ms", 503, "it is 7s behind"},
		{"GET", "/standby/billing/4?lag=7", 400, `"code": "bad_request"`},
		{"GET", "/active/stock", 404, `"code": "unknown_group"`},
		{"POST", "/active/billing/3", 405, `"code": "method_not_allowed"`},
		{"GET", "/livez", 200, `"alive": true`},
	} {
		resp, body := request(t, member, c.method, c.path, "")
		if resp.StatusCode != c.status || !strings.Contains(body, c.body) {
			t.Errorf("%s %s = %d %s, want %d %s", c.method, c.path, resp.StatusCode, body, c.status, c.body)
		}
	}
	member.stuck = admin.ErrNotAlive
	if resp, _ := request(t, member, "GET", "/livez", ""); resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a member that is stuck answers %d", resp.StatusCode)
	}
}

// TestABalancerNeedNotNameTheHost: HAProxy checks with HTTP/1.0 and no Host, unless it is told otherwise.
func TestABalancerNeedNotNameTheHost(t *testing.T) {
	conn, err := net.Dial("tcp", open(t, "127.0.0.1:0", &actor{}).Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, "OPTIONS /active/billing/3 HTTP/1.0\r\n\r\n")
	if answer, err := io.ReadAll(conn); err != nil || !strings.HasPrefix(string(answer), "HTTP/1.0 200 OK") {
		t.Errorf("answered %q, %v", answer, err)
	}
}

// mortal is a member that can be stopped, unless it is held, and is ready or not.
type mortal struct {
	fake
	missing, held error
	forced        bool
}

func (m *mortal) Ready(context.Context) error { return m.missing }

func (m *mortal) Shutdown(_ context.Context, force bool) error {
	if m.forced = force; force {
		return nil
	}
	return m.held
}

// TestReadinessIsAStatusAndAReason for whoever asks: a probe, and a client.
func TestReadinessIsAStatusAndAReason(t *testing.T) {
	member := &mortal{}
	s := httptest.NewServer(Handler(member))
	defer s.Close()
	c := admin.Client{Addr: strings.TrimPrefix(s.URL, "http://")}
	for missing, status := range map[error]int{nil: http.StatusOK, errors.New("it does not vote yet"): http.StatusServiceUnavailable} {
		member.missing = missing
		resp, err := http.Get(s.URL + "/readyz")
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if resp.StatusCode != status {
			t.Errorf("missing %v: status %d, want %d", missing, resp.StatusCode, status)
		}
		r, err := c.Ready(t.Context())
		if err != nil || r.Member != "a1" || r.Ready != (missing == nil) || missing != nil && r.Reason != missing.Error() {
			t.Errorf("missing %v: %+v %v", missing, r, err)
		}
	}
}

// TestAStopThatIsHeldIsARefusal, and a forced one is none.
func TestAStopThatIsHeldIsARefusal(t *testing.T) {
	member := &mortal{held: fmt.Errorf("%w: b1 is away", admin.ErrHeld)}
	s := httptest.NewServer(Handler(member))
	defer s.Close()
	c := admin.Client{Addr: strings.TrimPrefix(s.URL, "http://")}
	if _, err := c.Stop(t.Context(), false); !errors.Is(err, admin.ErrHeld) || !strings.Contains(err.Error(), "b1 is away") {
		t.Errorf("held: %v", err)
	}
	if name, err := c.Stop(t.Context(), true); err != nil || name != "a1" || !member.forced {
		t.Errorf("forced: %q %v", name, err)
	}
}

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
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fake is a backend whose answers the test chooses and whose orders it can read.
type fake struct {
	Backend  // what a test does not need panics
	mu       sync.Mutex
	status   admin.Status
	refusal  error
	ordered  []string
	deadline bool
	panics   bool
	calls    []model.Call
}

func (f *fake) Name() string         { return "a1" }
func (f *fake) Status() admin.Status { return f.status }
func (f *fake) Joined() error        { return nil }
func (f *fake) Audit() Audit         { return f }

func (f *fake) Record(c model.Call) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.calls = append(f.calls, c)
}

func (f *fake) Calls(context.Context) ([]model.Call, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.calls, f.refusal
}

func (f *fake) Switchover(ctx context.Context, group string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.panics {
		panic("boom")
	}
	_, f.deadline = ctx.Deadline()
	f.ordered = append(f.ordered, group)
	return f.refusal
}

func request(t *testing.T, b Backend, method, target, body string, header ...string) (*http.Response, string) {
	t.Helper()
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	Handler(b, "example.com").ServeHTTP(w, r)
	answered, err := io.ReadAll(w.Result().Body)
	if err != nil {
		t.Fatal(err)
	}
	return w.Result(), string(answered)
}

// TestBadRequestsAreRefusedWithACode that is the same word wherever it is read.
func TestBadRequestsAreRefusedWithACode(t *testing.T) {
	const api = "/gendac.admin.v1."
	for _, c := range []struct {
		method, target, body, origin string
		status                       int
		code                         string
	}{
		{"GET", "/", "", "", 404, "not_found"},
		{"GET", "/v1/nothing", "", "", 404, "not_found"},
		{"POST", "/livez", "", "", 405, "method_not_allowed"},
		{"POST", api + "Member/Fly", `{}`, "", 501, "not_found"},
		{"POST", api + "Control/Switchover", `{}`, "", 400, "bad_request"},
		{"POST", api + "Control/Switchover", `{"unit": "a/b/c"}`, "", 400, "bad_request"},
		{"POST", api + "Control/Switchover", `{"unit": "/0"}`, "", 400, "bad_request"},
		{"POST", api + "Control/Switchover", `{"unit": "pair", "to": "b1"}`, "", 400, "bad_request"},
		{"POST", api + "Control/Switchover", `{"unit"`, "", 400, "bad_request"},
		{"POST", api + "Control/Switchover", `{"unit": "pair"}`, "http://evil.example", 403, "forbidden"},
		{"POST", api + "Raft/Group", `{}`, "", 400, "bad_request"},
		{"POST", api + "Raft/Transfer", `{"group": "orders"}`, "", 400, "bad_request"},
		{"POST", api + "Raft/Transfer", `{"group": "orders", "to": "` + strings.Repeat("x", 257) + `"}`, "", 400, "bad_request"},
	} {
		f := &fake{}
		header := []string{}
		if c.origin != "" {
			header = []string{"Origin", c.origin}
		}
		resp, body := request(t, f, c.method, c.target, c.body, header...)
		if resp.StatusCode != c.status || !strings.Contains(dense(body), `"code":"`+c.code+`"`) {
			t.Errorf("%s %s %s = %d %s, want %d %s", c.method, c.target, c.body, resp.StatusCode, body, c.status, c.code)
		}
		if c.status == 405 && resp.Header.Get("Allow") == "" {
			t.Errorf("%s %s: no Allow header", c.method, c.target)
		}
		if len(f.ordered) != 0 {
			t.Errorf("%s %s reached the backend", c.method, c.target)
		}
	}
}

// dense is JSON without blanks, which differ from run to run.
func dense(text string) string { return strings.ReplaceAll(text, " ", "") }

// TestAQuestionIsAskedWithGETToo, as a browser or a cache does; an order is not.
func TestAQuestionIsAskedWithGETToo(t *testing.T) {
	f := &fake{status: admin.Status{Cluster: "demo", Leader: "b1"}}
	resp, body := request(t, f, "GET", "/gendac.admin.v1.Member/Status?encoding=json&message={}", "")
	if resp.StatusCode != 200 || !strings.Contains(dense(body), `"leader":"b1"`) || !strings.Contains(dense(body), `"members":[]`) {
		t.Errorf("a question: %d %s", resp.StatusCode, body)
	}
	resp, _ = request(t, f, "GET", `/gendac.admin.v1.Control/Switchover?encoding=json&message={"unit":"pair"}`, "")
	if resp.StatusCode != http.StatusMethodNotAllowed || len(f.ordered) != 0 {
		t.Errorf("an order: %d, ordered %q", resp.StatusCode, f.ordered)
	}
}

func TestABackendThatPanicsIsAnInternalError(t *testing.T) {
	resp, body := request(t, &fake{panics: true}, "POST", "/gendac.admin.v1.Control/Switchover", `{"unit":"pair"}`)
	if resp.StatusCode != 500 || !strings.Contains(body, `"internal"`) {
		t.Errorf("got %d %s, want 500 internal", resp.StatusCode, body)
	}
}

func TestSwitchoverHasADeadlineAndKeepsTheName(t *testing.T) {
	f := &fake{}
	resp, _ := request(t, f, "POST", "/gendac.admin.v1.Control/Switchover", `{"unit":"my pair/3"}`)
	if resp.StatusCode != http.StatusOK || !f.deadline || len(f.ordered) != 1 || f.ordered[0] != "my pair/3" {
		t.Errorf("got %d, deadline %t, ordered %q; want 200, true, [my pair/3]", resp.StatusCode, f.deadline, f.ordered)
	}
}

func TestTheServerListensOnLoopbackOnly(t *testing.T) {
	for addr, want := range map[string]string{
		"0.0.0.0:0":      `admin: address "0.0.0.0:0": other machines reach this address, and it needs TLS: give a secret, or --admin-cert and --admin-key, or use 127.0.0.1:PORT, [::1]:PORT or unix:PATH`,
		":0":             `admin: address ":0": other machines reach this address, and it needs TLS: give a secret, or --admin-cert and --admin-key, or use 127.0.0.1:PORT, [::1]:PORT or unix:PATH`,
		"7400":           `admin: address "7400": not host:port`,
		"127.0.0.1:port": `admin: address "127.0.0.1:port": lookup tcp/port: unknown port`,
	} {
		s, err := NewServer(addr, &fake{})
		var bad *AddressError
		if !errors.As(err, &bad) || err.Error() != want {
			t.Errorf("NewServer(%q) = %v, want %s", addr, err, want)
		}
		if s != nil {
			_ = s.Close(t.Context())
		}
	}
}

func TestAUsedPortIsNamed(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = taken.Close() }()
	_, err = NewServer(taken.Addr().String(), &fake{})
	want := fmt.Sprintf("admin: address %q: address already in use", taken.Addr())
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestCloseCutsWhatDoesNotFinish(t *testing.T) {
	s, err := NewServer("127.0.0.1:0", &fake{})
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", s.Addr()) // says half a request, for ever
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if _, err := conn.Write([]byte("GET /readyz HTTP/1.1\r\nHo")); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	// Whether the server saw the connection yet is up to the scheduler; either way Close returns and the port is free.
	if err := s.Close(ctx); err != nil && !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Close = %v", err)
	}
	if err := s.Close(t.Context()); err != nil {
		t.Errorf("a second Close = %v", err)
	}
	again, err := net.Listen("tcp", s.Addr())
	if err != nil {
		t.Fatalf("the port is not free after Close: %v", err)
	}
	_ = again.Close()
}

// FuzzCalls: whatever is asked, the answer is one of the API's and no bug, and nothing is ordered of a unit that no specification can have.
func FuzzCalls(f *testing.F) {
	calls := []string{"Control/Switchover", "Control/Ask", "Control/Why", "Raft/Group", "Raft/Transfer", "Member/Status"}
	for i, seed := range []string{
		`{"unit":"pair"}`, `{"wish":{"what":"block","until":"2026-01-02T03:04:05Z"}}`, `{"unit":"a/b/c"}`, `{"name":"\u0000"}`, `{"group":"g","to":"b1"}`, `[]`, `{"unit":1e999}`,
	} {
		f.Add(i, seed, true)
		f.Add(i, "\x0a\x04pair", false)
	}
	f.Fuzz(func(t *testing.T, which int, body string, asJSON bool) {
		r := httptest.NewRequest(http.MethodPost, "/gendac.admin.v1."+calls[uint(which)%uint(len(calls))], strings.NewReader(body))
		r.Header.Set("Content-Type", map[bool]string{true: "application/json", false: "application/proto"}[asJSON])
		d := &desk{fake: fake{}}
		b := &fakeRaft{desk: d, groups: []admin.RaftGroup{{Name: "g"}}, transit: admin.Transfer{Group: "g", Leader: "b1"}}
		w := httptest.NewRecorder()
		Handler(b, "example.com").ServeHTTP(w, r)
		for _, name := range d.ordered {
			if unit, err := adminwire.UnitIn(name); err != nil || unit.Group == "" {
				t.Fatalf("the backend was given %q", name)
			}
		}
		if w.Code >= 500 || w.Code != http.StatusOK && !strings.Contains(w.Body.String(), "gendac.admin.v1.Refusal") {
			t.Fatalf("%s: %q: %d %s", r.URL.Path, body, w.Code, w.Body)
		}
	})
}

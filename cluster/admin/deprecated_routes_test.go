package admin

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/gdict"
)

// oldRequest sends "METHOD PATH [BODY]" with the credentials of c.
func oldRequest(t *testing.T, c Client, request string, header ...string) *http.Response {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	t.Cleanup(cancel)
	words := append(strings.Fields(request), "")
	way, base := c.Transport()
	r, err := http.NewRequestWithContext(ctx, words[0], base+words[1], strings.NewReader(words[2]))
	if err != nil {
		t.Fatal(err)
	}
	if len(header) > 0 {
		r.Header.Set(header[0], header[1])
		r.Host = r.Header.Get("Host")
	}
	answer, err := way.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { answer.Body.Close() })
	return answer
}

func wantOldRefusal(t *testing.T, answer *http.Response, status int, code string) {
	t.Helper()
	var got struct{ Error, Code string }
	if err := json.NewDecoder(answer.Body).Decode(&got); err != nil || answer.StatusCode != status || got.Code != code || got.Error == "" {
		t.Errorf("%s %s: %s %+v (%v), want %d %s", answer.Request.Method, answer.Request.URL, answer.Status, got, err, status, code)
	}
}

func TestOldRoutesAreCheckedAndAudited(t *testing.T) {
	m := newSecretive(t)
	viewer, operator := m.client(t, Viewer), m.client(t, Operator)
	operator.Why = "a test"
	recorded := func(want string) {
		t.Helper()
		calls, _ := m.Calls(t.Context())
		if c := calls[len(calls)-1]; strings.TrimSpace(strings.Join([]string{c.Caller.Who, c.Procedure, c.Result, c.Of, c.Why}, " ")) != want {
			t.Errorf("recorded %+v, want %s", c, want)
		}
	}
	for request, procedure := range map[string]string{
		"GET /v1/status": "", "GET /v1/raft/groups": "", "GET /v1/raft/group?name=g": "", "GET /v1/dict/entry?key=k": "",
		"GET /v1/dict/entries": "", "GET /v1/dict/watch": "", "GET /v1/dict/export": "",
		"POST /v1/groups/g/switchover": "Control/Switchover", "POST /v1/raft/transfer?name=g&to=b": "Raft/Transfer",
		"PUT /v1/dict/entry?key=k v": "Dictionary/Store", "DELETE /v1/dict/entry?key=k": "Dictionary/Erase",
		`POST /v1/dict/entries {"entries":[{"key":"aw=="}]}`: "Dictionary/StoreMany", "DELETE /v1/dict/entries?prefix=k": "Dictionary/ErasePrefix",
	} {
		wantOldRefusal(t, oldRequest(t, Client{Addr: m.addr}, request), 403, "forbidden_token")
		wantOldRefusal(t, oldRequest(t, operator, request, "Host", "other.example"), 403, "forbidden_host")
		wantOldRefusal(t, oldRequest(t, operator, request, "Sec-Fetch-Site", "cross-site"), 403, "forbidden")
		if procedure != "" {
			wantOldRefusal(t, oldRequest(t, viewer, request), 403, "forbidden_access")
			recorded("token viewer " + procedure + " forbidden_access")
		}
	}
	oldRequest(t, operator, "PUT /v1/dict/entry?key=k v")
	recorded("token operator Dictionary/Store ok k a test")
}

func TestOldRoutesHideSecretsFromViewers(t *testing.T) {
	m := newSecretive(t)
	for access, sees := range map[Access]bool{Viewer: false, Operator: true} {
		c := m.client(t, access)
		for _, route := range []string{"entry?key", "entries?prefix", "watch?prefix"} {
			var first struct{ Value []byte }
			bad := json.NewDecoder(oldRequest(t, c, "GET /v1/dict/"+route+"=gendac/specification").Body).Decode(&first)
			if s, err := store.DecodeSpecification(first.Value); err != nil || strings.Contains(string(s.Spec.JSON()), "hunter2") != sees {
				t.Errorf("%v, %s: secrets should be visible: %v (%v, %v)", access, route, sees, bad, err)
			}
		}
	}
}

func TestAnOldWatchEndsWithItsToken(t *testing.T) {
	m := newSecretive(t)
	lines := bufio.NewReader(oldRequest(t, m.client(t, Viewer), "GET /v1/dict/watch?prefix=k").Body)
	if first, err := lines.ReadString('\n'); !strings.Contains(first, `"synced":true`) {
		t.Fatal(first, err)
	}
	if err := m.vault.Revoke(t.Context(), "viewer"); err != nil {
		t.Fatal(err)
	}
	if _, err := m.dict.Store(t.Context(), "k", nil); err != nil {
		t.Fatal(err)
	}
	if rest, err := io.ReadAll(lines); !strings.HasPrefix(string(rest), `{"error"`) || !strings.Contains(string(rest), "forbidden_token") {
		t.Errorf("%s (%v)", rest, err)
	}
}

func TestOldRoutesRefuseBadRequests(t *testing.T) {
	c := newSecretive(t).client(t, Operator)
	for _, request := range []string{
		"GET /v1/dict/entry?kye=k", "GET /v1/dict/entries?limit=x", "GET /v1/dict/watch?timeout=0s", "GET /v1/raft/group", "GET /v1/raft/group?name=%ff",
		"GET /v1/raft/groups?x=1", "POST /v1/dict/entries {", "POST /v1/dict/entries", "DELETE /v1/dict/entries",
	} {
		wantOldRefusal(t, oldRequest(t, c, request), 400, "bad_request")
	}
	wantOldRefusal(t, oldRequest(t, c, "POST /v1/status"), 405, "method_not_allowed")
	wantOldRefusal(t, oldRequest(t, c, "PUT /v1/dict/entry?key=gendac/x v"), 403, "reserved")
	wantOldRefusal(t, oldRequest(t, c, `POST /v1/dict/entries {"entries":[`+strings.Repeat("null,", 5000)), 413, "too_big")
	_, err := c.Dict().Get(t.Context(), "none", gdict.Local)
	if r, is := errors.AsType[*Refusal](err); !is || r.Status != 404 {
		t.Errorf("%#v", err)
	}
}

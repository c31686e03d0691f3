package adminserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// callee is a member whose entities answer as a function says.
type callee struct {
	vault
	answer func(context.Context, admin.EntityCall) ([]byte, error)
	stored map[string]string
}

func (c *callee) HasEntities() bool { return true }

func (c *callee) CallEntity(ctx context.Context, call admin.EntityCall) ([]byte, error) {
	return c.answer(ctx, call)
}

func (c *callee) Entity(_ context.Context, _, key string) (e admin.Entity, _ error) {
	if state, has := c.stored[key]; has {
		e.Version, e.State = 1, []byte(state)
	}
	return e, nil
}

func echoCall(_ context.Context, call admin.EntityCall) ([]byte, error) {
	return fmt.Appendf(nil, `"%x"`, call.Group+"|"+call.Key+"|"+call.Type+"|"+call.ID+"|"+string(call.Body)), nil
}

func TestAnyKeyReachesItsEntity(t *testing.T) {
	client := admin.Client{Addr: open(t, "127.0.0.1:0", &callee{answer: echoCall}).Addr()}
	for _, key := range []string{"ann", "", ".", "..", "a/b", "/", "a b?c#d", "%2F", "ü", "\xff\x00", `"q"`} {
		call := admin.EntityCall{Group: "wallets", Key: key, Type: "wallet.Deposit", ID: "p 1", Body: []byte("{}")}
		want, _ := echoCall(t.Context(), call)
		if got, err := client.CallEntity(t.Context(), call); err != nil || string(got) != string(want) {
			t.Errorf("%q: %s, %v", key, got, err)
		}
		if back := adminwire.KeyOfText(admin.KeyText(key)); back != key {
			t.Errorf("%q comes back from text as %q", key, back)
		}
	}
	if _, err := client.CallEntity(t.Context(), admin.EntityCall{ID: "p "}); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("an id that HTTP would trim: %v", err)
	}
}

func TestTheStatusOfACallTellsWhatWasDone(t *testing.T) {
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{errors.Join(active.ErrNobody, active.ErrUncertain), 504, "uncertain"},
		{errors.Join(active.ErrNobody, context.DeadlineExceeded), 503, "not_done"},
		{entity.ErrCrashed, 503, "not_done"},
		{entity.ErrUnavailable, 503, "not_done"},
		{entity.ErrFull, 503, "not_done"},
		{process.ErrUnsupported, 503, "not_done"},
		{entity.ErrTryAgain, 503, "try_again"},
		{process.ErrOverload, 503, "overloaded"},
		{entity.ErrTooLarge, 413, "too_big"},
		{entity.ErrBadJSON, 400, "bad_request"},
		{entity.ErrNotExposed, 404, "not_exposed"},
		{admin.ErrUnknownGroup, 404, "unknown_group"},
		{entity.ErrReusedID, 409, "reused_id"},
		{entity.ErrDeleted, 410, "deleted"},
		{entity.ErrRejected, 422, "rejected"},
	} {
		b := &callee{answer: func(context.Context, admin.EntityCall) ([]byte, error) { return nil, c.err }}
		answer, body := request(t, b, "POST", "/v1/call/g/k/T", "{}")
		if answer.StatusCode != c.status || !strings.Contains(dense(body), `"code":"`+c.code+`"`) {
			t.Errorf("%v: %d %s", c.err, answer.StatusCode, body)
		}
	}
}

type rejectedAs string

func (rejectedAs) Error() string              { return "rejected" }
func (code rejectedAs) RejectionCode() string { return string(code) }

var errUncovered = errors.New("uncovered")

func init() { process.RegisterError("uncovered", errUncovered) }

func TestTheCodeOfAHandlersErrorReachesItsCaller(t *testing.T) {
	b := &callee{answer: func(_ context.Context, call admin.EntityCall) ([]byte, error) { return nil, rejectedAs(call.Key) }}
	client := admin.Client{Addr: open(t, "127.0.0.1:0", b).Addr()}
	for _, code := range []string{"uncovered", "frozen", ""} {
		_, err := client.CallEntity(t.Context(), admin.EntityCall{Group: "g", Key: code, Type: "T"})
		if !errors.Is(err, entity.ErrRejected) || errors.Is(err, admin.ErrUncertain) || errors.Is(err, errUncovered) != (code == "uncovered") {
			t.Errorf("%q: %#v", code, err)
		}
	}
}

func TestAMalformedCallReachesNoEntity(t *testing.T) {
	b := &callee{answer: func(_ context.Context, call admin.EntityCall) ([]byte, error) {
		t.Errorf("%s was called", call.Key)
		return nil, nil
	}}
	for _, c := range []struct {
		method, path, body string
		header             []string
		status             int
	}{
		{"GET", "g/k/T", "", nil, 405},
		{"POST", "g/k", "", nil, 400},
		{"POST", "g/a/b/T", "", nil, 400},
		{"POST", "g/k/T?id=1", "", nil, 400},
		{"POST", "g/k/T", "", []string{"Idempotency-Key", ""}, 400},
		{"POST", "g/k/T", "", []string{"Gendac-Timeout", "5"}, 400},
		{"POST", "g/k/T", "", []string{"Gendac-Timeout", "0s"}, 400},
		{"POST", "g/k/T", "", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		{"POST", "g/k/T", strings.Repeat(" ", entity.MaxJSON+1), nil, 413},
	} {
		if answer, body := request(t, b, c.method, adminwire.CallPath+c.path, c.body, c.header...); answer.StatusCode != c.status {
			t.Errorf("%s %s %v: %d %s", c.method, c.path, c.header, answer.StatusCode, body)
		}
	}
}

func TestACallCarriesItsDeadlineAndTrace(t *testing.T) {
	b := &callee{answer: func(ctx context.Context, _ admin.EntityCall) ([]byte, error) {
		deadline, _ := ctx.Deadline()
		isCallers := time.Until(deadline) > 2*admin.RequestTimeout && time.Until(deadline) <= 54*time.Second
		return fmt.Appendf(nil, `"%v %s %s"`, isCallers, trace.SpanContextFromContext(ctx).TraceID(), baggage.FromContext(ctx)), nil
	}}
	span := trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID{7}, SpanID: trace.SpanID{1}})
	bags, _ := baggage.Parse("tenant=ann")
	ctx, cancel := context.WithTimeout(baggage.ContextWithBaggage(trace.ContextWithSpanContext(t.Context(), span), bags), time.Minute)
	defer cancel()
	got, err := admin.Client{Addr: open(t, "127.0.0.1:0", b).Addr()}.CallEntity(ctx, admin.EntityCall{Group: "g", Key: "k", Type: "T"})
	if want := `"true ` + span.TraceID().String() + ` tenant=ann"`; err != nil || string(got) != want {
		t.Errorf("%s, %v; wanted %s", got, err, want)
	}
}

func TestACallerMayCallAndNothingElse(t *testing.T) {
	b := &callee{answer: echoCall}
	b.tokens = map[string]model.Token{}
	far := secured(t, b)
	for _, access := range []admin.Access{admin.Caller, admin.Viewer, admin.Operator, admin.Admin} {
		token, secret := newToken(access.String(), access, "ann", time.Now().Add(time.Hour))
		b.keys.Lock()
		b.tokens[token.Name] = token
		b.keys.Unlock()
		byCertificate, byToken := far.client(t, access.String()), far.client(t, "")
		mayUse := map[string]bool{"/v1/call/g/k/T": access != admin.Viewer}
		if access == admin.Caller {
			mayUse["/v1/events"], mayUse[admin.UIPath] = false, false
			for procedure := range leastAccess {
				mayUse[rpcPath+procedure] = false
			}
			delete(mayUse, rpcPath+"Member/Ready") // a probe
		}
		for way, send := range map[string]func(r *http.Request) (int, string){
			"a socket": func(r *http.Request) (int, string) {
				r.Host = "localhost:80"
				w := httptest.NewRecorder()
				Handler(b).ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), guestKey{}, &guest{door: &door{}, access: access})))
				return w.Code, w.Body.String()
			},
			"a certificate": func(r *http.Request) (int, string) { return fetch(t, byCertificate, r) },
			"a token": func(r *http.Request) (int, string) {
				r.Header.Set("Authorization", "Bearer "+secret)
				return fetch(t, byToken, r)
			},
		} {
			for path, may := range mayUse {
				method := http.MethodGet
				if isCall(path) || strings.HasPrefix(path, rpcPath) {
					method = http.MethodPost
				}
				r, _ := http.NewRequestWithContext(t.Context(), method, far.url+path, http.NoBody)
				r.Header.Set("Content-Type", "application/json")
				if status, body := send(r); (status == http.StatusOK) != may || (status == http.StatusForbidden) == may {
					t.Errorf("%s with %v access by %s: %d %s", path, access, way, status, body)
				}
			}
		}
	}
	results := map[string]string{}
	for _, c := range b.calls {
		if c.Procedure == callProcedure {
			results[c.Caller.Who] = c.Result + " " + c.Of
		}
	}
	if results["token caller"] != "" || results["token operator"] != model.Accepted+" g k T" || results["token viewer"] != "forbidden_access " {
		t.Errorf("the audit has %q", results)
	}
	if who := granted("", both(admin.Viewer, admin.Caller)); !who.may(admin.Caller) || !who.may(admin.Viewer) || who.may(admin.Operator) {
		t.Errorf("a viewer who may also call: %+v", who)
	}
}

func TestCallersLeavePlacesForOperators(t *testing.T) {
	const callers = 2 * maxConnections
	entered, release := make(chan struct{}, callers), make(chan struct{})
	b := &callee{answer: func(context.Context, admin.EntityCall) ([]byte, error) {
		entered <- struct{}{}
		<-release
		return []byte("1"), nil
	}}
	if placesForCalls(b)() < callers {
		t.Skip("needs a limit of 1,024 descriptors")
	}
	client := admin.Client{Addr: open(t, "127.0.0.1:0", b).Addr()}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var all sync.WaitGroup
	for range callers {
		all.Go(func() {
			if _, err := client.CallEntity(ctx, admin.EntityCall{Group: "g", Key: "k", Type: "T"}); err != nil {
				t.Error(err)
				entered <- struct{}{}
			}
		})
	}
	for range callers {
		<-entered
	}
	if _, err := client.Status(ctx); err != nil {
		t.Error(err)
	}
	close(release)
	all.Wait()
}

func TestCallsBeyondTheBoundAreNotDone(t *testing.T) {
	w := httptest.NewRecorder()
	full := &callAPI{backend: &callee{answer: echoCall}, places: make(chan struct{})}
	full.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/v1/call/g/k/T", nil))
	if w.Code != http.StatusServiceUnavailable {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

func TestShowTakesAKeyAsText(t *testing.T) {
	b := &callee{stored: map[string]string{"ann": "1", "abcd": "3", "i\xb7\x1d": "4", "\xff": "5"}}
	for key, want := range map[string]string{
		`"key":"ann"`: "1", `"key":"YW5u"`: "", `"key_base64":"YW5u"`: "1",
		`"key":"abcd"`: "3", `"key":"\"\\xff\""`: "5", `"key":"bob"`: "",
	} {
		_, body := request(t, b, "POST", rpcPath+"Entities/Show", `{"group":"g",`+key+`}`)
		if !strings.Contains(dense(body), `"state_json":"`+want+`"`) {
			t.Errorf("%s: %s", key, body)
		}
	}
	if e, err := (admin.Client{Addr: open(t, "127.0.0.1:0", b).Addr()}).Entity(t.Context(), "g", "\xff"); err != nil || string(e.State) != "5" {
		t.Errorf("in protobuf: %v, %v", e, err)
	}
}

func TestACallerHearsThatItsRequestHasOutlivedTwoMembers(t *testing.T) {
	sent, _ := refusalOf(refusalOfCall(errors.Join(active.ErrUncertain, entity.ErrOutlived)))
	if !errors.Is(sent, admin.ErrUncertain) || !errors.Is(sent, entity.ErrOutlived) {
		t.Errorf("%#v", sent)
	}
}

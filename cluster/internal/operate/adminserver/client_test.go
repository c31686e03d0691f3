package adminserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

func serve(t *testing.T, b Backend) admin.Client {
	t.Helper()
	s, err := NewServer("127.0.0.1:0", b)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		if err := s.Close(ctx); err != nil {
			t.Errorf("Close: %v", err)
		}
	})
	return admin.Client{Addr: s.Addr()}
}

// whole returns a value without a field that is zero, so that a comparison finds whatever is forgotten on its way.
func whole[T any]() (v T) {
	var fill func(at reflect.Value, n int)
	fill = func(at reflect.Value, n int) {
		switch at.Kind() {
		case reflect.String:
			at.SetString(fmt.Sprint("text ", n))
		case reflect.Bool:
			at.SetBool(true)
		case reflect.Int, reflect.Int64:
			at.SetInt(int64(n))
		case reflect.Uint64:
			at.SetUint(1<<63 + uint64(n))
		case reflect.Slice:
			at.Set(reflect.MakeSlice(at.Type(), 1, 1))
			fill(at.Index(0), n)
		case reflect.Pointer:
			at.Set(reflect.New(at.Type().Elem()))
			fill(at.Elem(), n)
		case reflect.Struct:
			if at.Type() == reflect.TypeFor[time.Time]() {
				at.Set(reflect.ValueOf(time.Date(2026, 1, 2, 3, 4, n, 6, time.UTC)))
				return
			}
			for i := range at.NumField() {
				fill(at.Field(i), i+1)
			}
		default:
			panic("no value for " + at.Type().String())
		}
	}
	fill(reflect.ValueOf(&v).Elem(), 1)
	return v
}

func TestAStatusArrivesAsItWas(t *testing.T) {
	want := whole[admin.Status]()
	got, err := serve(t, &fake{status: want}).Status(t.Context())
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
	if g, ok := got.Group(want.Groups[0].Name); !ok || !reflect.DeepEqual(g, want.Groups[0]) {
		t.Errorf("Group = %+v, %t", g, ok)
	}
	name, member := want.Instances[0].Name, want.Instances[0].Member
	if i, ok := got.Instance(name, member); !ok || i != want.Instances[0] {
		t.Errorf("Instance = %+v, %t", i, ok)
	}
	if _, ok := got.Instance(name, "b1"); ok {
		t.Error("Instance found a copy that was not reported")
	}
}

func TestRefusalsMatchTheirSentinels(t *testing.T) {
	f := &fake{}
	c := serve(t, f)
	for _, sentinel := range []error{
		nil, admin.ErrUnknownGroup, admin.ErrNoActive, admin.ErrNoStandby, admin.ErrInTransition, admin.ErrTargetNotReady, admin.ErrPreferred, admin.ErrNoLeader, admin.ErrUncertain,
		admin.ErrStopping,
	} {
		f.mu.Lock()
		f.refusal = nil
		if sentinel != nil {
			f.refusal = fmt.Errorf("group %q: %w", "pair", sentinel)
		}
		f.mu.Unlock()
		err := c.Switchover(t.Context(), "pair")
		if !errors.Is(err, sentinel) {
			t.Errorf("got %v, want %v", err, sentinel)
		}
		if sentinel != nil && !strings.HasPrefix(err.Error(), `group "pair": `) {
			t.Errorf("the member's words are lost: %v", err)
		}
	}
	if err := c.Switchover(t.Context(), "a/b/c"); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("a bad name: %v, want ErrBadRequest", err)
	}
}

func TestNobodyThereIsUnreachable(t *testing.T) {
	addr, err := porttest.Addr()
	if err != nil {
		t.Fatal(err)
	}
	c := admin.Client{Addr: addr}
	want := fmt.Sprintf("admin: unreachable: %s: connection refused", c.Addr)
	if _, err := c.Status(t.Context()); !errors.Is(err, admin.ErrUnreachable) || err.Error() != want {
		t.Errorf("Status = %v, want %s", err, want)
	}
	if err := c.Switchover(t.Context(), "pair"); !errors.Is(err, admin.ErrUnreachable) {
		t.Errorf("Switchover = %v, want ErrUnreachable: nothing was sent", err)
	}
	if _, err := (admin.Client{Addr: "no port at all"}).Status(t.Context()); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("a bad address: %v, want ErrBadRequest", err)
	}
}

func TestALostAnswerIsUncertain(t *testing.T) {
	cut := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer cut.Close()
	c := admin.Client{Addr: cut.Listener.Addr().String()}
	if err := c.Switchover(t.Context(), "pair"); !errors.Is(err, admin.ErrUncertain) {
		t.Errorf("Switchover = %v, want ErrUncertain", err)
	}
	if _, err := c.Status(t.Context()); !errors.Is(err, admin.ErrUnreachable) {
		t.Errorf("Status = %v, want ErrUnreachable: a question changes nothing", err)
	}
}

func TestSomebodyElseOnThePortIsABadReply(t *testing.T) {
	for name, h := range map[string]http.HandlerFunc{
		"text": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "hello") },
		"redirect": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://192.0.2.1/", http.StatusFound)
		},
		"error": func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", http.StatusTeapot) },
		"newer": func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusConflict)
			fmt.Fprint(w, `{"error":"x","code":"from_the_future"}`)
		},
	} {
		s := httptest.NewServer(h)
		if _, err := (admin.Client{Addr: s.Listener.Addr().String()}).Status(t.Context()); !errors.Is(err, admin.ErrBadReply) {
			t.Errorf("%s: %v, want ErrBadReply", name, err)
		}
		s.Close()
	}
}

// TestAPortOfAnotherKindIsNoAdminAddress: a member's own port answers bytes that nobody wants to see. Nothing was ordered.
func TestAPortOfAnotherKindIsNoAdminAddress(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 1))
			_, _ = conn.Write([]byte("\x00\x01gendac\x00\r\n\r\n"))
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
	}()
	c := admin.Client{Addr: l.Addr().String()}
	want := fmt.Sprintf("admin: not an answer of this API: %s: this is no admin address, it answers something else than HTTP", c.Addr)
	_, asked := c.Status(t.Context())
	_, stored := c.Dict().Store(t.Context(), "k", nil)
	watched := c.Dict().Watch(t.Context(), "", nil, false, func(gdict.Event) error { return nil })
	for what, err := range map[string]error{"status": asked, "switchover": c.Switchover(t.Context(), "pair"), "store": stored, "watch": watched} {
		if !errors.Is(err, admin.ErrBadReply) || err.Error() != want {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestTheContextEndsTheWait(t *testing.T) {
	hang := make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-hang }))
	defer s.Close()
	defer close(hang)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := (admin.Client{Addr: s.Listener.Addr().String()}).Status(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want the context's error", err)
	}
}

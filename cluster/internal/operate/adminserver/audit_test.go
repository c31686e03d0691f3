package adminserver

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// secret is what no record may have.
const secret = "hunter2"

// filled is the request of a procedure with something in every field.
func filled(t *testing.T, procedure string) proto.Message {
	t.Helper()
	service, call, _ := strings.Cut(procedure, "/")
	found, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName("gendac.admin.v1." + service + "." + call))
	if err != nil {
		t.Fatal(err)
	}
	kind, err := protoregistry.GlobalTypes.FindMessageByName(found.(protoreflect.MethodDescriptor).Input().FullName())
	if err != nil {
		t.Fatal(err)
	}
	m := kind.New()
	fill(m)
	return m.Interface()
}

func fill(m protoreflect.Message) {
	for i := range m.Descriptor().Fields().Len() {
		field := m.Descriptor().Fields().Get(i)
		text := "some"
		if field.Name() == "value" || field.Name() == "text" {
			text = secret
		}
		switch {
		case field.IsList() && field.Kind() == protoreflect.StringKind:
			m.Mutable(field).List().Append(protoreflect.ValueOfString(text))
		case field.IsList():
			fill(m.Mutable(field).List().AppendMutable().Message())
		case field.Message() != nil:
			fill(m.Mutable(field).Message())
		case field.Kind() == protoreflect.StringKind:
			m.Set(field, protoreflect.ValueOfString(text))
		case field.Kind() == protoreflect.BytesKind:
			m.Set(field, protoreflect.ValueOfBytes([]byte(text)))
		}
	}
}

// TestEveryOrderSaysWhatItIsAbout: a new procedure that could change something has to, and nobody's values get into the records.
func TestEveryOrderSaysWhatItIsAbout(t *testing.T) {
	n := 0
	for procedure, unsafe := range orders() {
		if !unsafe {
			continue
		}
		n++
		if of := about(filled(t, procedure)); of == "" || strings.Contains(of, secret) {
			t.Errorf("%s is about %q", procedure, of)
		}
	}
	if n < 10 || orders()["Member/Status"] {
		t.Errorf("%d procedures could change something: %v", n, orders())
	}
}

// TestEveryOrderIsRecorded with its end, however early it is refused, and no question is.
func TestEveryOrderIsRecorded(t *testing.T) {
	const api = "/gendac.admin.v1."
	by := []string{adminwire.HeaderBy, "ann", adminwire.HeaderWhy, "new%20disk"}
	for _, c := range []struct {
		method, target, body string
		header               []string
		refusal              error
		want                 string
	}{
		{"POST", api + "Control/Switchover", `{"unit": "pair"}`, by, nil, "Control/Switchover pair ok ann new disk"},
		{"POST", api + "Control/Switchover", `{"unit": "pair"}`, nil, admin.ErrNoStandby, "Control/Switchover pair no_standby  "},
		{"POST", api + "Control/Switchover", `{"unit": "a/b/c"}`, nil, nil, "Control/Switchover a/b/c bad_request  "},
		{"POST", api + "Control/Switchover", `{"unit"`, nil, nil, "Control/Switchover  bad_request  "},
		{"GET", api + "Control/Switchover", ``, nil, nil, "Control/Switchover  bad_request  "},
		{"POST", api + "Control/Switchover", `{}`, []string{"Origin", "http://evil.example"}, nil, "Control/Switchover  forbidden  "},
		{"POST", api + "Dictionary/Store", `{"key": "Z2VuZGFjL3g=", "value": "eHh4"}`, nil, nil, "Dictionary/Store gendac/x reserved  "},
		{"POST", api + "Member/Status", `{}`, by, nil, ""},
		{"POST", api + "Member/Fly", `{}`, by, nil, ""},
		{"GET", "/livez", ``, by, nil, ""},
	} {
		f := &actor{fake: fake{refusal: c.refusal}}
		request(t, f, c.method, c.target, c.body, c.header...)
		got := ""
		for _, r := range f.calls {
			got += fmt.Sprintf("%s %s %s %s %s", r.Procedure, r.Of, r.Result, r.By, r.Why)
			if r.Caller != (model.Caller{Who: "192.0.2.1", From: "192.0.2.1:1234", Member: "a1"}) || time.Since(r.At) > time.Minute {
				t.Errorf("%s: by %+v at %s", got, r.Caller, r.At)
			}
		}
		if got != c.want {
			t.Errorf("%s %s %s is recorded as %q, want %q", c.method, c.target, c.body, got, c.want)
		}
	}
}

// TestWhatIsARecordItselfIsNotRecordedTwice: a wish that was stored has who asked for it. One that was refused is a call.
func TestWhatIsARecordItselfIsNotRecordedTwice(t *testing.T) {
	d := &desk{becomes: model.Wish{ID: 7}}
	c := serve(t, d)
	c.By, c.Why = "ann", "ü & co"
	w, err := c.Controls().Ask(t.Context(), model.Wish{What: model.Block, Member: "a1"})
	if err != nil || len(d.calls) != 0 || w.By != "ann" || w.Why != "ü & co" {
		t.Errorf("%+v, %v; recorded besides: %+v", w, err, d.calls)
	}
	d.err = admin.ErrNoLeader
	if _, err := c.Controls().Ask(t.Context(), model.Wish{What: model.Block, Member: "a1", By: "bob"}); err == nil {
		t.Error("it was not refused")
	}
	calls, err := c.Calls(t.Context())
	if err != nil || len(calls) != 1 || calls[0].Result != "no_leader" || calls[0].By != "bob" || calls[0].Of != "block a1" {
		t.Errorf("refused: %+v, %v", calls, err)
	}
}

// TestCallsArriveAsTheyWere at a client.
func TestCallsArriveAsTheyWere(t *testing.T) {
	call := model.Call{
		At: time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC), Caller: model.Caller{Who: "root", From: "process 7", Member: "a1"}, Procedure: "Control/Switchover",
		Of: "pair", By: "ann", Why: "new disk", Result: "no_standby", More: 3,
	}
	for i := range reflect.ValueOf(call).NumField() {
		if reflect.ValueOf(call).Field(i).IsZero() {
			t.Fatalf("the test leaves field %d out", i)
		}
	}
	if all, err := serve(t, &fake{calls: []model.Call{call}}).Calls(t.Context()); err != nil || !reflect.DeepEqual(all, []model.Call{call}) {
		t.Errorf("%+v, %v", all, err)
	}
}

// TestTheRecordNamesTheUserOfTheSocket, as the kernel does.
func TestTheRecordNamesTheUserOfTheSocket(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only on Linux is it known who connects")
	}
	dir, err := os.MkdirTemp("", "gendac-admin-")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	f := &fake{}
	s := open(t, admin.UnixPrefix+filepath.Join(dir, "s"), f)
	if err := (admin.Client{Addr: s.Addr()}).Switchover(context.Background(), "pair"); err != nil {
		t.Fatal(err)
	}
	who := fmt.Sprintf("user %d", os.Getuid())
	if os.Getuid() == 0 {
		who = "root"
	}
	want := model.Caller{Who: who, From: fmt.Sprintf("process %d", os.Getpid()), Member: "a1"}
	if calls, _ := f.Calls(t.Context()); len(calls) != 1 || calls[0].Caller != want {
		t.Errorf("recorded: %+v, want %+v", calls, want)
	}
}

// TestWhatACallerSaysIsCutShort, and stays one line of text.
func TestWhatACallerSaysIsCutShort(t *testing.T) {
	for text, want := range map[string]string{
		"a\nb\x00 c": "a b c", "\xff": "?", "0123456789": "0123456789", "0123456789ab": "0123456...", "012345üüüü": "012345...", strings.Repeat("ü", 99): "üüü...",
	} {
		if got := adminwire.Short(text, 10); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

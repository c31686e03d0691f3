package entity_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// A jsonCase is a call in JSON with its reply, or with its error and some of that error's words.
type jsonCase struct {
	id, name, body string
	want           string
	err            error
}

func (s *site) callsJSON(key string, cases ...jsonCase) {
	s.t.Helper()
	for _, c := range cases {
		got, err := s.CallJSON(s.t.Context(), key, c.id, c.name, []byte(c.body))
		isAsWanted := errors.Is(err, c.err) && (string(got) == c.want || (err != nil && strings.Contains(err.Error(), c.want)))
		for _, class := range []error{active.ErrUncertain, entity.ErrRejected} {
			isAsWanted = isAsWanted && errors.Is(err, class) == errors.Is(c.err, class)
		}
		if !isAsWanted {
			s.t.Errorf("%.40s %.40s: %s, %v; wanted %s, %v", c.name, c.body, got, err, c.want, c.err)
		}
	}
}

func TestOnlyExposedRequestsThatFitReachAnEntity(t *testing.T) {
	baskets := genserver.Props(func() genserver.Server { return &basket{} })
	runProps(t, baskets, entity.Config{Exposed: entity.Expose(addItem{}, countItems{})}, func(t *testing.T, s *site) {
		s.callsJSON("a",
			jsonCase{name: "test.add", body: `{"Name": "tea"}`, want: `{"Items":["tea"]}`},
			jsonCase{name: "test.unanswerable", want: "exposes test.add, test.count", err: entity.ErrNotExposed},
			jsonCase{name: "string", body: `"x"`, err: entity.ErrNotExposed},
			jsonCase{name: "go:test.add", err: entity.ErrNotExposed},
			jsonCase{name: strings.Repeat("n", 201), err: entity.ErrNotExposed},
			jsonCase{name: "add", body: `{"Nmae": "jam"}`, want: "Nmae", err: entity.ErrBadJSON},
			jsonCase{name: "add", body: `{"Name": 7}`, want: "Name", err: entity.ErrBadJSON},
			jsonCase{name: "add", body: `{"Name": "jam"} {}`, err: entity.ErrBadJSON},
			jsonCase{name: "add", body: `{"Name": "jam"`, err: entity.ErrBadJSON},
			jsonCase{name: "add", body: strings.Repeat(" ", entity.MaxJSON+1), err: entity.ErrTooLarge},
			jsonCase{name: "add", body: "{\"Name\": \"J\xf6rg\"}", want: "UTF-8", err: entity.ErrBadJSON},
			jsonCase{name: "add", body: "[" + strings.Repeat("{},", 30_000) + "{}]", want: "memory", err: entity.ErrTooLarge},
			jsonCase{name: "count", want: `"1"`},
		)
	})
	runProps(t, baskets, entity.Config{}, func(t *testing.T, s *site) {
		s.callsJSON("a", jsonCase{name: "test.add", want: "exposes nothing", err: entity.ErrNotExposed})
	})
}

func TestARequestIDCountsForGoAndJSONAlike(t *testing.T) {
	baskets := genserver.Props(func() genserver.Server { return &basket{} })
	runProps(t, baskets, entity.Config{Exposed: entity.Expose(addItem{})}, func(t *testing.T, s *site) {
		if _, err := entity.AskOnce(t.Context(), s.Group, "a", "1", addItem{Name: "tea"}); err != nil {
			t.Fatal(err)
		}
		s.callsJSON("a",
			jsonCase{id: "2", name: "add", body: `{"Name":"jam"}`, want: `{"Items":["tea","jam"]}`},
			jsonCase{id: "1", name: "add", body: ` { "name": "tea" }`, want: `{"Items":["tea"]}`},
			jsonCase{id: "2", name: "test.add", body: `{"Name":"jam"}`, want: `{"Items":["tea","jam"]}`},
			jsonCase{id: "2", name: "add", body: `{"Name":"ham"}`, err: entity.ErrReusedID},
		)
		if got, err := entity.AskOnce(t.Context(), s.Group, "a", "2", addItem{Name: "jam"}); err != nil || len(got.Items) != 2 {
			t.Errorf("repeated from Go: %v, %v", got, err)
		}
	})
}

func TestErrorsInJSONTellWhatWasDone(t *testing.T) {
	fail := func(err error) func(*puppet) genserver.Return {
		return func(*puppet) genserver.Return { return genserver.ReplyError(fmt.Errorf("nested: %w", err)) }
	}
	verbs := play{
		"own": fail(errRefused), "nobody": fail(active.ErrNobody), "late": fail(process.ErrTimeout),
		"reused": fail(entity.ErrReusedID), "gone": fail(entity.ErrDeleted),
		"panic":  func(*puppet) genserver.Return { panic("spilt") },
		"delete": func(p *puppet) genserver.Return { p.Delete(); return genserver.Reply(nil) },
	}
	const name = "StringValue"
	perform(t, entity.Config{Exposed: entity.Expose(&wrapperspb.StringValue{})}, verbs, func(t *testing.T, s stage) {
		s.callsJSON("a",
			jsonCase{name: name, body: `"own a"`, want: "nested: refused", err: entity.ErrRejected},
			jsonCase{name: name, body: `"reused b"`, err: entity.ErrRejected},
			jsonCase{name: name, body: `"gone c"`, err: entity.ErrRejected},
			jsonCase{name: name, body: `"late d"`, err: active.ErrUncertain},
			jsonCase{name: name, body: `"nobody x"`, err: active.ErrNobody},
			jsonCase{name: name, body: `"panic x"`, err: entity.ErrCrashed},
			jsonCase{id: "1", name: name, body: `"say"`, want: `"abcd"`},
			jsonCase{name: name, body: `"delete"`, want: "null"},
			jsonCase{id: "1", name: name, body: `"say"`, err: entity.ErrDeleted},
		)
		for _, c := range [][2]string{{`"own"`, "entity_test/refused"}, {`"own"`, "entity_test/refused"}, {`"gone"`, ""}} {
			var rejected interface{ RejectionCode() string }
			if _, err := s.CallJSON(t.Context(), "b", c[0], name, []byte(c[0])); !errors.As(err, &rejected) || rejected.RejectionCode() != c[1] {
				t.Errorf("%s: %#v", c[0], err)
			}
		}
	})
}

// A countedLine counts how often one is decoded.
type countedLine struct{ A, B, C, D, E, F, G, H string }

var decodedLines atomic.Int32

func (*countedLine) UnmarshalJSON([]byte) error {
	decodedLines.Add(1)
	return nil
}

func TestAHeavyBodyIsNotDecodedHoweverItEnds(t *testing.T) {
	type heavy struct{ Lines []countedLine }
	entity.Register[heavy]("heavy")
	run(t, entity.Config{Exposed: entity.Expose(heavy{})}, func(t *testing.T, s *site) {
		for end, want := range map[string]error{"]}": entity.ErrTooLarge, "]}\f": entity.ErrTooLarge, "]}}": entity.ErrBadJSON, "]}\n{}": entity.ErrBadJSON, "": entity.ErrBadJSON} {
			decodedLines.Store(0)
			_, err := s.CallJSON(t.Context(), "a", "", "heavy", []byte(`{"Lines":[{}`+strings.Repeat(",{}", 5000)+end))
			if !errors.Is(err, want) || decodedLines.Load() > 0 {
				t.Errorf("with the end %q, %d lines were decoded: %v", end, decodedLines.Load(), err)
			}
		}
	})
}

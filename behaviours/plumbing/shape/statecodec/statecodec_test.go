package statecodec_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// change loads a record into state, runs f, and returns the new record.
func change(t *testing.T, state any, record string, f func(), migrations ...statecodec.Migration) string {
	t.Helper()
	kept, err := statecodec.Load(state, []byte(record), migrations)
	if err != nil {
		t.Fatal(err)
	}
	if same, err := kept.Record(); err != nil || string(same) != record {
		t.Fatalf("a read has turned %q into %q, %v", record, same, err)
	}
	f()
	next, err := kept.Record()
	if err != nil {
		t.Fatal(err)
	}
	return string(next)
}

func nothing() {}

func sameJSON(a, b string) bool {
	var x, y any
	return json.Unmarshal([]byte(a), &x) == nil && json.Unmarshal([]byte(b), &y) == nil && reflect.DeepEqual(x, y)
}

type (
	line struct {
		SKU string
		Qty int
	}
	order struct {
		Balance int                  `json:",omitempty"`
		Owner   *line                `json:",omitempty"`
		Lines   []line               `json:",omitempty"`
		ByName  map[string]line      `json:",omitempty"`
		Counts  []struct{ N, M int } `json:",omitempty"`
	}
)

func TestAWriteKeepsUnknownFields(t *testing.T) {
	const a, b = `{"SKU":"a","Qty":1,"Gift":"A"}`, `{"SKU":"b","Qty":1,"Gift":"B"}`
	const both, a2, c = `{"Lines":[` + a + `,` + b + `]}`, `{"SKU":"a","Qty":2,"Gift":"A"}`, `{"SKU":"c","Qty":1}`
	for name, test := range map[string]struct {
		stored string
		change func(*order)
		want   string
	}{
		"top":          {`{"Balance":1,"Frozen":true}`, func(o *order) { o.Balance++ }, `{"Balance":2,"Frozen":true}`},
		"to zero":      {`{"Balance":1,"Owner":` + a + `,"Frozen":true}`, func(o *order) { o.Balance-- }, `{"Frozen":true,"Owner":` + a + `}`},
		"other case":   {`{"balance":1,"Frozen":true}`, func(o *order) { o.Balance++ }, `{"Balance":2,"Frozen":true}`},
		"nested":       {`{"Owner":` + a + `}`, func(o *order) { o.Owner.Qty++ }, `{"Owner":` + a2 + `}`},
		"nested gone":  {`{"Balance":1,"Owner":` + a + `}`, func(o *order) { o.Owner = nil }, `{"Balance":1}`},
		"map":          {`{"ByName":{"a":` + a + `,"A":` + b + `}}`, func(o *order) { o.ByName = map[string]line{"a": {"a", 2}} }, `{"ByName":{"a":` + a2 + `}}`},
		"append":       {both, func(o *order) { o.Lines = append(o.Lines, line{"c", 1}) }, `{"Lines":[` + a + `,` + b + `,` + c + `]}`},
		"remove":       {both, func(o *order) { o.Lines = o.Lines[1:] }, `{"Lines":[` + b + `]}`},
		"window":       {both, func(o *order) { o.Lines = append(o.Lines[1:], line{"c", 1}) }, `{"Lines":[` + b + `,` + c + `]}`},
		"replace":      {both, func(o *order) { o.Lines[0] = line{"c", 7} }, `{"Lines":[{"SKU":"c","Qty":7},` + b + `]}`},
		"move":         {both, func(o *order) { slices.Reverse(o.Lines) }, `{"Lines":[` + b + `,` + a + `]}`},
		"edit":         {both, func(o *order) { o.Lines[0].Qty++ }, `{"Lines":[` + a2 + `,` + b + `]}`},
		"edit, remove": {both, func(o *order) { o.Lines = o.Lines[:1]; o.Lines[0].Qty++ }, `{"Lines":[` + a2 + `]}`},
		"zero value":   {`{"Lines":[{"SKU":"a","Qty":1,"Gift":""}]}`, func(o *order) { o.Lines[0].SKU = "c" }, `{"Lines":[` + c + `]}`},
	} {
		var o order
		if got := change(t, &o, test.stored, func() { test.change(&o) }); !sameJSON(got, test.want) {
			t.Errorf("%s: %s, wanted %s", name, got, test.want)
		}
	}
}

func TestUnknownFieldsOutlastManyWrites(t *testing.T) {
	var o order
	kept, err := statecodec.Load(&o, []byte(`{"Big":12345678901234567890,"Lines":[{"SKU":"a","Gift":true}]}`), nil)
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		o.Lines[0].Qty++
		o.Lines = append(o.Lines, line{SKU: "b"})
		if record, err := kept.Record(); err != nil || bytes.Count(record, []byte("Gift")) != 1 || !bytes.Contains(record, []byte("12345678901234567890")) {
			t.Fatalf("%s, %v", record, err)
		}
	}
}

// renamed reads its field under a former name too.
type renamed struct{ New int }

func (r *renamed) UnmarshalJSON(data []byte) error {
	var both struct{ Old, New int }
	err := json.Unmarshal(data, &both)
	r.New = both.Old + both.New
	return err
}

func TestAFormerNameDoesNotUndoAChange(t *testing.T) {
	var r renamed
	if got := change(t, &r, `{"Old":5}`, func() { r.New = 1 }); got != `{"New":1}` {
		t.Error(got)
	}
}

func TestProtobufIsNotRewrittenByARead(t *testing.T) {
	const unknownFirst = "\x10\x07\x08\x01"
	msg := &wrapperspb.Int64Value{}
	if got := change(t, msg, unknownFirst, func() { msg.Value = 0 }); got != "\x10\x07" {
		t.Errorf("%q", got)
	}
}

func TestAOneofComesBack(t *testing.T) {
	text := &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: "x"}}
	list := &common.AnyValue{Value: &common.AnyValue_ArrayValue{ArrayValue: &common.ArrayValue{
		Values: []*common.AnyValue{text, {Value: &common.AnyValue_IntValue{IntValue: math.MaxInt64}}, {}},
	}}}
	var msg, back *common.AnyValue
	record := change(t, &msg, "", func() { msg = list })
	if former, _ := json.Marshal(list); record != string(former) {
		t.Errorf("%s is not the record of release 0.3, %s", record, former)
	}
	if change(t, &back, record, nothing); !proto.Equal(back, list) {
		t.Errorf("%v", back)
	}

	type holder struct {
		N   int
		All map[int]*common.AnyValue
	}
	var h, h2 holder
	change(t, &h2, change(t, &h, "", func() { h = holder{1, map[int]*common.AnyValue{7: list}} }), nothing)
	if h2.N != 1 || !proto.Equal(h2.All[7], list) {
		t.Errorf("%v", h2)
	}
	const newCase = `{"N":1,"All":{"7":{"Value":{"Future":1}}}}`
	if got := change(t, &h, newCase, func() { h.N++ }); !sameJSON(got, strings.Replace(newCase, "1", "2", 1)) {
		t.Error(got)
	}
}

func TestAValueComesBackOrIsRefused(t *testing.T) {
	type (
		first   struct{ ID int }
		second  struct{ ID int }
		stamped struct {
			time.Time
			N int
		}
		state struct {
			first
			second
			Reader  io.Reader
			Any     any
			Text    string
			Float   float64
			At      time.Time
			Big     *big.Int
			Bigs    map[string]big.Int
			Message *wrapperspb.Int64Value
			Stamped stamped
		}
	)
	newer := &wrapperspb.Int64Value{}
	newer.ProtoReflect().SetUnknown([]byte("\x10\x07"))
	for want, set := range map[string]func(*state){
		"":             func(s *state) { s.Any, s.At, s.Big = map[string]any{"a": 1.5}, time.Now(), big.NewInt(7) },
		"Reader":       func(s *state) { s.Reader = &bytes.Buffer{} },
		"holds a int":  func(s *state) { s.Any = 1 },
		"no UTF-8":     func(s *state) { s.Text = "\xff" },
		"NaN":          func(s *state) { s.Float = math.NaN() },
		"first.ID":     func(s *state) { s.first.ID = 1 },
		"Stamped.N":    func(s *state) { s.Stamped.N = 1 },
		"big.Int":      func(s *state) { s.Bigs = map[string]big.Int{"a": *big.NewInt(1)} },
		"newer schema": func(s *state) { s.Message = newer },
	} {
		var s state
		kept, err := statecodec.Load(&s, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		set(&s)
		_, err = kept.Record()
		if errors.Is(err, statecodec.ErrLossy) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, wanted %q", err, want)
		}
	}
	if _, err := statecodec.Marshal(new("\xff")); !errors.Is(err, statecodec.ErrLossy) {
		t.Errorf("a plain string: %v", err)
	}
}

func TestTheConstructorsValuesAreKept(t *testing.T) {
	type state struct {
		Items map[string]int `json:",omitempty"`
		Limit int
		Rate  int      `json:",omitempty"`
		cache chan int `json:"-"`
	}
	cache := make(chan int)
	for record, want := range map[string]state{
		"":                   {map[string]int{"a": 1}, 10, 3, cache},
		`{"Limit":0}`:        {map[string]int{}, 0, 0, cache},
		`{"Items":null}`:     {map[string]int{}, 10, 0, cache},
		`{"Items":{"b": 2}}`: {map[string]int{"b": 2}, 10, 0, cache},
	} {
		s := state{map[string]int{"a": 1}, 10, 3, cache}
		if change(t, &s, record, nothing); !reflect.DeepEqual(s, want) {
			t.Errorf("%s: %+v, wanted %+v", record, s, want)
		}
	}

	items := map[string]int{}
	if got := change(t, &items, `{"a":1}`, func() { clear(items) }); got != "" {
		t.Errorf("an empty state has the record %q", got)
	}
	limit := 10
	if got := change(t, &limit, "", func() { limit = 0 }); got != "0" {
		t.Errorf("zero in place of a default has the record %q", got)
	}
	msg, back := wrapperspb.Int64(10), wrapperspb.Int64(10)
	if change(t, back, change(t, msg, "", func() { msg.Value = 0 }), nothing); back.GetValue() != 0 {
		t.Errorf("an empty message has come back as %v", back)
	}
	fields := &structpb.Struct{Fields: map[string]*structpb.Value{}}
	change(t, fields, "\x10\x07", func() { fields.Fields["a"] = structpb.NewBoolValue(true) })
}

func TestVersions(t *testing.T) {
	type cents struct{ Cents int }
	toCents := statecodec.Migrate(func(euros *int) (*cents, error) {
		if *euros < 0 {
			return nil, errors.New("a debt")
		}
		return &cents{*euros * 100}, nil
	})
	toMessage := statecodec.Migrate(func(c *cents) (*wrapperspb.Int64Value, error) { return wrapperspb.Int64(int64(c.Cents)), nil })

	var c cents
	second := change(t, &c, "5", func() { c.Cents++ }, toCents)
	if second != "\x00v2\n{\"Cents\":501}" {
		t.Errorf("%q", second)
	}
	for record, want := range map[string]int64{"": 0, "5": 500, second: 501, "\x00v3\n\x08\x07": 7} {
		msg := &wrapperspb.Int64Value{}
		if change(t, msg, record, nothing, toCents, toMessage); msg.GetValue() != want {
			t.Errorf("%q: %v, wanted %d", record, msg, want)
		}
	}
	if _, err := statecodec.Load(new(int), []byte(second), nil); !errors.Is(err, statecodec.ErrTooNew) {
		t.Errorf("too new: %v", err)
	}
	if json.Valid([]byte(second)) || proto.Unmarshal([]byte(second), &wrapperspb.Int64Value{}) == nil {
		t.Error("release 0.3 would read a record of version 2")
	}
	if _, err := statecodec.Load(&c, []byte("-1"), []statecodec.Migration{toCents}); err == nil || !strings.Contains(err.Error(), "version 1: a debt") {
		t.Errorf("a failed migration: %v", err)
	}
	if _, err := statecodec.Load(&c, nil, []statecodec.Migration{toMessage, toCents}); err == nil || !strings.Contains(err.Error(), "oldest first") {
		t.Errorf("the wrong order: %v", err)
	}
}

// FuzzRecord checks that whatever loads is left alone by a read, and comes back with its change after a write.
func FuzzRecord(f *testing.F) {
	type state struct {
		order
		Value *common.AnyValue
	}
	f.Add([]byte(`{"balance":1,"Lines":[{"SKU":"a","X":1}],"Value":{"Value":{"ArrayValue":{"values":[{"Value":{"New":1}}]}}}}`))
	f.Add([]byte("\x00v1\n{}"))
	f.Fuzz(func(t *testing.T, record []byte) {
		var s, back state
		if _, err := statecodec.Load(&state{}, record, nil); err != nil {
			return
		}
		change(t, &back, change(t, &s, string(record), func() { s.Lines = append(s.Lines, line{"new", 1}) }), nothing)
		if back.Balance != s.Balance || !slices.Equal(back.Lines, s.Lines) || !proto.Equal(back.Value, s.Value) {
			t.Errorf("%+v has come back as %+v", s, back)
		}
	})
}

func TestAnEmptiedStateKeepsUnknownFields(t *testing.T) {
	type wallet struct {
		Cents int
		Card  struct{ Limit int }
	}
	for _, c := range []struct {
		initial      int
		stored, want string
	}{
		{0, `{"Cents":5,"Points":900}`, `{"Card":{"Limit":0},"Cents":0,"Points":900}`},
		{1, `{"Cents":5,"Points":900}`, `{"Card":{"Limit":0},"Cents":0,"Points":900}`},
		{0, `{"Card":{"Limit":1,"PIN":7}}`, `{"Card":{"Limit":0,"PIN":7},"Cents":0}`},
		{0, `{"Cents":5,"Points":0}`, ""},
		{0, `{"Cents":5}`, ""},
	} {
		w := wallet{Cents: c.initial}
		if got := change(t, &w, c.stored, func() { w = wallet{} }); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestTheEssenceIgnoresEmptyFieldsAndTheirOrder(t *testing.T) {
	type (
		oldLine struct{ SKU string }
		newLine struct {
			Gift bool
			SKU  string
		}
		embedded struct{ Cents int }
		before   struct {
			Cents int
			Lines []oldLine
			By    map[string]*oldLine
			Gone  string
		}
		after struct {
			By    map[string]*newLine
			Items []newLine `json:"Lines"`
			embedded
			Note string
			At   time.Time
			ID   [16]byte
			Tags []string
			Ref  *int
		}
	)
	request := func(change func(*after)) string {
		a := after{embedded: embedded{5}, Items: []newLine{{SKU: "a"}}, By: map[string]*newLine{"k": {SKU: "b"}}, Tags: []string{}}
		change(&a)
		return string(statecodec.Essence(a))
	}
	first := string(statecodec.Essence(before{Cents: 5, Lines: []oldLine{{"a"}}, By: map[string]*oldLine{"k": {"b"}}}))
	if again := request(func(*after) {}); again != first {
		t.Errorf("%s and %s", first, again)
	}
	for i, change := range []func(*after){
		func(a *after) { a.Cents++ }, func(a *after) { a.Note = "x" }, func(a *after) { a.Items[0].Gift = true },
		func(a *after) { a.At = time.Unix(1, 0) }, func(a *after) { a.ID[3] = 1 }, func(a *after) { a.Ref = new(0) },
		func(a *after) { a.By["l"] = nil }, func(a *after) { a.Tags = []string{""} },
	} {
		if request(change) == first {
			t.Errorf("the change %d does not show", i)
		}
	}
}

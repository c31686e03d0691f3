package shape

import (
	"encoding/json"
	"errors"
	"net/netip"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

type (
	Cents        struct{ Cents int64 }
	amount       struct{ Amount int64 }
	both         struct{ Cents, Amount int64 }
	typed[T any] struct{ Cents T }
	tree         struct{ Children []*tree }
	tagged       struct {
		Amount int64 `json:"cents"`
	}
	quoted struct {
		Cents int64 `json:",string"`
	}
)

func TestWhichChangesOfATypeAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		releases []any  // all but the last have run
		consent  string // empty: the last passes
	}{
		"the first release":       {[]any{tree{}}, ""},
		"a field is added":        {[]any{Cents{}, both{}}, ""},
		"a field is dropped":      {[]any{both{}, Cents{}}, ""},
		"two steps are undone":    {[]any{Cents{}, both{}, amount{}, Cents{}}, ""},
		"another field is tried":  {[]any{Cents{}, both{}, Cents{}, struct{ Cents, Points int64 }{}}, ""},
		"a consent is undone":     {[]any{Cents{}, typed[string]{}, Cents{}}, ""},
		"a tag keeps the name":    {[]any{Cents{}, tagged{}}, ""},
		"embedded":                {[]any{Cents{}, struct{ *Cents }{}}, ""},
		"a pointer to an int":     {[]any{Cents{}, typed[*int]{}}, ""},
		"wider":                   {[]any{typed[int32]{}, Cents{}}, ""},
		"it decodes itself":       {[]any{typed[amount]{}, struct{ Cents, More json.RawMessage }{}}, ""},
		"protobuf goes by number": {[]any{&durationpb.Duration{}, &timestamppb.Timestamp{}}, ""},
		"unsigned fits signed":    {[]any{typed[uint32]{}, Cents{}}, ""},
		"an integer fits a float": {[]any{typed[int32]{}, typed[float64]{}}, ""},
		"an array grows":          {[]any{[2]int{}, [10]int{}}, ""},
		"an array is freed":       {[]any{[2]int{}, []int{}}, ""},
		"a text is freed":         {[]any{typed[netip.Addr]{}, typed[string]{}}, ""},
		"a float rounds":          {[]any{Cents{}, typed[float64]{}}, "state.Cents float64"},
		"a list is cut":           {[]any{[]int{}, [2]int{}}, "state array2"},
		"an array shrinks":        {[]any{[10]int{}, [2]int{}}, "state array2"},
		"a string is parsed":      {[]any{typed[string]{}, typed[netip.Addr]{}}, "state.Cents text"},
		"a key is parsed":         {[]any{map[string]int{}, map[netip.Addr]int{}}, "state[key] text"},
		"protobuf, to a float":    {[]any{&wrapperspb.Int32Value{}, &wrapperspb.DoubleValue{}}, "state.#1 float64"},
		"retyped":                 {[]any{Cents{}, typed[string]{}}, "state.Cents string"},
		"narrower":                {[]any{Cents{}, typed[int32]{}}, "state.Cents int32"},
		"unsigned":                {[]any{Cents{}, typed[uint]{}}, "state.Cents uint64"},
		"a time":                  {[]any{Cents{}, typed[time.Time]{}}, "state.Cents time"},
		"quoted":                  {[]any{Cents{}, quoted{}}, "state.Cents int64,string"},
		"a list becomes a map":    {[]any{typed[[]Cents]{}, typed[map[string]amount]{}}, "state.Cents map"},
		"the keys of a map":       {[]any{map[string]int{}, map[int]int{}}, "state[key] int64"},
		"a name is used again":    {[]any{both{}, amount{}, typed[bool]{}}, "state.Cents bool"},
		"renamed":                 {[]any{Cents{}, amount{}}, "state.Cents dropped"},
		"renamed in a list":       {[]any{[]Cents{}, []amount{}}, "state[].Cents dropped"},
		"moved into a struct":     {[]any{amount{}, typed[amount]{}}, "state.Amount dropped"},
		"protobuf, retyped":       {[]any{&wrapperspb.Int64Value{}, &wrapperspb.StringValue{}}, "state.#1 string"},
		"JSON becomes protobuf":   {[]any{Cents{}, &wrapperspb.Int64Value{}}, "state message"},
	} {
		var record []byte
		var last Contract
		for _, release := range c.releases {
			record, _ = last.Enter(record)
			last = Contract{Types: map[string]Shape{"state": Of(reflect.TypeOf(release))}}
		}
		err := last.Check(record)
		if errors.Is(err, ErrChanged) != (c.consent != "") || (err != nil && !strings.HasSuffix(err.Error(), "Accept: "+strconv.Quote(c.consent))) {
			t.Errorf("%s: %v, want the consent %q", name, err, c.consent)
		}
		last.Accept = []string{c.consent}
		if err := last.Check(record); err != nil {
			t.Errorf("%s, with consent: %v", name, err)
		}
	}
}

func TestWhatChangesItsMeaningWhenItIsLoaded(t *testing.T) {
	type state struct {
		Current *Cents
		List    []*Cents
		Values  []Cents
		ByName  map[string]*Cents `json:",omitempty"`
		Cache   *Cents            `json:"-"`
		At      []time.Time
	}
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	one, values, now := &Cents{}, make([]Cents, 3), time.Unix(1e9, 0)
	for want, s := range map[string]state{
		"":                                       {Current: one, Cache: one, List: []*Cents{{}, {}}, At: []time.Time{now, now.UTC(), now.In(time.FixedZone("", 3600))}},
		"state.Current and state.List[] share":   {Current: one, List: []*Cents{one}},
		"state.List[] and state.List[] share":    {List: []*Cents{one, one, one}},
		"state.Current and state.Values share":   {Current: &values[2], Values: values},
		"state.ByName[] and state.Current share": {Current: one, ByName: map[string]*Cents{"a": one}},
		"state.ByName is an empty map":           {ByName: map[string]*Cents{}},
		"state.At[] loses the rules":             {At: []time.Time{now.In(berlin)}},
	} {
		got := Drifts("state", &s)
		if len(got) != min(1, len(want)) || (want != "" && !strings.HasPrefix(got[0].Text, want)) {
			t.Errorf("%v, want %q", got, want)
		}
	}
}

func TestOnlyUnsetFieldsAreLeftOut(t *testing.T) {
	for want, value := range map[string]any{
		`{"Cents":9007199254740993}`:     both{Cents: 1<<53 + 1},
		`{}`:                             typed[time.Time]{},
		`{"Cents":0}`:                    typed[*int]{new(0)},
		`[{"Cents":0}]`:                  []struct{ *Cents }{{&Cents{}}},
		`{"Cents":"7"}`:                  quoted{7},
		`{"Cents":7}`:                    typed[json.Number]{"7"},
		`[{"Cents":"a"},{"Cents":"\""}]`: []typed[string]{{"a"}, {`"`}},
		`{"Cents":[]}`:                   typed[[]int]{[]int{}},
		`[{"Amount":1},{},null]`:         []*both{{Amount: 1}, {}, nil},
		`{"7":{"Cents":1}}`:              map[int]both{7: {Cents: 1}},
		`{"Cents":{"a":0}}`:              typed[map[string]int]{map[string]int{"a": 0}},
	} {
		data, _ := json.Marshal(value)
		got, back := WithoutUnset(data, value), reflect.New(reflect.TypeOf(value))
		if err := json.Unmarshal(got, back.Interface()); err != nil || string(got) != want || !reflect.DeepEqual(back.Elem().Interface(), value) {
			t.Errorf("%s has become %s, want %s: %v", data, got, want, err)
		}
		if got, err := MarshalSet(back.Interface()); string(got) != want {
			t.Errorf("MarshalSet: %s, want %s: %v", got, want, err)
		}
	}
}

func TestARecordWithCoarseKindsPassesItsOwnProgram(t *testing.T) {
	c := Contract{Types: map[string]Shape{"state": Of(reflect.TypeFor[[2]netip.Addr]())}}
	if err := c.Check([]byte(`{"state": {"latest": {"": "list", "[]": "string"}}}`)); err != nil {
		t.Error(err)
	}
}

func TestARenamedMessageIsRefused(t *testing.T) {
	for releases, isRefused := range map[string]bool{
		"Reminder": true, "Remind;Reminder": true, "Remind;Remind Pay": false, "Remind Pay;Pay": false,
		"Remind Pay;Pay;Pay Reminder": false, "Remind;Reminder;Remind": false,
	} {
		record, last := []byte(`{"Remind": {"latest": {"": "struct"}}}`), Contract{}
		for release := range strings.SplitSeq(releases, ";") {
			record, _ = last.Enter(record)
			last = Contract{Types: map[string]Shape{}, Messages: strings.Fields(release)}
			for _, name := range last.Messages {
				last.Types[name] = Shape{"": "struct"}
			}
		}
		err := last.Check(record)
		last.Accept = []string{"Remind dropped"}
		if errors.Is(err, ErrChanged) != isRefused || last.Check(record) != nil {
			t.Errorf("%s: %v, and with consent %v", releases, err, last.Check(record))
		}
	}
}

package shape

import (
	"errors"
	"maps"
	"reflect"
	"strings"
	"testing"
)

// contractOf takes the name of a state's type, followed by its fields.
func contractOf(release string) (name string, c Contract) {
	words := strings.Fields(release)
	s := Of(reflect.TypeFor[struct{}]())
	for _, field := range words[1:] {
		s["."+field] = "int64"
	}
	name = "state " + words[0]
	return name, Contract{Types: map[string]Shape{name: s}}
}

func recordAfter(releases string) (record []byte) {
	for release := range strings.SplitSeq(releases, ",") {
		_, c := contractOf(release)
		record, _ = c.Enter(record)
	}
	return record
}

func TestWhichTypeHasWrittenAValue(t *testing.T) {
	for name, c := range map[string]struct {
		releases, reader, value string
		want                    error
	}{
		"the writer omits a field":       {"old A B", "new C", `{"A":1}`, ErrChanged},
		"the reader once had the field":  {"old A, new B, new A B", "new B", `{"A":1}`, nil},
		"the type with most parts":       {"narrow A, wide A B C D", "new C", `{"A":1,"B":1,"C":1}`, nil},
		"the earlier of two equal types": {"old A, new B, later A", "new B", `{"A":1}`, ErrChanged},
		"a rollback only drops a field":  {"door D, old A, old B, new B C", "old B", `{"B":1,"C":1}`, nil},
	} {
		as, reader := contractOf(c.reader)
		if err := reader.CheckRenamed(recordAfter(c.releases), as, []byte(c.value)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestOnlyALaterTypeThatHasChangedKeepsItsFirstShape(t *testing.T) {
	name, first := contractOf("new A")
	for releases, want := range map[string]Shape{
		"new A, new B":               nil,
		"old A, new A, new A":        nil,
		"old A, new A, new B, new C": first.Types[name],
	} {
		histories, err := parse(recordAfter(releases))
		if got := histories[name].First; err != nil || !maps.Equal(got, want) {
			t.Errorf("after %s: %v, want %v: %v", releases, got, want, err)
		}
	}
}

func TestOnlyAnObjectCanLackAField(t *testing.T) {
	s := Of(reflect.TypeFor[struct{ Items []*Cents }]())
	for want, items := range [][]any{{}, {map[string]any{}, nil}} {
		if got := fitOf(s, map[string]any{"Items": items}).absent; got != want {
			t.Errorf("%v lacks %d fields, want %d", items, got, want)
		}
	}
}

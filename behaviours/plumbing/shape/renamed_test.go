package shape

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
)

func TestATypeIsComparedWithTheOneThatHasWrittenItsValue(t *testing.T) {
	type (
		amount struct{ Amount int64 }
		door   struct{ Open, Locked bool }
		use    struct {
			name string
			of   any
		}
	)
	old, renamed := use{"state old", Cents{}}, use{"state new", amount{}}
	grown := use{"state new", struct{ Amount, Limit int64 }{}}
	for name, c := range map[string]struct {
		uses    []use // the last one loads the value
		value   any
		consent string
	}{
		"type and field":       {[]use{old, renamed}, Cents{5}, "state new.Cents dropped"},
		"once it is recorded":  {[]use{old, renamed, renamed}, Cents{5}, "state new.Cents dropped"},
		"beside another type":  {[]use{{"state door", door{}}, old, renamed}, Cents{5}, "state new.Cents dropped"},
		"from App to Of":       {[]use{old, {"state", amount{}}}, Cents{5}, "state.Cents dropped"},
		"from Of to App":       {[]use{{"state", Cents{}}, renamed}, Cents{5}, "state new.Cents dropped"},
		"in a list":            {[]use{{"state old", []Cents{}}, {"state new", []amount{}}}, []Cents{{5}}, "state new[].Cents dropped"},
		"in a map":             {[]use{{"state old", map[int]Cents{}}, {"state new", map[int]amount{}}}, map[int]Cents{1: {5}}, "state new[].Cents dropped"},
		"both have written it": {[]use{old, renamed, old, renamed}, both{5, 1}, "state new.Cents dropped"},
		"beside a wider type":  {[]use{{"state both", both{}}, old, renamed}, Cents{5}, "state new.Cents dropped"},

		"dropped, then added":  {[]use{{"state old", both{}}, renamed, grown}, both{1, 2}, ""},
		"and that is recorded": {[]use{{"state old", both{}}, renamed, grown, grown}, both{1, 2}, ""},
		"a field is added":     {[]use{old, {"state new", both{}}}, Cents{5}, ""},
		"a field is dropped":   {[]use{{"state old", both{}}, renamed}, both{1, 2}, ""},
		"a rollback":           {[]use{old, renamed, old}, amount{5}, ""},
		"a migration":          {[]use{old, {"state@2 new", amount{}}}, Cents{5}, ""},
		"a second type":        {[]use{{"state old", both{}}, {"state door", door{}}}, map[string]int{"Open": 1, "Locked": 1, "Cents": 5}, ""},
		"its own former field": {[]use{old, {"state new", both{}}, renamed, renamed}, Cents{5}, ""},
	} {
		var record []byte
		var last Contract
		for _, u := range c.uses {
			record, _ = last.Enter(record)
			last = Contract{Types: map[string]Shape{u.name: Of(reflect.TypeOf(u.of))}}
		}
		value, _ := json.Marshal(c.value)
		as := c.uses[len(c.uses)-1].name
		err := last.CheckRenamed(record, as, value)
		if name == "a rollback" {
			if !errors.Is(err, ErrRolledBack) || errors.Is(err, ErrChanged) || !strings.Contains(err.Error(), "Amount") {
				t.Errorf("%s: %v", name, err)
			}
			continue
		}
		if errors.Is(err, ErrChanged) != (c.consent != "") || (err != nil && !strings.Contains(err.Error(), c.consent)) {
			t.Errorf("%s: %v, want the consent %q", name, err, c.consent)
		}
		last.Accept = []string{c.consent}
		if err := last.CheckRenamed(record, as, value); err != nil {
			t.Errorf("%s, with consent: %v", name, err)
		}
	}
}

func TestAPathWithoutFormerKindsIsIgnored(t *testing.T) {
	if err := (Contract{}).CheckRenamed([]byte(`{"state":{"former":{".Cents":[]}}}`), "state", []byte(`{"Cents":5}`)); err != nil {
		t.Error(err)
	}
}

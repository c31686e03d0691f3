package shape

import (
	"bytes"
	"errors"
	"reflect"
	"testing"
)

func TestARecordLearnsFromItsCopy(t *testing.T) {
	type (
		text    struct{ Cents string }
		limited struct{ Cents, Limit int64 }
	)
	contract := func(state any) Contract { return Contract{Types: map[string]Shape{"state": Of(reflect.TypeOf(state))}} }
	after := func(releases ...any) (record []byte) {
		for _, state := range releases {
			record, _ = contract(state).Enter(record)
		}
		return record
	}
	for name, c := range map[string]struct {
		record, copied []byte
		next           any
		grows, passes  bool
	}{
		"neither":                     {nil, nil, Cents{}, false, true},
		"no copy":                     {after(Cents{}), nil, text{}, false, false},
		"no record":                   {nil, after(Cents{}), text{}, true, false},
		"an older record":             {after(Cents{}), after(Cents{}, both{}), limited{}, true, false},
		"an older copy":               {after(Cents{}, both{}), after(Cents{}), limited{}, false, false},
		"a copy from before a drop":   {after(both{}, Cents{}), after(both{}), limited{}, false, true},
		"a consent since the backup":  {after(Cents{}), after(Cents{}, text{}, Cents{}), text{}, true, true},
		"a drop since the backup":     {after(both{}), after(both{}, Cents{}), limited{}, true, true},
		"a second rollout since then": {after(both{}, Cents{}), after(both{}, Cents{}, both{}), limited{}, true, false},
		"each knows more":             {after(text{}), after(both{}), text{}, true, true},
	} {
		merged, err := Merge(c.record, c.copied)
		again, _ := Merge(merged, c.copied)
		if err != nil || bytes.Equal(merged, c.record) == c.grows || !bytes.Equal(again, merged) {
			t.Errorf("%s: %s, then %s: %v", name, merged, again, err)
		}
		if err := contract(c.next).Check(merged); errors.Is(err, ErrChanged) == c.passes {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, c := range [][2][]byte{{[]byte("{"), nil}, {nil, []byte("[]")}} {
		if _, err := Merge(c[0], c[1]); err == nil {
			t.Errorf("%q is read", c)
		}
	}
}

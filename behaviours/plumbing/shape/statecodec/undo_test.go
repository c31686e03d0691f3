package statecodec

import (
	"math"
	"reflect"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"
)

type cached struct {
	List  []float64
	Cache int `json:"-"`
}

// undoes compares a variable with a twin that was never changed.
func undoes[S any](t *testing.T, record string, change func(*S)) {
	t.Helper()
	var state, twin S
	kept, err := Load(&state, []byte(record), nil)
	if err != nil || Unmarshal([]byte(record), &twin) != nil {
		t.Fatal(record, err)
	}
	change(&state)
	if err := kept.Undo(); err != nil || !reflect.DeepEqual(state, twin) {
		t.Errorf("%s: %#v, %v; want %#v", record, state, err, twin)
	}
}

func TestUndoLeavesNoTrace(t *testing.T) {
	undoes(t, `{"List":[1]}`, func(s *cached) { s.List[0]++ })
	undoes(t, `{"List":[1]}`, func(s *cached) { s.List[0] = math.NaN() })
	undoes(t, `{"List":[1]}`, func(s *cached) { s.Cache++ })
	undoes(t, `{"List":[1]}`, func(s *struct{ cached }) { s.Cache++ })
	undoes(t, `[{"List":[1]}]`, func(s *[]cached) { (*s)[0].Cache++ })
	undoes(t, `{"P":{"List":[1]}}`, func(s *struct{ P *cached }) { s.P.Cache++ })
	undoes(t, `{"A":1}`, func(s *struct{ A any }) { s.A = int8(1) })
}

func TestUndoDecodesOnlyAfterAChange(t *testing.T) {
	plain, message := &cached{List: []float64{1}}, wrapperspb.Bytes([]byte{1})
	for state, memory := range map[any]func() any{plain: func() any { return &plain.List[0] }, message: func() any { return &message.Value[0] }} {
		kept, err := Load(state, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		if before := memory(); kept.Undo() != nil || memory() != before {
			t.Errorf("an unchanged %T was decoded", state)
		}
	}
}

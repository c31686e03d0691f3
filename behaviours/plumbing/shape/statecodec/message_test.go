package statecodec

import (
	"fmt"
	"math"
	"reflect"
	"testing"
	"time"
)

func encodesAsMarshal[T any](t *testing.T, values ...T) {
	t.Helper()
	encode, decode := CodecOf(reflect.TypeFor[T]())
	for _, value := range values {
		want, wantErr := Marshal(&value)
		got, err := encode([]byte(">"), value)
		if string(got) != ">"+string(want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Errorf("%#v: %s, %v; want %s, %v", value, got, err, want, wantErr)
		}
		if back, err := decode(want); wantErr == nil && (err != nil || !reflect.DeepEqual(back, value)) {
			t.Errorf("%#v comes back as %#v, %v", value, back, err)
		}
	}
	if back, err := decode([]byte("1x")); err == nil {
		t.Errorf("garbage is the %T %[1]v", back)
	}
}

func TestTheCodecOfAMessageIsMarshal(t *testing.T) {
	encodesAsMarshal(t, 0, -7, math.MaxInt)
	encodesAsMarshal[int64](t, math.MinInt64)
	encodesAsMarshal(t, "<a>", "\xff")
	encodesAsMarshal(t, 1.5, math.NaN())
	encodesAsMarshal(t, nil, &cached{List: []float64{1}})
	encodesAsMarshal(t, struct{ At time.Time }{time.Unix(1, 0).UTC()})
	encodesAsMarshal(t, []any{"a"}, []any{int8(1)})
}

package typed

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/gdict"
)

// wantRefused writes a value in each way that has a default codec. Without a reason, it must be stored.
func wantRefused[T any](t *testing.T, value T, why string) {
	t.Helper()
	var none T
	set := Function[T, T]{Name: "set", Update: func(_, arg T) (T, error) { return arg, nil }}
	d, ctx := start(t, gdict.Functions(set.Function())), t.Context()
	values := Of[string, T](d, "values")
	for way, write := range map[string]func() error{
		"Store":      func() error { _, err := values.Store(ctx, "k", value); return err },
		"AppendList": func() error { _, err := OfLists[string, T](d, "lists").AppendList(ctx, "k", value); return err },
		"Update":     func() error { _, err := values.UpdateOr(ctx, "k", set.With(value), none); return err },
	} {
		err := write()
		_, refused := errors.AsType[*CodecError](err)
		if why == "" && err != nil || why != "" && (!refused || !strings.Contains(err.Error(), why)) {
			t.Errorf("%s of %v: got %v, want %q", way, value, err, why)
		}
	}
	if stored, _ := d.ToList(""); (len(stored) == 0) != (why != "") {
		t.Errorf("%v: %d entries are stored", value, len(stored))
	}
	if _, err := Of(d, "caches", Codecs[string, T]{Value: JSON[T]()}).Store(ctx, "k", value); err != nil {
		t.Errorf("%v with the codec JSON: %v", value, err)
	}
}

func TestAValueThatJSONChangesIsRefused(t *testing.T) {
	wantRefused(t, struct{ cents int }{120}, "cents")
	wantRefused(t, map[string]any{"id": int64(1<<53 + 1)}, "float64")
	wantRefused(t, []string{"\xff"}, "UTF-8")
	wantRefused(t, map[string]any{"name": `\ufffd`, "share": 0.5}, "")
	wantRefused(t, struct{ At time.Time }{time.Now()}, "")
	wantRefused(t, struct {
		Cents int
		Cache string `json:"-"`
	}{120, "1.20"}, "")
}

package gdict_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
	"github.com/gendac/gendac/gdict/typed"
)

func TestDeprecatedNamesShareTheirDataWithTyped(t *testing.T) {
	from, to := gdicttest.Start(t), gdicttest.Start(t)
	lists := gdict.OfLists[int, string](from, "lists")
	if _, err := lists.AppendList(t.Context(), -1, "a", "b"); err != nil {
		t.Fatal(err)
	}
	watch := lists.Typed.Watch()
	defer watch.Close()
	if change, err := watch.Decode(<-watch.Watch.Events()); err != nil || change.Item.Key != -1 || change.Event.Rev == 0 {
		t.Errorf("%+v, %v", change, err)
	}
	var file bytes.Buffer
	if _, err := from.Dict().View().Export(&file, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := gdict.CheckBackup(bytes.NewReader(file.Bytes()[:file.Len()-1])); !errors.Is(err, gdict.ErrBackup) {
		t.Errorf("a torn backup: %v", err)
	}
	if _, err := gdict.Import(t.Context(), to.Dict(), bytes.NewReader(file.Bytes()), gdict.ImportOptions{}); err != nil {
		t.Fatal(err)
	}
	if e, err := typed.OfLists[int, string](to.Dict(), "lists").Fetch(-1); err != nil || !slices.Equal(e.Value, []string{"a", "b"}) {
		t.Errorf("%+v, %v", e, err)
	}
}

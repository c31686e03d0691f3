package entitytest_test

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/entitytest"
)

func accountsWith[Cents any]() *entity.Kind {
	return entity.Of("accounts", entity.OnMessage(func(*entity.Entity, *struct{ Cents Cents }, string) error { return nil }))
}

func ExampleCheckTypes() {
	dir, _ := os.MkdirTemp("", "types")
	defer func() { _ = os.RemoveAll(dir) }()
	file := filepath.Join(dir, "types.json")

	fmt.Println(entitytest.RecordTypes(file, accountsWith[int64]())) // at a release
	fmt.Println(entitytest.CheckTypes(file, accountsWith[string]())) // in a test of the next one
	// Output:
	// <nil>
	// accounts: a stored type has changed: state.Cents was int64 and is string; undo that, migrate the data, or add to Accept: "state.Cents string"
}

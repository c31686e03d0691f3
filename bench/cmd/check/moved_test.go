package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestATypeMayMoveBehindAnAliasAndIsStillCompared(t *testing.T) {
	const (
		declared = "type Record struct{ State []byte }; type Store interface{ Load() Record }"
		aliases  = `import "m/actors/entity/storage"; type Record = storage.Record; type Store = storage.Store`
	)
	load := func(entity, storage string) *offer {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{
			"go.mod":                     {Data: []byte("module m\ngo 1.26")},
			helpFile:                     {},
			"actors/entity/a.go":         {Data: []byte("package entity; " + entity)},
			"actors/entity/storage/a.go": {Data: []byte("package storage; " + storage)},
			"user/a.go":                  {Data: []byte(`package user; import "m/actors/entity"; func Use(entity.Store) {}`)},
		})
		if err != nil {
			t.Fatal(err)
		}
		o, err := loadOffer(dir)
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	moved := load(aliases, declared)
	changed := load(aliases, "type Record struct{ State string }; type Store interface{ Load() Record; More() }")
	for release, was := range map[string]*offer{"before the move": load(declared, ""), "after the move": load(aliases, declared)} {
		if found := breaks(was, moved); len(found) > 0 {
			t.Errorf("a release %s: %q", release, found)
		}
		if found := strings.Join(breaks(was, changed), "\n"); !strings.Contains(found, "Record.State") || !strings.Contains(found, "Store.More") {
			t.Errorf("a release %s: the changes are reported as %q", release, found)
		}
	}
}

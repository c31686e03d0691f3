package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

func offerWith(t *testing.T, sources map[string]string) *offer {
	t.Helper()
	o, files := &offer{}, token.NewFileSet()
	o.api.Path = "m"
	for path, source := range sources {
		file, err := parser.ParseFile(files, path, "package p\n"+source, 0)
		if err != nil {
			t.Fatal(err)
		}
		pkg, err := new(types.Config).Check("m/"+path, files, []*ast.File{file}, nil)
		if err != nil {
			t.Fatal(err)
		}
		o.api.Packages = append(o.api.Packages, pkg)
	}
	return o
}

func TestThePlumbingGrowsOnlyForANeed(t *testing.T) {
	was := offerWith(t, map[string]string{"cluster/store": "type Cache struct{ Size int }", "gdict": ""})
	now := offerWith(t, map[string]string{
		"cluster/store": "type Cache struct{ Size, Age, own int }; func (Cache) Drop() {}; func (Cache) fill() {}; var Default Cache; func helper() {}",
		"gdict":         "func Fetch() {}", "gdict/sets": "func Union() {}",
	})
	const all = "# a comment\ncluster/store.Cache.Age a need\ncluster/store.Cache.Drop a need\ncluster/store.Default a need\ngdict/sets a need\n"
	for list, want := range map[string][]string{
		"":  {"cluster/store.Cache.Age is new", "cluster/store.Cache.Drop is new", "cluster/store.Default is new", "gdict/sets is new"},
		all: nil,
		strings.Replace(all, "sets a need", "sets", 1): {"gdict/sets is listed without a need"},
		all + "cluster/store.Cache a need":             {"cluster/store.Cache is listed, and is not new"},
	} {
		got := strings.Split(fmt.Sprint(checkGrowth(was, now, list)), "\n\t")[1:]
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%q, wanted %q", got, want)
		}
	}
}

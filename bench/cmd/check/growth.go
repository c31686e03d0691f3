package main

import (
	_ "embed"
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// plumbing are the packages that releases have made public, and that users do not need. Whatever they export must be kept for ever.
var plumbing = []string{"actors/appctrl", "cluster/agent", "cluster/leader", "cluster/planner", "cluster/remoting", "cluster/store"}

const neededFile = "bench/cmd/check/needed.txt"

//go:embed needed.txt
var needed string

// checkGrowth refuses a public package, or an exported name of the plumbing, that the latest release lacks and the list does not name. Each
// line of the list has a name and the need for it.
func checkGrowth(was, now *offer, list string) error {
	added := frozenNames(now)
	for name := range frozenNames(was) {
		delete(added, name)
	}
	var problems []string
	for line := range strings.Lines(list) {
		name, need, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch {
		case name == "" || strings.HasPrefix(name, "#"):
		case !added[name]:
			problems = append(problems, name+" is listed, and is not new")
		case need == "":
			problems = append(problems, name+" is listed without a need")
		}
		delete(added, name)
	}
	for _, name := range slices.Sorted(maps.Keys(added)) {
		problems = append(problems, name+" is new")
	}
	if len(problems) > 0 {
		return fmt.Errorf("put what users do not need into an internal package, or give their need in %s:\n\t%s", neededFile, strings.Join(problems, "\n\t"))
	}
	return nil
}

// frozenNames returns the public packages of a version, and the exported names of its plumbing with their fields and methods.
func frozenNames(o *offer) map[string]bool {
	names := map[string]bool{}
	for _, pkg := range o.api.Packages {
		path := strings.TrimPrefix(pkg.Path(), o.api.Path+"/")
		names[path] = true
		if !slices.Contains(plumbing, path) {
			continue
		}
		for _, name := range pkg.Scope().Names() {
			object := pkg.Scope().Lookup(name)
			if !object.Exported() {
				continue
			}
			names[path+"."+name] = true
			for _, member := range exportedMembers(object) {
				names[path+"."+name+"."+member] = true
			}
		}
	}
	return names
}

// exportedMembers returns the fields and methods that a type declares itself.
func exportedMembers(object types.Object) (names []string) {
	named, isNamed := object.Type().(*types.Named)
	if _, isType := object.(*types.TypeName); !isType || !isNamed {
		return nil
	}
	for method := range named.Methods() {
		if method.Exported() {
			names = append(names, method.Name())
		}
	}
	if fields, isStruct := named.Underlying().(*types.Struct); isStruct {
		for field := range fields.Fields() {
			if field.Exported() {
				names = append(names, field.Name())
			}
		}
	}
	return names
}

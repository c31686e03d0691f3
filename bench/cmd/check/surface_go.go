package main

import (
	"fmt"
	"go/types"
	"regexp"
	"strings"

	"golang.org/x/tools/go/packages"
)

func dirOf(pkg *packages.Package) string { return strings.TrimPrefix(pkg.PkgPath, pkg.Module.Path+"/") }

// isProduct is false for the directories of examples and benchmarks.
func isProduct(dir string) bool {
	return !strings.HasPrefix(dir, "bench/") && !strings.HasPrefix(dir, "examples/")
}

// isPublic reports whether users may import a package.
func isPublic(pkg *packages.Package) bool {
	path := "/" + dirOf(pkg) + "/"
	isHidden := strings.Contains(path, "/internal/") || strings.Contains(path, "/plumbing/")
	return isProduct(dirOf(pkg)) && pkg.Name != "main" && !isHidden
}

// addGoNames records the exported names of a package, and the methods and fields of its types.
func (s surface) addGoNames(pkg *packages.Package) {
	scope := pkg.Types.Scope()
	for _, name := range scope.Names() {
		object := scope.Lookup(name)
		if !object.Exported() {
			continue
		}
		qualified := pkg.Name + "." + name
		s[item{kindGo, qualified}] = detail{shape: shapeOf(object), object: object, dir: dirOf(pkg)}
		if _, isType := object.(*types.TypeName); !isType {
			continue
		}
		for _, member := range membersOf(object.Type()) {
			if member.Exported() {
				s[item{kindGo, qualified + "." + member.Name()}] = detail{shape: shapeOf(member), object: member, dir: dirOf(pkg), owner: qualified}
			}
		}
	}
}

// membersOf returns the methods and the fields of a type.
func membersOf(t types.Type) (members []types.Object) {
	if fields, isStruct := t.Underlying().(*types.Struct); isStruct {
		for field := range fields.Fields() {
			members = append(members, field)
		}
	}
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for method := range types.NewMethodSet(t).Methods() {
		members = append(members, method.Obj())
	}
	return members
}

// parameterName matches the name of a parameter or a result in the text of a type.
var parameterName = regexp.MustCompile(`(\(|, )[a-z_]\w* `)

// shapeOf returns what a program can rely on of a name. It leaves out the packages of types, so a type may move behind an alias.
func shapeOf(object types.Object) string {
	text := func(t types.Type) string {
		return parameterName.ReplaceAllString(types.TypeString(t, func(*types.Package) string { return "" }), "$1")
	}
	switch object := object.(type) {
	case *types.Const:
		return fmt.Sprintf("const %s = %s", text(object.Type()), object.Val().ExactString())
	case *types.TypeName:
		if _, isStruct := object.Type().Underlying().(*types.Struct); isStruct {
			return "struct" // it may gain fields, whereas an interface may not gain a method
		}
		return text(object.Type().Underlying())
	}
	return text(object.Type())
}

// typesIn returns the named types that a user of a name comes to hold: those of its signature, or of its value.
func typesIn(t types.Type) (found []types.Object) {
	switch t := t.(type) {
	case *types.Alias:
		return []types.Object{t.Obj()}
	case *types.Named:
		for argument := range t.TypeArgs().Types() {
			found = append(found, typesIn(argument)...)
		}
		return append(found, t.Obj())
	case *types.Signature:
		return append(typesIn(t.Params()), typesIn(t.Results())...)
	case *types.Tuple:
		for v := range t.Variables() {
			found = append(found, typesIn(v.Type())...)
		}
	case *types.Map:
		return append(typesIn(t.Key()), typesIn(t.Elem())...)
	case interface{ Elem() types.Type }:
		return typesIn(t.Elem())
	}
	return found
}

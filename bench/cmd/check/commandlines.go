package main

import (
	"go/ast"
	"go/types"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/types/typeutil"
)

// A declaration is the source of a function or of a package's variable.
type declaration struct {
	pkg  *packages.Package
	node ast.Node
}

// declarations are those of a whole module.
type declarations map[types.Object]declaration

func declarationsOf(all []*packages.Package) declarations {
	found := declarations{}
	for _, pkg := range all {
		for _, file := range pkg.Syntax {
			ast.Inspect(file, func(node ast.Node) bool {
				switch node := node.(type) {
				case *ast.FuncDecl:
					found[pkg.TypesInfo.Defs[node.Name]] = declaration{pkg, node}
					return false
				case *ast.ValueSpec:
					for _, name := range node.Names {
						found[pkg.TypesInfo.Defs[name]] = declaration{pkg, node}
					}
				}
				return true
			})
		}
	}
	return found
}

// reachedFrom returns the files of a package, and the declarations that they lead to by name.
func (all declarations) reachedFrom(pkg *packages.Package) []declaration {
	var reached []declaration
	for _, file := range pkg.Syntax {
		reached = append(reached, declaration{pkg, file})
	}
	seen := map[declaration]bool{}
	for i := 0; i < len(reached); i++ {
		for node := range ast.Preorder(reached[i].node) {
			name, _ := node.(*ast.Ident)
			if next, isOurs := all[reached[i].pkg.TypesInfo.Uses[name]]; isOurs && !seen[next] {
				seen[next] = true
				reached = append(reached, next)
			}
		}
	}
	return reached
}

// isProduct is false for the directories of examples and benchmarks.
func isProduct(dir string) bool {
	return !strings.HasPrefix(dir, "bench/") && !strings.HasPrefix(dir, "examples/")
}

func dirOf(pkg *packages.Package) string { return strings.TrimPrefix(pkg.PkgPath, pkg.Module.Path+"/") }

// addCommandLines records the flags and arguments of program.Main, the examples and the benchmarks. A flag that another package defines
// counts only for the programs whose code leads to its definition.
func (s surface) addCommandLines(all []*packages.Package) {
	declared := declarationsOf(all)
	for _, pkg := range all {
		dir := dirOf(pkg)
		isProgram := pkg.Name == "main" && !isProduct(dir)
		if !isProgram && dir != "cluster/program" {
			continue
		}
		for _, d := range declared.reachedFrom(pkg) {
			for _, word := range declared.commandLineOf(d) {
				s.add(kindCommandLine, dir, word)
			}
		}
	}
}

// commandLineOf returns the flags that a declaration defines, and the arguments that it reads by their position.
func (all declarations) commandLineOf(d declaration) (words []string) {
	info := d.pkg.TypesInfo
	loopValues := map[types.Object][]string{} // the constants that each loop variable takes
	objectOf := func(e ast.Expr) types.Object {
		name, _ := e.(*ast.Ident)
		return info.ObjectOf(name)
	}
	add := func(prefix string, e ast.Expr) {
		for _, value := range slices.Concat(constants(d.pkg, e), loopValues[objectOf(e)]) {
			words = append(words, prefix+value)
		}
	}
	for node := range ast.Preorder(d.node) {
		switch node := node.(type) {
		case *ast.RangeStmt:
			list := all[objectOf(node.X)]
			if values, is := list.node.(*ast.ValueSpec); is && objectOf(node.Value) != nil {
				loopValues[objectOf(node.Value)] = constants(list.pkg, values.Values...)
			}
		case *ast.IndexExpr:
			isArgument := types.ExprString(node.X) == "os.Args" && types.ExprString(node.Index) != "0"
			if isArgument && !isProduct(dirOf(d.pkg)) {
				add("argument ", node.Index)
			}
		case *ast.CallExpr:
			for i, prefix := range namingParameters(typeutil.StaticCallee(info, node)) {
				add(prefix, node.Args[i])
			}
		}
	}
	return words
}

// namingParameters returns the parameters of a function that name a flag or an argument, by position, with the text that precedes the name.
func namingParameters(f *types.Func) map[int]string {
	if f == nil || f.Pkg() == nil {
		return nil
	}
	dashes := map[string]string{"flag": "-", "github.com/spf13/pflag": "--"}[f.Pkg().Path()]
	if dashes == "" {
		return nil
	}
	if f.Name() == "Arg" {
		return map[int]string{0: "argument after the flags "}
	}
	found := map[int]string{}
	for i := range f.Signature().Params().Len() {
		switch f.Signature().Params().At(i).Name() {
		case "name":
			found[i] = dashes
		case "shorthand":
			found[i] = "-"
		case "usage": // only a definition has one
			return found
		}
	}
	return nil
}

var flagDefinition = regexp.MustCompile(`\bflags?\.(?:Bool|Int|Uint|Float|String|Duration|Func|Text|Var)\w*\((?:&[\w.]+, )?"([^"]+)"`)

// addOtherModules records the flags of the programs in modules of their own. It searches their text, so it needs none of their libraries.
func (s surface) addOtherModules(files fs.FS) error {
	var modules []string
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || isProduct(name) {
			return err
		}
		if entry.IsDir() {
			if _, err := fs.Stat(files, path.Join(name, "go.mod")); err == nil {
				modules = append(modules, name+"/")
			}
			return nil
		}
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if !isSource || !slices.ContainsFunc(modules, func(module string) bool { return strings.HasPrefix(name, module) }) {
			return nil
		}
		text, err := fs.ReadFile(files, name)
		for _, m := range flagDefinition.FindAllStringSubmatch(string(text), -1) {
			s.add(kindCommandLine, path.Dir(name), "-"+m[1])
		}
		return err
	})
}

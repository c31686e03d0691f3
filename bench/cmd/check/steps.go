package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// roomy spares the compiler most of its garbage collections. The steps test and process do not use it: some of their tests measure memory.
const roomy = "GOGC=300"

// These are modules of their own, so that gendac does not depend on their libraries.
const (
	databases = "bench/fence"       // tests with drivers of databases
	browser   = "bench/browser"     // tests of the web page in Chromium
	packaging = "cluster/packaging" // builds the packages
)

func (r *runner) format() error { return r.runLinter(nil, "fmt", "--diff") }

// lintedSince is the commit after which code in the other modules is linted.
const lintedSince = "0969cec"

// lint checks the whole main module, and the new code of every other one.
func (r *runner) lint() error {
	if err := r.runLinter(nil, "run", "./..."); err != nil {
		return err
	}
	modules, err := r.read("git", "ls-files", "*/go.mod", ":!*/testdata/*")
	if err != nil {
		return err
	}
	var dirs []string
	for mod := range strings.FieldsSeq(modules) {
		dir := path.Dir(mod)
		changed, err := r.read("git", "diff", "--name-only", lintedSince, "--", dir+"/*.go")
		if err != nil {
			return err
		}
		if changed != "" {
			dirs = append(dirs, dir)
		}
	}
	return r.lintTogether(dirs)
}

// lintTogether checks the new code of some modules in one workspace. In each module by itself, the linter would analyse gendac and all its
// libraries again.
func (r *runner) lintTogether(modules []string) error {
	temporary, err := os.MkdirTemp("", "workspace")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary) //nolint:errcheck // it is a temporary directory
	workspace := "GOWORK=" + filepath.Join(temporary, "go.work")
	create := []string{workspace, "go", "work", "init", r.root}
	lint := []string{"run", "--new-from-rev", lintedSince}
	for _, dir := range modules {
		create = append(create, r.path(dir))
		lint = append(lint, "./"+dir+"/...")
	}
	if err := r.do("env", create...); err != nil {
		return err
	}
	return r.runLinter([]string{workspace}, lint...)
}

// generated runs every generator and fails when a file came out different. The new file is left in place.
func (r *runner) generated() error {
	if _, err := exec.LookPath("protoc"); err != nil {
		return r.skip("protoc is missing, generated files were not compared; Debian has it as protobuf-compiler")
	}
	if _, err := exec.LookPath("dot"); err != nil {
		return r.skip("dot is missing, generated files were not compared; Debian has it as graphviz")
	}
	before, err := r.generatedFiles()
	if err != nil {
		return err
	}
	if err := r.do("go", "generate", "./..."); err != nil {
		return err
	}
	after, err := r.generatedFiles()
	if err != nil {
		return err
	}
	if changed := differing(before, after); len(changed) > 0 {
		return fmt.Errorf("not what their source says; they are current now, look at them and commit: %s", strings.Join(changed, " "))
	}
	fmt.Fprintf(r.out, "   %d generated files are current\n", len(after))
	return nil
}

// generatedFiles returns the contents of the Go files and pages that a generator wrote, by path, but for the generator's version.
func (r *runner) generatedFiles() (map[string][]byte, error) {
	mark := regexp.MustCompile(`(?m)^(?://|<!--) Code generated .* DO NOT EDIT\.(?: -->)?$`)
	compiler := regexp.MustCompile(`(?m)^// .*protoc.*$`)
	files := map[string][]byte{}
	err := r.walk(func(p string) error {
		if !strings.HasSuffix(p, ".go") && !strings.HasSuffix(p, ".md") {
			return nil
		}
		text, err := os.ReadFile(r.path(p))
		if err == nil && mark.Match(text) {
			files[p] = compiler.ReplaceAll(text, nil) // another release of protoc is no other source
		}
		return err
	})
	return files, err
}

// walk calls visit with every file of the main module, by its path from the top.
func (r *runner) walk(visit func(path string) error) error {
	return filepath.WalkDir(r.root, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := strings.HasPrefix(d.Name(), ".") && p != r.root
		if d.IsDir() && (hidden || r.isOtherModule(p) || d.Name() == "testdata") {
			return fs.SkipDir
		}
		if d.IsDir() || hidden {
			return nil
		}
		rel, err := filepath.Rel(r.root, p)
		if err != nil {
			return err
		}
		return visit(filepath.ToSlash(rel))
	})
}

func (r *runner) isOtherModule(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "go.mod"))
	return err == nil && dir != r.root
}

func differing(before, after map[string][]byte) []string {
	all := maps.Clone(before)
	maps.Copy(all, after)
	var names []string
	for name := range all {
		was, had := before[name]
		is, has := after[name]
		if had != has || !bytes.Equal(was, is) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// declared returns the functions whose names begin with prefix, in the files whose names end with suffix, by the directory of their package.
// It reads the source: go test -list would link the tests of every package.
func (r *runner) declared(prefix, suffix string) (map[string][]string, error) {
	found := map[string][]string{}
	err := r.walk(func(p string) error {
		if !strings.HasSuffix(p, suffix) {
			return nil
		}
		functions, err := functionsOf(r.path(p), prefix)
		for _, f := range functions {
			dir := "./" + path.Dir(p)
			found[dir] = append(found[dir], f.Name.Name)
		}
		return err
	})
	if err == nil && len(found) == 0 {
		err = fmt.Errorf("no function %s* in any file *%s", prefix, suffix)
	}
	return found, err
}

// functionsOf returns the functions of a file whose names begin with one of the prefixes.
func functionsOf(file string, prefixes ...string) (found []*ast.FuncDecl, err error) {
	source, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, d := range source.Decls {
		f, is := d.(*ast.FuncDecl)
		if !is || f.Recv != nil {
			continue
		}
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(f.Name.Name, prefix) }) {
			found = append(found, f)
		}
	}
	return found, nil
}

// packages has the flags of the step compile, so it finds the standard library and gendac compiled. Vet would analyse all libraries anew.
func (r *runner) packages() error {
	return r.goTest([]string{"CGO_ENABLED=0"}, "-C", packaging, "-trimpath", "-vet=off", "-count=1", "-parallel=4", "-tags", "process", ".")
}

// guided adds coverage counters for the fuzzer to our own packages only. With -fuzz, all libraries would be compiled once more.
const guided = "-gcflags=./...=-d=libfuzzer"

// eachFuzzer builds the tests of each package with fuzz targets, unless they are current, and calls use with them. With go test -fuzz they
// would be linked again for each target.
func (r *runner) eachFuzzer(use func(dir, program string, targets []string) error) error {
	targets, err := r.declared("Fuzz", "_test.go")
	if err != nil {
		return err
	}
	for _, dir := range slices.Sorted(maps.Keys(targets)) {
		program := r.path(".tools", "fuzz", dir, "fuzz.test")
		if err := r.do("go", "test", "-c", "-vet=off", "-ldflags=-s -w", guided, "-o", program, dir); err != nil {
			return err
		}
		if err := use(dir, program, targets[dir]); err != nil {
			return err
		}
	}
	return nil
}

// compile does ahead of time what takes longest in the steps fuzz and packages. Unlike go build, go list links nothing.
func (r *runner) compile() error {
	if err := r.do("env", "CGO_ENABLED=0", "go", "list", "-export", "-trimpath", "-f", "{{/* silent */}}", "./..."); err != nil {
		return err
	}
	return r.eachFuzzer(func(string, string, []string) error { return nil })
}

func (r *runner) fuzz() error {
	found, err := os.MkdirTemp("", "fuzz")
	if err != nil {
		return err
	}
	defer os.RemoveAll(found) //nolint:errcheck // it is a temporary directory
	return r.eachFuzzer(func(dir, program string, targets []string) error {
		for _, name := range targets {
			err := r.doIn(r.path(dir), program, "-test.run", "^$", "-test.fuzz", "^"+name+"$", "-test.fuzztime", r.fuzzTime, "-test.fuzzcachedir", filepath.Join(found, dir))
			if err != nil {
				return err
			}
		}
		return nil
	})
}

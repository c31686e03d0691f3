package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// buildPruned builds the tests of a mixed tree, and returns those that compile. The step compatible holds all public names, so a test
// that does not compile has used a private name.
func (r *runner) buildPruned(scratch string, tests []formerTest) ([]formerTest, error) {
	var suites []suite
	for _, t := range tests {
		if !slices.Contains(suites, t.suite) {
			suites = append(suites, t.suite)
		}
	}
	// The release's examples must compile as they are.
	if _, err := r.read("env", roomy, "go", "list", "-export", "./examples/..."); err != nil {
		return nil, err
	}
	outcomes := inPool(suites, func(running int) bool { return running < 2 }, func(s suite) outcome { return r.pruneUntilBuilt(scratch, s) })
	var failures error
	for i, o := range outcomes {
		r.cpu += o.cpu
		if o.err != nil {
			failures = errors.Join(failures, fmt.Errorf("the tests of %s do not build: %w\n%s", suites[i].dir, o.err, o.output))
		}
	}
	left, err := r.declared("", "_test.go")
	built := slices.DeleteFunc(slices.Clone(tests), func(t formerTest) bool { return !slices.Contains(left["./"+t.dir], t.name) })
	for _, s := range suites {
		if lost := countIn(s, tests) - countIn(s, built); lost > 0 {
			fmt.Fprintf(r.out, "   %s: %d of %d tests no longer compile\n", s.dir, lost, countIn(s, tests))
		}
	}
	return built, errors.Join(failures, err)
}

func countIn(s suite, tests []formerTest) (n int) {
	for _, t := range tests {
		if t.suite == s {
			n++
		}
	}
	return n
}

// errorInTest finds the file and the line of a compiler's error in a test.
var errorInTest = regexp.MustCompile(`(?m)^\s*(?:\./)?(\w+_test\.go):(\d+):`)

// pruneUntilBuilt removes the declarations that the compiler refuses, and then those that have used them.
func (r *runner) pruneUntilBuilt(scratch string, s suite) (o outcome) {
	for {
		spent := o.cpu
		o = r.buildSuite(scratch, s)
		o.cpu += spent
		if o.err == nil {
			return o
		}
		hasPruned := false
		for _, at := range errorInTest.FindAllStringSubmatch(o.output, -1) {
			line, errLine := strconv.Atoi(at[2])
			found, err := removeDeclaration(filepath.Join(r.root, s.dir, at[1]), line)
			o.err = errors.Join(o.err, errLine, err)
			hasPruned = hasPruned || found
		}
		if !hasPruned {
			return o
		}
	}
}

// removeDeclaration empties the lines of the declaration, or of the single import, at a line. All other lines keep their numbers.
func removeDeclaration(file string, line int) (found bool, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return false, err
	}
	positions := token.NewFileSet()
	source, err := parser.ParseFile(positions, file, text, parser.SkipObjectResolution)
	if err != nil {
		return false, err
	}
	var removable []ast.Node
	for _, one := range source.Imports {
		removable = append(removable, one)
	}
	for _, d := range source.Decls {
		if group, is := d.(*ast.GenDecl); !is || group.Tok != token.IMPORT {
			removable = append(removable, d)
		}
	}
	for _, node := range removable {
		first, last := positions.Position(node.Pos()).Line, positions.Position(node.End()).Line
		if first <= line && line <= last {
			lines := strings.Split(string(text), "\n")
			clear(lines[first-1 : last])
			return true, replaceFile(file, strings.Join(lines, "\n"))
		}
	}
	return false, nil
}

// replaceFile never shows half a file. The build of another package may be reading it: the go tool parses the tests of all imports.
func replaceFile(file, text string) error {
	temporary := filepath.Join(filepath.Dir(file), ".pruned")
	if err := os.WriteFile(temporary, []byte(text), 0o600); err != nil {
		return err
	}
	return os.Rename(temporary, file)
}

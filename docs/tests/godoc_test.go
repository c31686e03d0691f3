package tests

import (
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestGoDocSaysWhichPackagesAreForUsers: a list of packages shows only the first sentence of each.
func TestGoDocSaysWhichPackagesAreForUsers(t *testing.T) {
	comments := map[string]string{}
	notForUsers := slices.Clone(withoutExample[partOfMember])
	for _, p := range listPackages(t) {
		comments[p.ImportPath] = packageComment(t, p)
		if strings.Contains(p.ImportPath, "/plumbing/") {
			notForUsers = append(notForUsers, p.ImportPath)
		}
	}
	for _, path := range notForUsers {
		if first := new(doc.Package).Synopsis(comments[path]); !strings.Contains(first, "not for users") {
			t.Errorf(`the first sentence of %s does not say "not for users": %s`, path, first)
		}
	}
	recommended := regexp.MustCompile(`\[`+module+`/(\S+)\]`).FindAllStringSubmatch(comments[module], -1)
	if len(recommended) == 0 {
		t.Error("the package comment at the module's root names no package")
	}
	for _, m := range recommended {
		if path := m[1]; comments[path] == "" || slices.Contains(notForUsers, path) {
			t.Errorf("the package comment at the module's root names %s, which is no package for users", path)
		}
	}
}

func packageComment(t *testing.T, p goPackage) string {
	t.Helper()
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		if file.Doc != nil {
			return file.Doc.Text()
		}
	}
	return ""
}

// TestTheManualImportsOnlyPublicPackages: the compiler refuses internal packages to users, but not those in plumbing. The linter checks the examples.
func TestTheManualImportsOnlyPublicPackages(t *testing.T) {
	hidden, pages := regexp.MustCompile(module+`/\S*\b(plumbing|internal)/\w+`), 0
	forEachSource(t, func(path, text string) {
		if filepath.Ext(path) != ".md" || strings.Contains(path, "internals/") {
			return
		}
		pages++
		if found := hidden.FindString(text); found != "" {
			t.Errorf("%s imports %s, which is not for users", path, found)
		}
	})
	if pages < 30 {
		t.Errorf("only %d pages were read", pages)
	}
}

package tests

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const partOfMember = "a part of a member, which package node puts together"

// withoutExample are the users' packages that need no example, by reason. A new package belongs into internal/, or has an example.
var withoutExample = map[string][]string{
	partOfMember: {"actors/appctrl"},
	"it works only with a server, so its package comment has the calls": {"actors/entity/pgstore", "cluster/kubernetes", "cluster/systemd"},
	"it has only what another package takes or calls":                   {"cluster/guard", "cluster/member", "cluster/telemetry"},
	"it has only a package comment":                                     {module},
	"a fixture for tests":                                               {"behaviours/process/actorstest", "gdict/gdicttest"},
}

// isPublic reports whether users may import the package.
func (p goPackage) isPublic() bool {
	path := "/" + p.ImportPath + "/"
	isHidden := strings.Contains(path, "/internal/") || strings.Contains(path, "/plumbing/")
	return p.Name != "main" && !isHidden && floor(p.ImportPath) <= floor("cluster")
}

// TestPackagesForUsersHaveAnExample: go test runs an example only if it states its output.
func TestPackagesForUsersHaveAnExample(t *testing.T) {
	exempt := map[string]bool{}
	for _, paths := range withoutExample {
		for _, path := range paths {
			exempt[path] = true
		}
	}
	for _, p := range listPackages(t) {
		if p.isPublic() && !exempt[p.ImportPath] && !hasCheckedExample(t, p) {
			t.Errorf("%s has no Example with an Output comment", p.ImportPath)
		}
		delete(exempt, p.ImportPath)
	}
	for path := range exempt {
		t.Errorf("withoutExample lists %s, which does not exist", path)
	}
}

func hasCheckedExample(t *testing.T, p goPackage) bool {
	t.Helper()
	var files []*ast.File
	for _, name := range p.XTestGoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	return slices.ContainsFunc(doc.Examples(files...), func(e *doc.Example) bool { return e.Output != "" })
}

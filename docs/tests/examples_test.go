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

const (
	partOfMember   = "a part of a member, which package node puts together"
	sharedByLayers = "not for users, and shared by several layers"
)

// withoutExample are the importable packages that need no example, by reason. A new package belongs into internal/, or has an example.
var withoutExample = map[string][]string{
	partOfMember: {
		"behaviours/genleader/disk", "actors/appctrl", "actors/health", "actors/tail", "cluster/actortree", "cluster/admin/adminv1",
		"cluster/agent", "cluster/descriptors", "cluster/events", "cluster/guard", "cluster/join", "cluster/keyring", "cluster/leader",
		"cluster/member", "cluster/page", "cluster/page/graph", "cluster/page/relay", "cluster/planner", "cluster/remoting",
		"cluster/roles/agentcheck", "cluster/store", "cluster/telemetry",
	},
	"it works only with a server, so its package comment has the calls": {"actors/entity/pgstore", "cluster/kubernetes", "cluster/systemd"},
	"it has only a package comment":                                     {module},
	sharedByLayers:                                                      {"actors/osproc/clients", "behaviours/clustertime", "behaviours/outcome", "behaviours/sched", "behaviours/shape", "behaviours/shape/statecodec", "gdict/entitydata"},
	"a fixture or a conformance suite for tests": {
		"behaviours/process/actorstest", "gdict/gdicttest", "actors/app/fence/fencetest", "cluster/banktest",
		"cluster/keyring/keyringtest", "cluster/member/consul/consultest", "cluster/member/membertest", "cluster/netnstest", "cluster/porttest",
	},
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
		importable := p.Name != "main" && !strings.Contains("/"+p.ImportPath, "/internal/") && floor(p.ImportPath) <= floor("cluster")
		if importable && !exempt[p.ImportPath] && !hasCheckedExample(t, p) {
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

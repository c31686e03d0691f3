package assembly

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// A need is some records that a thin member has only after one of some calls.
type need struct {
	what            string
	reads, provides *regexp.Regexp
	excepted        map[string]string // functions that may read without, and why
}

var needs = []need{
	{
		what:     "orders or reports",
		reads:    regexp.MustCompile(`records\.(Order\(|View\((\)|[^m])|Feed\(store\.(Everything|OnlyOrders))|\.Follow\(ctx, n\.records\)`),
		provides: regexp.MustCompile(`\.thin\.(observe|glance)\(`),
		excepted: map[string]string{
			"FirstOrder":       "its callers lead, or have called Observe",
			"forgettable":      "only the leader runs it",
			"beginLeaderStop":  "it reads only on the leader",
			"awaitHistory":     "it reads only on the leader",
			"cutAlarms":        "it reads the orders of units that this member calls",
			"epochOf":          "it reads the order of an instance on this member",
			"Members":          "it returns nothing of the units",
			"stopPatienceWith": "it reads this member's own record",
			"run":              "a trial follows all records by itself",
			"watchEvents":      "it waits until somebody has observed",
		},
	},
	{
		what:     "the records of other members",
		reads:    regexp.MustCompile(`records\.(View\(model\.Unit\{\}\)|Membership\(|History\(|Feed\(store\.OnlyMembers)|feature\.Require\(`),
		provides: regexp.MustCompile(`\.thin\.(observe|glance|rollCall|borrowRoster)\(`),
		excepted: map[string]string{
			"forgettable":   "only the leader runs it",
			"awaitHistory":  "it reads only on the leader",
			"judgeStart":    "a thin member does not look at the list",
			"watchStranded": "a thin member does not run it",
			"watchOlder":    "a thin member does not run it",
			"watchTiming":   "a thin member has the timing of its leader",
			"shareAlarms":   "it reports what arises on this member",
			"Findings":      "they are about this member",
			"MemberAlarms":  "the servers raise those about other members",
		},
	},
}

// A function is what the test knows of all functions of one name.
type function struct{ calls, uses []string }

func functionsOfThePackage(t *testing.T) map[string]*function {
	paths, _ := filepath.Glob("*.go")
	all := map[string]*function{}
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if decl, is := d.(*ast.FuncDecl); is && hasMember(decl) {
				if all[decl.Name.Name] == nil {
					all[decl.Name.Name] = &function{}
				}
				ast.Inspect(decl.Body, all[decl.Name.Name].visit)
			}
		}
	}
	return all
}

// hasMember reports whether a function can get at a Member. Only such a one can get at its records.
func hasMember(decl *ast.FuncDecl) bool {
	fields := decl.Type.Params.List
	if decl.Recv != nil {
		fields = slices.Concat(decl.Recv.List, fields)
	}
	return slices.ContainsFunc(fields, func(f *ast.Field) bool {
		return slices.Contains([]string{"*Member", "Control", "*trial", "*fileKeeper", "*source"}, types.ExprString(f.Type))
	})
}

func (f *function) visit(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		f.calls = append(f.calls, types.ExprString(node))
	case *ast.SelectorExpr:
		if of := types.ExprString(node.X); slices.Contains([]string{"n", "c", "c.node", "t", "k", "s.member", "k.member", "n.Control()", "n.files", "n.trial"}, of) {
			f.uses = append(f.uses, node.Sel.Name)
		}
	}
	return true
}

// unmet returns the calls by which a function gets to the records while none of them has provided these.
func (n need) unmet(all map[string]*function, name string, seen map[string]bool) []string {
	f := all[name]
	if f == nil || seen[name] || slices.ContainsFunc(f.calls, n.provides.MatchString) || n.excepted[name] != "" {
		return nil
	}
	if seen[name] = true; slices.ContainsFunc(f.calls, n.reads.MatchString) {
		return []string{name}
	}
	for _, used := range f.uses {
		if path := n.unmet(all, used, seen); path != nil {
			return append([]string{name}, path...)
		}
	}
	return nil
}

// TestWhoeverReadsTheRecordsOfOthersFollowsThemFirst keeps a thin member from taking the records that it lacks for absent.
func TestWhoeverReadsTheRecordsOfOthersFollowsThemFirst(t *testing.T) {
	all, isUsed := functionsOfThePackage(t), map[string]bool{}
	for _, f := range all {
		for _, name := range f.uses {
			isUsed[name] = true
		}
	}
	for _, n := range needs {
		for _, name := range slices.Sorted(maps.Keys(all)) {
			isEntry := token.IsExported(name) || !isUsed[name]
			if path := n.unmet(all, name, map[string]bool{}); isEntry && path != nil {
				t.Errorf("%s reads %s, and nobody has called %v", strings.Join(path, " -> "), n.what, n.provides)
			}
		}
		for name := range n.excepted {
			if (need{reads: n.reads, provides: n.provides}).unmet(all, name, map[string]bool{}) == nil {
				t.Errorf("%s needs no exception for %s", name, n.what)
			}
		}
	}
}

func TestWhichThinMembersFollowTheEntities(t *testing.T) {
	for groups, want := range map[string]bool{
		"{name: a, run: [own]}":                                                           true,
		"{name: a, types: [worker], run: [own]}":                                          true,
		"{name: a, types: [server], run: [own]}":                                          false,
		"{name: a, types: [server], run: [own]}, {name: b, types: [worker], run: [tool]}": false,
	} {
		file, err := spec.Parse([]byte(`
cluster: shop
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}
applications: {own: {}, tool: {command: [tool]}}
groups: [` + groups + "]"))
		if err != nil {
			t.Fatal(err)
		}
		s, err := store.NewSpecification(file)
		cfg := Config{Open: &Applicant{Type: "worker"}, Apps: app.Registry{"own": func() app.App { return nil }}}
		if err != nil || cfg.mayHostEntities(s) != want {
			t.Errorf("%s: want %v: %v", groups, want, err)
		}
	}
}

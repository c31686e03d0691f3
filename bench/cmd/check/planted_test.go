package main

import (
	"go/parser"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/bench/rig"
)

func TestEveryPlantedBugStillApplies(t *testing.T) {
	r := &runner{root: rig.Must(findRoot())}
	tests := rig.Must(r.declared("Test", "_test.go"))
	for _, bug := range plantedBugs {
		source, err := bug.edit(r.root)
		if err == nil {
			_, err = parser.ParseFile(token.NewFileSet(), bug.file, source, parser.SkipObjectResolution)
		}
		if err != nil {
			t.Errorf("%s: %v", bug.name, err)
		}
		if !slices.Contains(tests["./"+path.Clean(bug.by.dir)], bug.by.test) {
			t.Errorf("%s: %s has no %s", bug.name, bug.by.dir, bug.by.test)
		}
	}
}

func TestAPlantedBugCountsOnlyIfSeedsFindIt(t *testing.T) {
	long.Test(t)
	root := t.TempDir()
	rig.Write(t, root, "go.mod", "module sample\n", 0o600)
	rig.Write(t, root, "a.go", "package sample\nconst limit = 4\n", 0o600)
	rig.Write(t, root, "a_test.go", `package sample
import ("flag"; "testing")
var seed = flag.Int("seed", 0, "")
func TestLimit(t *testing.T) { if *seed > limit { t.Fail() } }`, 0o600)
	for _, c := range []struct {
		wrong          string
		seeds, percent int
		holds          bool
		says           string
	}{
		{"2", 4, 50, true, "2 of  4 seeds find"},
		{"3", 4, 50, false, "want at least 2"},
		{"5", 4, 0, false, "want at least 1"},
		{"2", 5, 0, false, "fails without the bug"},
		{"nothing", 4, 0, false, "undefined: nothing"},
	} {
		var out strings.Builder
		r := &runner{root: root, out: &out, match: regexp.MustCompile("")}
		by := finder{test: "TestLimit", flags: "-seed SEED", seeds: c.seeds}
		err := r.playBugs([]plantedBug{{file: "a.go", right: "4", wrong: c.wrong, by: by, percent: c.percent}})
		if err != nil {
			out.WriteString(err.Error())
		}
		if (err == nil) != c.holds || !strings.Contains(out.String(), c.says) {
			t.Errorf("%+v: %s", c, &out)
		}
	}
}

package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gendac/gendac/bench/long"
)

func TestFuzzTargetsAreFoundInTheirPackages(t *testing.T) {
	r := &runner{root: t.TempDir()}
	if _, err := r.declared("Fuzz", "_test.go"); err == nil {
		t.Error("a repository without any passes")
	}
	err := os.CopyFS(r.root, fstest.MapFS{
		"a/a.go":        {Data: []byte("package a; func Fuzzy() {}")},
		"b/b_test.go":   {Data: []byte("package b; func FuzzOne() {}; func TestOne() {}; func (x) Fuzz() {}; func FuzzTwo() {}")},
		"b/d/d_test.go": {Data: []byte("package d; func FuzzX() {}")},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string][]string{"./b": {"FuzzOne", "FuzzTwo"}, "./b/d": {"FuzzX"}}
	if got, err := r.declared("Fuzz", "_test.go"); err != nil || !maps.EqualFunc(got, want, slices.Equal) {
		t.Fatalf("got %v, %v; want %v", got, err, want)
	}
}

func TestChosenStepsKeepTheirOrder(t *testing.T) {
	chosen, err := choose("lint,test", false)
	if err != nil || len(chosen) != 2 || chosen[0].name != "test" || chosen[1].name != "lint" {
		t.Fatalf("got %v, %v; want test, then lint", chosen, err)
	}
	if all, err := choose("", true); err != nil || len(all) != len(steps) {
		t.Fatalf("an empty choice gives %d steps, %v", len(all), err)
	}
	if ci, err := choose("", false); err != nil || len(ci) != len(steps)-len(releaseOnly) {
		t.Fatalf("CI has %d steps, %v", len(ci), err)
	}
}

func TestAWrongCommandLineIsStatus2AndSaysWhy(t *testing.T) {
	for _, args := range [][]string{{"-only", "tset"}, {"-nosuch"}, {"stray"}} {
		var out bytes.Buffer
		if status := run(args, &out); status != 2 || !strings.Contains(out.String(), strings.TrimLeft(args[len(args)-1], "-")) {
			t.Errorf("check %v: status %d, output %q", args, status, out.String())
		}
	}
}

func TestAFailingStepFailsTheRunAtItsEndAndSaysHowToRepeatIt(t *testing.T) {
	var out bytes.Buffer
	ran := 0
	count := func(err error) func(*runner) error { return func(*runner) error { ran++; return err } }
	r := &runner{out: &out}
	status := r.runAll([]step{{"one", "", count(nil)}, {"two", "", count(errors.New("broken"))}, {"three", "", count(nil)}})
	if status != 1 || ran != 3 {
		t.Fatalf("status %d after %d steps, want 1 after 3", status, ran)
	}
	for _, want := range []string{"== one: ok", "== two: FAILED", "broken", "-only two"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("output lacks %q:\n%s", want, out.String())
		}
	}
}

func TestWhatMayBeSkippedAtHomeFailsInCI(t *testing.T) {
	var out bytes.Buffer
	if err := (&runner{out: &out}).skip("no %s", "protoc"); err != nil || !strings.Contains(out.String(), "!! no protoc") {
		t.Fatalf("at home: %v, %q", err, out.String())
	}
	if err := (&runner{out: &out, ci: true}).skip("no %s", "protoc"); err == nil {
		t.Fatal("CI skipped it too")
	}
}

func TestAToolOlderThanItsPinIsBuiltAgain(t *testing.T) {
	long.Test(t)
	compiled, err := (&runner{}).read("go", "env", "GOCACHE")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", strings.TrimSpace(compiled))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	for _, clone := range []struct {
		pin    string
		builds bool
	}{{"module m", true}, {"module m", false}, {"module m // newer", true}} {
		var out bytes.Buffer
		r := &runner{root: t.TempDir(), out: &out}
		err := os.CopyFS(r.root, fstest.MapFS{"m/go.mod": {Data: []byte(clone.pin)}, "m/m.go": {Data: []byte("package main; func main() {}")}})
		if err := errors.Join(err, r.build(tool{name: "nothing", module: "m", pkg: "."}), r.do(r.path(".tools", "nothing"))); err != nil {
			t.Fatalf("%v\n%s", err, &out)
		}
		if strings.Contains(out.String(), "building") != clone.builds {
			t.Errorf("%+v:\n%s", clone, &out)
		}
	}
}

func TestAChangedNewOrVanishedFileDiffers(t *testing.T) {
	before := map[string][]byte{"same": []byte("1"), "changed": []byte("1"), "vanished": nil}
	after := map[string][]byte{"same": []byte("1"), "changed": []byte("2"), "new": nil}
	if got, want := differing(before, after), []string{"changed", "new", "vanished"}; !slices.Equal(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}
}

func TestTheReadmeNamesThePlatformsThatAreBuiltFor(t *testing.T) {
	text, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range platforms {
		if name := p.system + "/" + p.arch; !p.tests && !strings.Contains(string(text), name) {
			t.Errorf("the README does not name %s", name)
		}
	}
}

func TestAStepBesideAnotherFailsTheRunToo(t *testing.T) {
	var out bytes.Buffer
	both := make(chan struct{})
	status := (&runner{out: &out}).runAll([]step{
		{"splits", "", func(r *runner) error { <-both; return r.do("false") }},
		{waiting, "", func(*runner) error { close(both); return nil }},
	})
	if status != 1 || !strings.Contains(out.String(), "== splits: FAILED") {
		t.Errorf("status %d:\n%s", status, &out)
	}
}

func TestWhatAPlatformCannotCompileIsFound(t *testing.T) {
	long.Test(t)
	r := &runner{root: t.TempDir()}
	err := os.CopyFS(r.root, fstest.MapFS{
		"go.mod":     {Data: []byte("module m")},
		"a_linux.go": {Data: []byte("package a; func onLinux() {}")},
		"a.go":       {Data: []byte("package a; func f() int { onLinux(); return 1 << 40 }")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for p, want := range map[platform]string{{"linux", "arm64", false}: "<nil>", {"darwin", "arm64", false}: "onLinux", {"linux", "arm", true}: "overflows"} {
		if got := fmt.Sprint(r.typeCheck(p)); !strings.Contains(got, want) {
			t.Errorf("%v: %s, want %s", p, got, want)
		}
	}
}

func TestThePartsOfTheReleaseCheckHaveEveryStep(t *testing.T) {
	chosen, err := choose(strings.Join(releaseParts, ","), true)
	if err != nil || len(chosen) != len(steps) {
		t.Errorf("%d of %d steps: %v", len(chosen), len(steps), err)
	}
}

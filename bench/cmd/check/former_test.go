package main

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gendac/gendac/bench/long"
)

const releasedTests = `package app

import (
	"strconv"
	"testing"
)

func helper() string { return strconv.Itoa(private) }

func TestPrivate(t *testing.T) { t.Log(helper()) }

func TestKept(t *testing.T) {}

func TestDefaults(t *testing.T) {
	for name, got := range map[string]int{"order": Order, "limit": Limit} {
		t.Run(name, func(t *testing.T) {
			if got != 1 {
				t.Error(got)
			}
		})
	}
}
`

func TestADeletedTestOfAReleaseStillJudges(t *testing.T) {
	long.Test(t)
	var out bytes.Buffer
	r := &runner{root: t.TempDir(), out: &out, match: regexp.MustCompile("")}
	err := os.CopyFS(r.root, fstest.MapFS{
		"go.mod":                 {Data: []byte("module example.org/m\ngo 1.26\n")},
		"actors/app/app.go":      {Data: []byte("package app; const Order, Limit, private = 1, 1, 1")},
		"actors/app/app_test.go": {Data: []byte(releasedTests)},
		"examples/a/main.go":     {Data: []byte("package main; func main() {}")},
	})
	if err != nil {
		t.Fatal(err)
	}
	const script = `git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm release &&
		rm actors/app/app_test.go && echo 'package app; const Order, Limit = 2, 2' > actors/app/app.go`
	if _, err := r.read("sh", "-c", script); err != nil {
		t.Fatal(err)
	}
	for list, passes := range map[string]bool{
		"HEAD actors/app TestDefaults/order wrong\nother actors/app TestDefaults wrong\nHEAD gdict TestDefaults wrong\nHEAD actors/app Test wrong": false,
		"HEAD actors/app TestDefaults/order wrong\nother,HEAD actors/app TestDefaults/limit wrong":                                                 true,
	} {
		out.Reset()
		changes, err := parseChanges(list)
		if err != nil {
			t.Fatal(err)
		}
		err = r.playRelease("HEAD", changes)
		if (err == nil) != passes || !strings.Contains(out.String(), "3 are chosen, and 1 of those") || !strings.Contains(out.String(), "HEAD: 1 pass") {
			t.Errorf("with the list %q: %v\n%s", list, err, &out)
		}
	}
}

func TestAChangedResultNeedsAReason(t *testing.T) {
	if _, err := parseChanges(changed); err != nil {
		t.Error(err)
	}
	if _, err := parseChanges("ecfa5f64 gdict TestPut\n"); err == nil {
		t.Error("a line without a reason passes")
	}
}

func TestAListedSubtestThatPanicsHidesNoOther(t *testing.T) {
	if got := failuresIn("TestA", "--- FAIL: TestA (0s)\n    --- FAIL: TestA/b (0s)\npanic: b\n"); len(got) != 1 || got[0] != "TestA" {
		t.Errorf("got %q", got)
	}
}

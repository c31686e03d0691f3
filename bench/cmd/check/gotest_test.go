package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gendac/gendac/bench/long"
)

func TestASkippedTestFailsInCIAndOnlyFailuresAreShown(t *testing.T) {
	long.Test(t)
	root := t.TempDir()
	err := os.CopyFS(root, fstest.MapFS{
		"go.mod": {Data: []byte("module m")},
		"a_test.go": {Data: []byte(`package a; import "testing"
			func TestPass(t *testing.T) { t.Log("noise") }
			func TestSkip(t *testing.T) { t.Skip("needs root") }
			func TestFail(t *testing.T) { t.Error("wrong sum") }`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		run, says string
		ci, fails bool
	}{{"Pass|Skip", "!! skipped tests: m TestSkip", false, false}, {"Pass|Skip", "needs root", true, true}, {"Pass|Fail", "wrong sum", false, true}} {
		var out strings.Builder
		err := (&runner{root: root, ci: c.ci, out: &out}).goTest(nil, "-vet=off", "-run", c.run, ".")
		if (err != nil) != c.fails || !strings.Contains(out.String(), c.says) || strings.Contains(out.String(), "noise") {
			t.Errorf("%+v: %v\n%s", c, err, &out)
		}
	}
}

func TestARaceIsShownAlsoUnderATestThatPasses(t *testing.T) {
	const events = `{"Action": "output", "Package": "m", "Test": "TestPass", "Output": "WARNING: DATA RACE\n"}
		{"Action": "pass", "Package": "m", "Test": "TestPass"} {"Action": "fail", "Package": "m"}`
	var out strings.Builder
	if _, err := summarize(strings.NewReader(events), &out); err != nil || !strings.Contains(out.String(), "DATA RACE") {
		t.Errorf("%v: %q", err, &out)
	}
}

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

func TestTheProgramsOfAReleaseJudgeTodaysSource(t *testing.T) {
	long.Test(t)
	const uses = `import ("testing"; "example.org/m/app"); `
	var out bytes.Buffer
	r := &runner{root: t.TempDir(), out: &out, match: regexp.MustCompile("")}
	err := os.CopyFS(r.root, fstest.MapFS{
		"go.mod":                  {Data: []byte("module example.org/m\ngo 1.26\n")},
		"app/app.go":              {Data: []byte("package app; const Name, Order, Limit = 1, 1, 1")},
		"app/app_test.go":         {Data: []byte(`package app; import "testing"; func TestOfNoProgram(t *testing.T) { t.Fail() }`)},
		"examples/a/main.go":      {Data: []byte(`package main; import "example.org/m/app"; func main() { println(app.Name) }`)},
		"examples/a/main_test.go": {Data: []byte(`package main; ` + uses + `func TestOrder(t *testing.T) { if app.Order != 1 { t.Fail() } }`)},
		"docs/tests/a_test.go": {Data: []byte(`package tests; ` + uses + `func TestTheGuideRuns(t *testing.T) { if app.Limit != 1 { t.Fail() } }
			func TestOfAPage(t *testing.T) { t.Fail() }`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	const script = `git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm release && rm -r examples docs`
	if _, err := r.read("sh", "-c", script); err != nil {
		t.Fatal(err)
	}
	for today, want := range map[string]string{
		"Name, Order, Limit = 2, 1, 1": "",
		"Order, Limit = 1, 1":          "undefined: app.Name",
		"Name, Order, Limit = 1, 2, 1": "examples/a TestOrder",
		"Name, Order, Limit = 1, 1, 2": "docs/tests TestTheGuideRuns",
	} {
		if err := os.WriteFile(r.path("app", "app.go"), []byte("package app; const "+today), 0o600); err != nil {
			t.Fatal(err)
		}
		out.Reset()
		if err := r.playRelease("HEAD"); (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("with %s: %v, want %q\n%s", today, err, want, &out)
		}
	}
}

package main

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/bench/long"
)

func repository(t *testing.T, files map[string]string) string {
	t.Helper()
	root, all := t.TempDir(), fstest.MapFS{"go.mod": {Data: []byte("module m")}}
	for name, text := range files {
		all[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(root, all); err != nil {
		t.Fatal(err)
	}
	return root
}

func TestProcessTestsAreReadFromTheSource(t *testing.T) {
	r := &runner{release: true, root: repository(t, map[string]string{
		"cluster/a/a_process_test.go":  "//go:build process\npackage a\nfunc TestMain() {}\nfunc TestA() {}\n//check:alone it is heavy\nfunc TestB() {}",
		"cluster/a/b_process_test.go":  "//go:build process && !race\npackage a\nfunc TestC() {}",
		"cluster/a/c_process_test.go":  "//go:build process && upgrade\npackage a\nfunc TestOfARelease() {}",
		"cluster/a/a_test.go":          "package a\nfunc TestUnit() {}",
		"cluster/a/d_test.go":          "//go:build process\npackage a\nfunc TestD() {}\nfunc ExampleD() {}\nfunc FuzzD() {}",
		"cluster/a/e_test.go":          "//go:build race\npackage a\nfunc TestOfTheDetector() {}",
		"examples/e/e_process_test.go": "//go:build process\npackage e\nfunc TestE() {}",
		"bench/fence/go.mod":           "module f",
		"bench/fence/f_test.go":        "package f\nfunc TestF() {}",
	})}
	want := []processTest{
		{suite{"cluster/a", true}, "TestA", false},
		{suite{"cluster/a", true}, "TestB", true},
		{suite{"cluster/a", false}, "TestC", false},
		{suite{"cluster/a", true}, "TestD", false},
		{suite{"cluster/a", true}, "ExampleD", false},
		{suite{"cluster/a", true}, "FuzzD", false},
		{suite{"examples/e", false}, "TestE", false},
		{suite{"bench/fence", false}, "TestF", false},
	}
	if got, err := r.processTests(true); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
	r.root = repository(t, map[string]string{"a/a_process_test.go": "package a\n//check:alone\nfunc TestA() {}"})
	if _, err := r.processTests(true); err == nil || !strings.Contains(err.Error(), "TestA does not say why") {
		t.Errorf("without a reason: %v", err)
	}
}

func TestTheReleaseCheckRunsAndRacesEveryProcessTest(t *testing.T) {
	root := repository(t, map[string]string{
		"cluster/node/a_process_test.go": "package a\nfunc TestA() {}\n//check:release it builds much\nfunc TestB() {}",
	})
	plain, raced := suite{"cluster/node", false}, suite{"cluster/node", true}
	for _, c := range []struct {
		release bool
		run     string
		want    []processTest
	}{
		{false, "", []processTest{{plain, "TestA", false}}},
		{false, "Test", []processTest{{plain, "TestA", false}, {plain, "TestB", false}}},
		{true, "", []processTest{{raced, "TestA", false}, {raced, "TestB", false}}},
	} {
		r := &runner{root: root, release: c.release, match: regexp.MustCompile(c.run)}
		if got, err := r.processTests(true); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestOnlyAProcessTestThatHasRunWholeCounts(t *testing.T) {
	long.Test(t)
	root := repository(t, map[string]string{"docs/a_process_test.go": `package a; import ("os"; "testing")
		func TestMain(m *testing.M) { if os.Args[1] != "-test.run=^TestLost$" { m.Run() } }
		func TestPass(t *testing.T) { t.Log("noise") }
		func TestSkip(t *testing.T) { t.Run("part", func(t *testing.T) { t.Skip("needs root") }) }
		func TestFail(t *testing.T) { t.Error("wrong sum") }
		func TestLost(t *testing.T) {}`})
	for _, c := range []struct {
		run, says string
		ci, fails bool
	}{
		{"Pass|Skip", "!! skipped tests: docs TestSkip", false, false},
		{"Skip", "needs root", true, true},
		{"^TestFail$", "wrong sum", false, true},
		{"^(docs TestFail)$", " -run '^(docs TestFail)$'", false, true},
		{"Lost", "it did not run", false, true},
		{"Misspelt", "", false, true},
	} {
		var out strings.Builder
		err := (&runner{root: root, ci: c.ci, out: &out, match: regexp.MustCompile(c.run)}).process()
		out.WriteString(narrowing(err))
		if (err != nil) != c.fails || !strings.Contains(out.String(), c.says) || strings.Contains(out.String(), "noise") {
			t.Errorf("%+v: %v\n%s", c, err, &out)
		}
	}
}

func TestAPoolRunsAsManyJobsAsThereIsRoomFor(t *testing.T) {
	for busy, together := range map[float64]int{0.1: 2 * testsPerCore, 0.9: 1} {
		synctest.Test(t, func(t *testing.T) {
			jobs, began := strings.Split(strings.Repeat("ab", 2*testsPerCore), ""), time.Now()
			outcomes := inPool(jobs, func(running int) bool { return hasRoom(running, 2, busy) }, func(job string) outcome {
				time.Sleep(time.Minute)
				return outcome{output: job}
			})
			rounds := int(time.Since(began) / time.Minute)
			if rounds != len(jobs)/together || !slices.EqualFunc(jobs, outcomes, func(job string, o outcome) bool { return job == o.output }) {
				t.Errorf("at a load of %v: %d rounds, %v", busy, rounds, outcomes)
			}
		})
	}
}

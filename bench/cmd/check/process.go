package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// These marks begin a line in the comment of a process test. The reason follows them.
const (
	aloneMark   = "//check:alone"   // the test must have the machine to itself
	releaseMark = "//check:release" // the test runs only with -release, or if -run chooses it
)

// A suite is the tests of one package, built in one way.
type suite struct {
	dir   string // from the top of the repository
	raced bool
}

// A processTest runs in a process of its own.
type processTest struct {
	suite
	name  string
	alone bool
}

func (t processTest) matches(pattern *regexp.Regexp) bool {
	return pattern.MatchString(t.name) || pattern.MatchString(t.dir+" "+t.name)
}

// runsProduct says whether the tests of a directory run gendac's code in their own process. The others only drive programs, in which
// the race detector of the test would see nothing.
func runsProduct(dir string) bool {
	top, _, _ := strings.Cut(dir, "/")
	return !slices.Contains([]string{"bench", "docs", "examples"}, top) && dir != "cluster/internal/compat"
}

// process runs the tests in the files that need the build tag process, and all tests of the modules for databases and browsers.
func (r *runner) process() error {
	race, err := r.race()
	if err != nil {
		return err
	}
	tests, err := r.processTests(race != nil)
	if err != nil {
		return err
	}
	tests = slices.DeleteFunc(tests, func(t processTest) bool { return !t.matches(r.match) })
	if len(tests) == 0 {
		return fmt.Errorf("no process test matches %q", r.match)
	}
	scratch, err := os.MkdirTemp("", "check")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // it is a temporary directory

	if err := os.Chmod(scratch, 0o755); err != nil { // some tests run programs as another user
		return err
	}
	if err := r.buildSuites(scratch, tests); err != nil {
		return err
	}
	return r.runProcessTests(scratch, tests)
}

// processTests reads the tests from the source. Only the release check builds them with the race detector. A file with the
// constraint !race is always built without it.
func (r *runner) processTests(canRace bool) ([]processTest, error) {
	var files []string
	err := r.walk(func(p string) error {
		is, err := isProcessFile(r.path(p))
		if is {
			files = append(files, r.path(p))
		}
		return err
	})
	for _, module := range []string{browser, databases} {
		found, bad := filepath.Glob(r.path(module, "*_test.go"))
		files, err = append(files, found...), errors.Join(err, bad)
	}
	var tests []processTest
	for _, file := range files {
		found, bad := r.testsOf(file, canRace)
		tests, err = append(tests, found...), errors.Join(err, bad)
	}
	return tests, err
}

// isProcessFile reports whether a file may have process tests. That is so if a plain go test leaves the file out.
// The name counts too, so that a file that has lost its tag still runs.
func isProcessFile(file string) (bool, error) {
	if !strings.HasSuffix(file, "_test.go") {
		return false, nil
	}
	isInPlainTest, err := isBuilt(file)
	return !isInPlainTest || strings.HasSuffix(file, "_process_test.go"), err
}

func (r *runner) testsOf(file string, canRace bool) ([]processTest, error) {
	plain, errPlain := isBuilt(file, "process")
	raced, errRaced := isBuilt(file, "process", "race")
	dir, errDir := filepath.Rel(r.root, filepath.Dir(file))
	functions, errSource := functionsOf(file, "Test", "Example", "Fuzz")
	if err := errors.Join(errPlain, errRaced, errDir, errSource); err != nil || !plain {
		return nil, err
	}
	in := suite{dir: filepath.ToSlash(dir)}
	isWorthRacing := r.release && runsProduct(in.dir)
	in.raced = canRace && raced && isWorthRacing
	var tests []processTest
	for _, f := range functions {
		if f.Name.Name == "TestMain" {
			continue
		}
		alone, errAlone := hasMark(f, aloneMark)
		isForRelease, errRelease := hasMark(f, releaseMark)
		if err := errors.Join(errAlone, errRelease); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if !isForRelease || r.release || r.match.String() != "" {
			tests = append(tests, processTest{suite: in, name: f.Name.Name, alone: alone})
		}
	}
	return tests, nil
}

func isBuilt(file string, tags ...string) (bool, error) {
	with := build.Default
	with.BuildTags = tags
	return with.MatchFile(filepath.Split(file))
}

// hasMark reports whether the comment of a test has a mark. A mark without a reason is an error.
func hasMark(test *ast.FuncDecl, mark string) (bool, error) {
	if test.Doc == nil {
		return false, nil
	}
	for _, line := range test.Doc.List {
		if strings.TrimSpace(line.Text) == mark {
			return false, fmt.Errorf("%s does not say why it needs %s", test.Name.Name, mark)
		}
		if strings.HasPrefix(line.Text, mark+" ") {
			return true, nil
		}
	}
	return false, nil
}

// program returns where the suite's test program is. It has the name that go test would give it.
func (s suite) program(scratch string) string {
	return filepath.Join(scratch, "tests", fmt.Sprint("raced-", s.raced), s.dir, path.Base(s.dir)+".test")
}

// buildSuites builds two test programs at a time, since a link keeps only one core busy.
func (r *runner) buildSuites(scratch string, tests []processTest) error {
	began := time.Now()
	suites := map[suite]bool{}
	for _, t := range tests {
		suites[t.suite] = true
	}
	todo := slices.Collect(maps.Keys(suites))
	outcomes := inPool(todo, func(running int) bool { return running < 2 }, func(s suite) outcome { return r.buildSuite(scratch, s) })
	var failures error
	for i, o := range outcomes {
		r.cpu += o.cpu
		if o.err != nil {
			failures = errors.Join(failures, fmt.Errorf("the tests of %s do not build: %w\n%s", todo[i].dir, o.err, o.output))
		}
	}
	fmt.Fprintf(r.out, "   built %d test programs in %s\n", len(todo), times(time.Since(began), r.cpu))
	return failures
}

func (r *runner) buildSuite(scratch string, s suite) outcome {
	args := []string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-tags", "process", "-o", s.program(scratch)}
	if s.raced {
		args = append(args, "-race")
	}
	if r.isOtherModule(r.path(s.dir)) {
		args = append(args, "-mod=mod") // its go.mod follows ours
	}
	cmd := command("go", args...)
	cmd.Dir, cmd.Env = r.path(s.dir), append(os.Environ(), roomy)
	return execute(scratch, cmd)
}

// runOne runs a test in a process of its own.
func (r *runner) runOne(scratch string, t processTest) outcome {
	cmd := command(t.program(scratch), "-test.run=^"+t.name+"$", "-test.v", "-test.timeout=10m", "-test.paniconexit0")
	cmd.Dir = r.path(t.dir)
	cmd.Env = append(cmd.Environ(), rig.Programs+"="+filepath.Join(scratch, "programs"), promptExit)
	if slices.Contains(r.needSecret, t.dir) {
		cmd.Env = append(cmd.Env, rig.SecretVariable)
	}
	o := execute(scratch, cmd)
	o.err = verdict(t.name, o)
	return o
}

// runProcessTests runs the pool, and then the tests that need the machine to themselves.
func (r *runner) runProcessTests(scratch string, tests []processTest) error {
	var printing sync.Mutex
	run := func(t processTest) outcome {
		o := r.runOne(scratch, t)
		printing.Lock()
		defer printing.Unlock()
		r.tell(t, o)
		return o
	}
	together := spread(slices.DeleteFunc(slices.Clone(tests), func(t processTest) bool { return t.alone }))
	alone := slices.DeleteFunc(slices.Clone(tests), func(t processTest) bool { return !t.alone })
	fmt.Fprintf(r.out, "   %d tests run together\n", len(together))
	outcomes := inPool(together, newGauge().hasRoom, run)
	fmt.Fprintf(r.out, "   %d tests run alone\n", len(alone))
	outcomes = append(outcomes, inPool(alone, func(running int) bool { return running == 0 }, run)...)

	var failed failedTestsError
	var skipped []string
	for i, t := range slices.Concat(together, alone) {
		r.cpu += outcomes[i].cpu
		switch err := outcomes[i].err; {
		case errors.Is(err, errSkipped):
			skipped = append(skipped, t.dir+" "+t.name)
		case err != nil:
			failed = append(failed, t.dir+" "+t.name)
		}
	}
	if err := context.Cause(uninterrupted); err != nil {
		return err
	}
	if len(failed) > 0 {
		return failed
	}
	if len(skipped) > 0 {
		return r.skip("skipped tests: %s", strings.Join(skipped, ", "))
	}
	return nil
}

// A failedTestsError has the directory and the name of each process test that has failed.
type failedTestsError []string

func (e failedTestsError) Error() string { return "failed tests: " + strings.Join(e, ", ") }

// narrowing returns the flag that repeats only the tests that have failed in a step, if they are known.
func narrowing(err error) string {
	if failed, known := errors.AsType[failedTestsError](err); known {
		return " -run '^(" + strings.Join(failed, "|") + ")$'"
	}
	return ""
}

// promptExit keeps a program with the race detector from sleeping for a second at its end.
const promptExit = "GORACE=atexit_sleep_ms=0"

var (
	errSkipped = errors.New("skipped")
	skipLine   = regexp.MustCompile(`(?m)^\s*--- SKIP: `)
)

// verdict returns nil only for a test that has run whole and passed.
func verdict(name string, o outcome) error {
	switch {
	case o.err != nil:
		return o.err
	case skipLine.MatchString(o.output):
		return errSkipped
	case !strings.Contains(o.output, "--- PASS: "+name+" "):
		return errors.New("it did not run")
	}
	return nil
}

// tell prints the output of a test that did not pass, and the times of a slow one.
func (r *runner) tell(t processTest, o outcome) {
	if o.err != nil && uninterrupted.Err() == nil {
		fmt.Fprintf(r.out, "   !! %s %s: %v\n%s", t.dir, t.name, o.err, o.output)
	}
	if o.wall >= slowTest*time.Second || r.verbose {
		fmt.Fprintf(r.out, "   %4.0fs, CPU %4.1fs  %s %s\n", o.wall.Seconds(), o.cpu.Seconds(), t.dir, t.name)
	}
}

// spread orders tests so that those of each package lie evenly over the run. Tests of one package load the machine alike, and a
// package's only test, which tends to be long, comes early.
func spread(tests []processTest) []processTest {
	all, before := map[string]int{}, map[string]int{}
	for _, t := range tests {
		all[t.dir]++
	}
	place := map[processTest]float64{}
	for _, t := range tests {
		place[t] = float64(before[t.dir]) / float64(all[t.dir])
		before[t.dir]++
	}
	return slices.SortedStableFunc(slices.Values(tests), func(a, b processTest) int { return cmp.Compare(place[a], place[b]) })
}

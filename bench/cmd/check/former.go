package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"os"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// judges are the releases whose own tests run against today's source, the latest first. CI plays only that one.
var judges = []string{"ecfa5f64", "e2884430"}

// essential are the packages whose quick tests CI plays in full.
var essential = []string{
	"actors/active", "actors/app", "actors/appctrl", "actors/entity", "behaviours/genleader/replicated", "behaviours/genserver", "behaviours/genstatem",
	"behaviours/process", "behaviours/supervisor", "cluster/node", "cluster/program", "gdict",
}

const manualTests = "docs/tests"

// manualPrograms matches the tests that build or run the programs of a manual. Its other tests compare pages with the source.
var manualPrograms = regexp.MustCompile(`(IsAProgram|Compiles|Runs|GuideRun|KeepsItsState)$`)

// isForUsers reports whether the tests of a directory show what users' programs rely on.
func isForUsers(dir string) bool {
	if strings.HasPrefix("./"+dir, simulator) || dir == "actors/appctrl" { // these have the tests of app actors
		return true
	}
	isHidden := strings.HasPrefix(dir, "bench") || strings.Contains("/"+dir+"/", "/internal/")
	return !isHidden && !slices.Contains(plumbing, dir) && !slices.Contains(unpromised, dir)
}

// A formerTest is a test of an earlier release.
type formerTest struct {
	processTest
	// isRealTime is true for a process test.
	isRealTime bool
	// isLong is true if the test calls long.Test.
	isLong bool
	// isRewritten is true if today's file lacks the test, or has it in other words.
	isRewritten bool
}

// isForCI chooses what fits into a few minutes. A test that is not rewritten also runs in another step, with today's helpers.
func (t formerTest) isForCI() bool {
	if t.dir == manualTests {
		return !t.isRealTime
	}
	isQuick := !t.isRealTime && !t.isLong
	return t.isRewritten || (isQuick && slices.Contains(essential, t.dir))
}

// former runs the tests, the examples and the manual's programs of earlier releases against today's source.
func (r *runner) former() error {
	changes, err := parseChanges(changed)
	if err != nil {
		return err
	}
	chosen := judges[:1]
	if r.release {
		chosen = judges
	}
	for _, release := range chosen {
		err = errors.Join(err, r.playRelease(release, changes))
	}
	return err
}

func (r *runner) playRelease(release string, changes []change) error {
	scratch, err := r.mixTrees(release)
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch) //nolint:errcheck // it is a temporary directory
	mixed := *r
	mixed.root = mixedRoot(scratch)
	defer func() { r.cpu = mixed.cpu }()

	all, err := mixed.formerTests(r)
	if err != nil {
		return err
	}
	chosen := slices.DeleteFunc(slices.Clone(all), func(t formerTest) bool {
		isWanted := r.release || r.match.String() != "" || t.isForCI()
		return !isWanted || !t.matches(r.match)
	})
	built, err := mixed.buildPruned(scratch, chosen)
	if err != nil {
		return err
	}
	if len(built) == 0 {
		return fmt.Errorf("no test of %s is left to play", release)
	}
	fmt.Fprintf(r.out, "   %s has %d tests: %d are chosen, and %d of those are left out for their private names\n", release, len(all), len(chosen), len(chosen)-len(built))
	return mixed.playFormer(scratch, release, built, changes)
}

// formerTests reads the tests from a mixed tree, and compares each with today's.
func (r *runner) formerTests(today *runner) (tests []formerTest, err error) {
	err = r.walk(func(p string) error {
		dir := path.Dir(p)
		if !strings.HasSuffix(p, "_test.go") || !isForUsers(dir) {
			return nil
		}
		isCompiled, errTags := isBuilt(r.path(p), "process")
		isRealTime, errKind := isProcessFile(r.path(p))
		functions, errSource := functionsOf(r.path(p), "Test", "Example", "Fuzz")
		was, errRead := os.ReadFile(r.path(p))
		if err := errors.Join(errTags, errKind, errSource, errRead); err != nil || !isCompiled {
			return err
		}
		now, err := os.ReadFile(today.path(p))
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		for _, f := range functions {
			source := was[f.Pos()-1 : f.End()-1]
			if !isPlayable(dir, f, source) {
				continue
			}
			alone, err := hasMark(f, aloneMark)
			if err != nil {
				return err
			}
			tests = append(tests, formerTest{
				processTest: processTest{suite: suite{dir: dir}, name: f.Name.Name, alone: alone},
				isRealTime:  isRealTime,
				isLong:      slices.ContainsFunc(f.Body.List, marksLong),
				isRewritten: !bytes.Contains(now, source),
			})
		}
		return nil
	})
	return tests, err
}

var statedOutput = regexp.MustCompile(`(?i)// (unordered )?output:`)

func isPlayable(dir string, f *ast.FuncDecl, source []byte) bool {
	switch {
	case dir == manualTests:
		return manualPrograms.MatchString(f.Name.Name)
	case strings.HasPrefix(f.Name.Name, "Example"):
		return statedOutput.Match(source)
	}
	return f.Name.Name != "TestMain"
}

// playFormer gives each test a process of its own, so that one which panics hides no other.
func (r *runner) playFormer(scratch, release string, tests []formerTest, changes []change) error {
	var computing, together, alone []processTest
	for _, t := range tests {
		switch {
		case t.alone:
			alone = append(alone, t.processTest)
		case t.isRealTime:
			together = append(together, t.processTest)
		default:
			computing = append(computing, t.processTest)
		}
	}
	together = spread(together)
	run := func(t processTest) outcome { return r.runOne(scratch, t) }
	outcomes := inPool(computing, func(running int) bool { return running <= runtime.NumCPU() }, run)
	outcomes = append(outcomes, inPool(together, newGauge().hasRoom, run)...)
	outcomes = append(outcomes, inPool(alone, func(running int) bool { return running == 0 }, run)...)

	var failed failedTestsError
	var passed, skipped, listed int
	for i, t := range slices.Concat(computing, together, alone) {
		o := outcomes[i]
		r.cpu += o.cpu
		switch {
		case o.err == nil:
			passed++
			r.tell(t, o)
		case errors.Is(o.err, errSkipped):
			skipped++
		case isListed(changes, release, t.dir, failuresIn(t.name, o.output)):
			listed++
		default:
			failed = append(failed, t.dir+" "+t.name)
			r.tell(t, o)
		}
	}
	fmt.Fprintf(r.out, "   %s: %d pass, %d skip all or a part, %d fail as listed, %d fail\n", release, passed, skipped, listed, len(failed))
	if len(failed) > 0 {
		return fmt.Errorf("keep the programs of %s working, or name the wrong result in %s: %w", release, changedFile, failed)
	}
	return context.Cause(uninterrupted)
}

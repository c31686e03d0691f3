package main

import (
	"errors"
	"go/ast"
	"go/types"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// simulator is the package whose tests take longest under the race detector. They run in virtual time, and on one core.
const simulator = "./cluster/gendactest"

// test runs the README's test command, whose results are cached if it has just run.
func (r *runner) test() error { return r.do("go", "test", "./...") }

// long runs the tests that the README's command leaves out.
func (r *runner) long() error {
	pattern, packages, err := r.longTests()
	if err != nil {
		return err
	}
	args := []string{"-vet=off", "-timeout=45m", "-run", pattern}
	if r.release {
		return r.goTest([]string{"GENDAC_ALL_CELLS=1"}, append(args, packages...)...) // the table of faults in user code then plays every way
	}
	return r.goTest(nil, slices.Concat(args, []string{"-skip", longForRelease}, packages)...)
}

// longForRelease are the long tests of this command itself, the longest sweeps of rollouts, and the rollouts in the table of faults in user code.
const longForRelease = "^Test(TheGateFindsEachBreakOfWhatTheDocsShow|TheProgramsOfAReleaseJudgeTodaysSource|APlantedBugCountsOnlyIfSeedsFindIt|" +
	"AnOutageDecidesNoTrial|ABadReleaseStallsAtItsFirstProcess)$|^Test(AppActors|Entities|LeaderBehaviours)$/././^roll(out|back)$"

// longTests returns a pattern for the names of the tests that call long.Test, and their packages.
func (r *runner) longTests() (pattern string, packages []string, err error) {
	var names []string
	err = r.walk(func(p string) error {
		if !strings.HasSuffix(p, "_test.go") {
			return nil
		}
		functions, err := functionsOf(r.path(p), "Test")
		for _, f := range functions {
			if slices.ContainsFunc(f.Body.List, marksLong) {
				names = append(names, f.Name.Name)
				packages = append(packages, "./"+path.Dir(p))
			}
		}
		return err
	})
	if err == nil && len(names) == 0 {
		err = errors.New("no test calls long.Test")
	}
	slices.Sort(packages)
	return "^(" + strings.Join(names, "|") + ")$", slices.Compact(packages), err
}

func marksLong(s ast.Stmt) bool {
	call, is := s.(*ast.ExprStmt)
	return is && strings.HasPrefix(types.ExprString(call.X), "long.Test(")
}

// racedInCI are the packages in which goroutines share the most memory: mailboxes, futures and replicas. Racing every package takes
// too long for CI.
var racedInCI = []string{
	"./behaviours/process", "./behaviours/plumbing/hostapi", "./behaviours/genserver", "./behaviours/genstatem", "./behaviours/supervisor",
	"./actors/active", "./actors/app", "./actors/appctrl", "./gdict",
}

// raceTests runs the quick tests of racedInCI under the race detector, or with -release the tests of every package but the simulator.
func (r *runner) raceTests() error {
	if !r.release {
		long, _, err := r.longTests()
		if err != nil {
			return err
		}
		return r.raced(unraced+"|^TestTranscripts$|"+long, racedInCI...)
	}
	list, err := r.read("go", "list", "./...")
	if err != nil {
		return err
	}
	isSimulator := func(pkg string) bool { return strings.HasSuffix(pkg, strings.TrimPrefix(simulator, ".")) }
	return r.raced(unraced, slices.DeleteFunc(strings.Fields(list), isSimulator)...)
}

// simulator runs the simulator's tests under the race detector.
func (r *runner) simulator() error { return r.raced(unraced, simulator) }

// raced runs the tests that do not match skip under the race detector. Properties get a fifth of their cases.
func (r *runner) raced(skip string, packages ...string) error {
	race, err := r.race()
	if err != nil {
		return err
	}
	return r.goTest([]string{promptExit}, slices.Concat([]string{"-vet=off", "-short", "-timeout=2h"}, race, []string{"-run", ".", "-skip", skip}, packages)...)
}

// race returns -race, or nothing and a warning where the race detector cannot be built.
func (r *runner) race() ([]string, error) {
	cc, err := r.read("go", "env", "CC")
	if err != nil {
		return nil, err
	}
	compiler := strings.Fields(cc)
	if len(compiler) > 0 {
		if _, err := exec.LookPath(compiler[0]); err == nil {
			return []string{"-race"}, nil
		}
	}
	return nil, r.skip("NO RACE DETECTOR: it needs a C compiler (%s). Debian: apt-get install gcc libc6-dev", strings.TrimSpace(cc))
}

// unraced are long tests of pure cores, of the source's text and of this command, and sweeps of what shorter tests run too. The race detector would make them
// ten times slower and find nothing new.
const unraced = "^Test(Scripts$|EveryAlarmIsDeclaredOnce|RetiredWordsAreGone|" +
	"TheDiagramIsWhatTheMachineDoes|TheGateFinds|AtMostOneActiveWhateverHappens|TwoWishesEnd|" +
	"ASleeperIsNeverLeftBehind|ALateAnswerIsNotConfirmed|ALeaderHoldsOnOver|Random(Splits|Electorates|OrderlyLeaves|TimingChanges|Crashes|Candidates)|" +
	"LeasesOutlastTheLeader|ATimingChangeCostsNoLease|WhatEntriesCountCovers|AVirtualLeaderGivesOut|AWishIsNeverHalfDone|ASpecificationIsNeverHalfApplied)"

// splits plays more seeds of genleader's random tests than go test does. They have one goroutine each, so the race detector would find nothing.
func (r *runner) splits() error {
	test := []string{"test", "-vet=off", "-timeout=45m", "./behaviours/genleader"}
	if err := r.do("go", append(test, "-run", "^TestRandomSplits", "-seeds", "1000")...); err != nil {
		return err
	}
	return r.do("go", append(test, "-run", "^Test(Random|LeasesOutlastTheLeader)", "-skip", "^TestRandomSplits", "-seeds", "100")...)
}

// operations plays more seeds of the simulations than go test does.
func (r *runner) operations() error {
	return r.do("go", "test", "-vet=off", "-timeout=45m", "-run", "^TestOperations", simulator, "-seeds", "130")
}

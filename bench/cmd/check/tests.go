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

// longForRelease are the long tests of this command itself, and the longest sweep of rollouts.
const longForRelease = "^Test(TheGateFindsEachBreakOfWhatTheDocsShow|TheProgramsOfAReleaseJudgeTodaysSource|APlantedBugCountsOnlyIfSeedsFindIt|" +
	"AnOutageDecidesNoTrial)$"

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

// concurrency are the imports that show that a package, or its tests, may have several goroutines.
var concurrency = []string{"sync", "sync/atomic", "context", "testing/synctest"}

// isConcurrent is false for pure packages and for tools, which only the release check runs under the race detector.
func isConcurrent(dir string, imports []string) bool {
	return runsProduct(dir) && slices.ContainsFunc(imports, func(name string) bool { return slices.Contains(concurrency, name) })
}

// packagesRacedForRelease are slow under the race detector, and have hardly any concurrent code of their own.
var packagesRacedForRelease = []string{"cluster/gendactest/internal/platform", "cluster/cmd/gendac", "cluster/spec"}

// testsRacedForRelease take ten seconds or more each under the race detector.
const testsRacedForRelease = "^Test(Transcripts|EveryGrantComesBack|GarbageIsDropped|ATimerTakesItsTimeWhateverTheWallClocksDo|" +
	"ASessionEndsThoughItsLeaderIsLostBehindOnDown|AnAnswerIsTakenBackOnceThoughItsLeaderIsLostBeforeTheDismissal|" +
	"OnlyALargeGroupThatRecoversUnderStrainWaitsLongerForItsLeader|AllMeansAlsoTheFailuresWithoutANote|" +
	"ARequestIDLastsAsLongAsItsMessage|AnOutageDoesNotUseUpARequestID|ARequestIDLastsForADay|RepliesKeepToAQuarterOfTheDictionary|" +
	"TheSuccessorOfAnAbandonedEntityIsTheOnlyWriterOfItsJournal|EveryWayOfATurnKeepsThePromises|DeliveriesAreBoundedAndTakeTurns|" +
	"RepeatedPanicsLeaveTheGroupItsTime)$"

// raceTests runs the tests of all but the simulator under the race detector. Without -release, it leaves out long and slow tests, pure packages and tools.
func (r *runner) raceTests() error {
	list, err := r.read("go", "list", "-f", `{{.Module.Path}} {{.ImportPath}} {{join .Imports " "}} {{join .TestImports " "}} {{join .XTestImports " "}}`, "./...")
	if err != nil {
		return err
	}
	var packages []string
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		dir := strings.TrimPrefix(strings.TrimPrefix(words[1], words[0]), "/") // empty for the module's root
		isRacedInCI := isConcurrent(dir, words[2:]) && !slices.Contains(packagesRacedForRelease, dir)
		if "./"+dir != simulator && (r.release || isRacedInCI) {
			packages = append(packages, "./"+dir)
		}
	}
	if r.release {
		return r.raced(".", unraced, packages...)
	}
	long, _, err := r.longTests()
	if err != nil {
		return err
	}
	return r.raced(".", unraced+"|"+testsRacedForRelease+"|"+long, packages...)
}

// simulator runs the simulator's tests under the race detector. Without -release, it plays one seed of each site.
func (r *runner) simulator() error {
	if r.release {
		return r.raced(".", unraced, simulator)
	}
	return r.raced("^TestOperations", unraced, simulator, "-seeds", "7")
}

// raced runs the tests that match run and not skip under the race detector. Properties get a fifth of their cases.
func (r *runner) raced(run, skip string, args ...string) error {
	race, err := r.race()
	if err != nil {
		return err
	}
	return r.goTest([]string{promptExit}, slices.Concat([]string{"-vet=off", "-short", "-timeout=60m"}, race, []string{"-run", run, "-skip", skip}, args)...)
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

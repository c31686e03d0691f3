package main

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// fixedSeed is the import that gives the property tests of a package the same cases in every run.
const fixedSeed = "github.com/gendac/gendac/bench/seeded"

// freshProperties runs the packages that have property tests with cases drawn now. A failure prints its seed.
func (r *runner) freshProperties() error {
	list, err := r.read("go", "list", "-f", `{{.ImportPath}} {{join .TestImports " "}} {{join .XTestImports " "}}`, "./...")
	if err != nil {
		return err
	}
	var packages []string
	for line := range strings.Lines(list) {
		if words := strings.Fields(line); slices.Contains(words, fixedSeed) {
			packages = append(packages, words[0])
		}
	}
	if len(packages) == 0 {
		return errors.New("no test imports " + fixedSeed)
	}
	return r.do("env", append([]string{"RAPID_SEED=0", "go", "test", "-vet=off", "-count=1", "-timeout=30m", "-run", "."}, packages...)...)
}

// freshSeeds plays the simulation with seeds drawn now, and goes on after one that fails. It prints the timeline of a failure, because
// a seed need not fail again.
func (r *runner) freshSeeds() error {
	first := strconv.FormatUint(1_000_000+rand.Uint64N(1_000_000_000), 10)
	return r.do("go", "test", "-vet=off", "-count=1", "-timeout=90m", "-run", "^TestOperations", simulator, "-first", first, "-seeds", "2000", "-brief", "-logs")
}

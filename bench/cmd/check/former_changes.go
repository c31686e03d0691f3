package main

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const changedFile = "bench/cmd/check/changed.txt"

//go:embed changed.txt
var changed string

// A change names a test or subtest of earlier releases that may fail today.
type change struct {
	releases  []string
	dir, test string
}

func parseChanges(list string) (changes []change, err error) {
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if len(words) < 4 {
			return nil, fmt.Errorf("%s: %q needs releases, a directory, a test and a reason", changedFile, strings.TrimSpace(line))
		}
		changes = append(changes, change{releases: strings.Split(words[0], ","), dir: words[1], test: words[2]})
	}
	return changes, nil
}

var failLine = regexp.MustCompile(`(?m)^\s*--- FAIL: (\S+)`)

// failuresIn returns the innermost subtests that have failed. After a panic the rest has not run, so the whole test has failed.
func failuresIn(test, output string) (innermost []string) {
	for _, found := range failLine.FindAllStringSubmatch(output, -1) {
		if !strings.Contains(output, "--- FAIL: "+found[1]+"/") {
			innermost = append(innermost, found[1])
		}
	}
	if len(innermost) == 0 || !strings.Contains(output, "\nFAIL\n") {
		return []string{test}
	}
	return innermost
}

// isListed reports whether the changes name each failure, or a test above it.
func isListed(changes []change, release, dir string, failures []string) bool {
	for _, failure := range failures {
		covers := func(c change) bool {
			return slices.Contains(c.releases, release) && c.dir == dir && strings.HasPrefix(failure+"/", c.test+"/")
		}
		if !slices.ContainsFunc(changes, covers) {
			return false
		}
	}
	return true
}

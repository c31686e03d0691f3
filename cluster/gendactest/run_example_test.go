package gendactest_test

import (
	"os"
	"testing"
)

// runTest runs a test from an example, which has no *testing.T. The test's own output goes to standard error, apart from the example's.
func runTest(test func(*testing.T)) bool {
	stdout := os.Stdout
	os.Stdout = os.Stderr
	defer func() { os.Stdout = stdout }()
	all := func(_, _ string) (bool, error) { return true, nil }
	return testing.RunTests(all, []testing.InternalTest{{Name: "TestOfTheExample", F: test}})
}

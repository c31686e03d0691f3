// Package long marks the tests that "go test ./..." leaves to the full check. It is not for users of gendac.
package long

import (
	"flag"
	"testing"
)

// Test leaves a test out unless -run has chosen it. It is for sweeps, and for tests that call the go tool. Call it in the test function
// itself, where the step "long" of the check looks for it.
func Test(t *testing.T) {
	t.Helper()
	if flag.Lookup("test.run").Value.String() == "" {
		t.Skip("a long test: choose it with -run, or all tests with -run .")
	}
}

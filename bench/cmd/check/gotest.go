package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
)

// slowTest is the number of seconds from which a test's time is printed.
const slowTest = 10

// goTest runs go test with further variables in its environment. In CI a skipped test is a failure.
func (r *runner) goTest(env []string, args ...string) error {
	fmt.Fprintf(r.out, "   $ go test %.200s\n", strings.Join(args, " "))
	cmd := r.command("env", slices.Concat(env, []string{"go", "test"}, args, []string{"-json"})...)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = r.root, &stderr
	defer r.account(cmd, time.Now())
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	skipped, unread := summarize(events, r.out)
	if err := errors.Join(unread, events.Close(), cmd.Wait()); err != nil {
		return fmt.Errorf("go test: %w\n%s", err, &stderr)
	}
	if len(skipped) > 0 {
		return r.skip("skipped tests: %s", strings.Join(skipped, ", "))
	}
	return nil
}

// A testEvent is a line of go test -json.
type testEvent struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// summarize prints the result of each package, the time of slow tests, and the output of every test that did not pass.
func summarize(events io.Reader, out io.Writer) (skipped []string, err error) {
	unpassed := map[string][]byte{} // output, by package and test
	for lines := json.NewDecoder(events); lines.More(); {
		var e testEvent
		if err := lines.Decode(&e); err != nil {
			return skipped, err
		}
		name := e.Package + " " + e.Test
		switch {
		case e.Test == "" && e.Output != "":
			if e.Output != "PASS\n" && !strings.HasPrefix(e.Output, "?") {
				fmt.Fprint(out, e.Output)
			}
		case e.Test == "": // the package has begun or ended
			for _, test := range slices.Sorted(maps.Keys(unpassed)) {
				if strings.HasPrefix(test, name) {
					fmt.Fprintf(out, "%s", unpassed[test])
					delete(unpassed, test)
				}
			}
		case e.Action == "pass", e.Action == "skip" && strings.HasPrefix(e.Test, "Fuzz"): // a fuzz target skips inputs
			if !bytes.Contains(unpassed[name], []byte("DATA RACE")) { // which may be that of a test beside it
				delete(unpassed, name)
			}
			if e.Elapsed >= slowTest && !strings.Contains(e.Test, "/") {
				fmt.Fprintf(out, "   %4.0fs %s\n", e.Elapsed, e.Test)
			}
		case e.Action == "skip":
			skipped = append(skipped, name)
		default:
			unpassed[name] = append(unpassed[name], e.Output...)
		}
	}
	return skipped, nil
}

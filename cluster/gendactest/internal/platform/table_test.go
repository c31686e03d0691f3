package platform_test

import (
	"context"
	"flag"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"testing"

	_ "github.com/gendac/gendac/cluster/gendactest" // sets platform.Play
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

// The table of faults in user code. A column is a kind of user code, and has a file and a test of its own. A cell is named WAY/ROW/MOMENT:
//
//	go test ./cluster/gendactest/internal/platform -run 'TestAppActors/pair/hangs/rollout' -logs
//
// Only the recommended ways are played, unless GENDAC_ALL_CELLS is set.

var showLogs = flag.Bool("logs", false, "show the members' logs")

// group is the name under which every way declares the code under test.
const group = "ledger"

// A row is what the user's code does.
type row string

const (
	hangs           row = "hangs"
	panicsAlways    row = "panics-always"
	panicsSometimes row = "panics-sometimes"
	neverReplies    row = "never-replies"
	endsProcess     row = "ends-process"
	cannotStart     row = "cannot-start"
	cannotStop      row = "cannot-stop"
	changesType     row = "changes-type"

	busy         row = "busy"
	slow         row = "slow"
	idle         row = "idle"
	rejecting    row = "rejecting"
	providerDown row = "provider-down"
)

var (
	faultyRows   = []row{hangs, panicsAlways, panicsSometimes, neverReplies, endsProcess, cannotStart, cannotStop, changesType}
	innocentRows = []row{busy, slow, idle, rejecting, providerDown}
)

func (r row) isInnocent() bool { return slices.Contains(innocentRows, r) }

// A moment is when the code does it. Innocent code does it in both releases.
type moment string

const (
	steady   moment = "steady"   // the running release does it for a while
	rollout  moment = "rollout"  // the next release does it, and meets the gates
	rollback moment = "rollback" // the next release does it and was forced on the workers; the former one returns through the gates
)

// A way is one public way to declare a kind of user code.
type way struct {
	name        string
	recommended bool
	// declare returns the program of one process. Its callbacks call those of the code.
	declare func(*code) release
	// inapplicable, which may be nil, says why a cell cannot apply, or returns "".
	inapplicable func(row, moment) string
	// mend, which may be nil, follows the advice of an alarm once the cause has gone. It is called only if an alarm names the group.
	mend func(*cell)
	// onServers is true if only servers run the code, so that a release is forced on them too.
	onServers bool
	// logs, which may be nil, gets the members' logs.
	logs io.Writer
}

// A release is the program of one process, with its callers.
type release struct {
	program program.Program
	// adjust, which may be nil, changes the configuration: for a way that has a file, or does without package program.
	adjust func(*node.Config)
	// run, which may be nil, is called when the process has started, as Program.Run is.
	run func(platform.Process)
	// write enters an id into the ledger. It returns nil if that was acknowledged.
	write func(ctx context.Context, from platform.Process, id string) error
	// read returns how often each id is in the ledger.
	read func(ctx context.Context, from platform.Process) (map[string]int, error)
}

// playColumn plays every cell of the ways. A cell that cannot apply logs why.
func playColumn(t *testing.T, ways ...way) {
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	for _, w := range ways {
		if !w.recommended && os.Getenv("GENDAC_ALL_CELLS") == "" {
			continue
		}
		for _, r := range slices.Concat(faultyRows, innocentRows) {
			for _, m := range []moment{steady, rollout, rollback} {
				t.Run(w.name+"/"+string(r)+"/"+string(m), func(t *testing.T) {
					if why := w.whyNot(r, m); why != "" {
						t.Log("does not apply: " + why)
						return
					}
					playCell(t, w, r, m, moments[m])
				})
			}
		}
	}
}

func (w way) whyNot(r row, m moment) string {
	switch {
	case r == changesType && m == steady:
		return "only a release changes a type"
	case w.inapplicable != nil:
		return w.inapplicable(r, m)
	}
	return ""
}

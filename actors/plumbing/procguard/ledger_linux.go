package procguard

import (
	"os"
	"time"

	"github.com/gendac/gendac/actors/internal/tree"
)

// Ledger returns the file in which the guards of this process record what they run. A supervisor that outlives the process inherits it and
// passes it to Sweep, as package guard does. Do not close it.
func Ledger() (*os.File, error) { return tree.Ledger() }

// Sweep takes the Ledger of a process that has ended. It waits until the deadline for the guards to end, and kills the processes of guards that
// were killed. It returns true if all processes are known to have ended, all addresses are released, and all OnLost commands have succeeded.
//
// It is also safe while that process lives, but then its result proves nothing.
func Sweep(ledger *os.File, deadline time.Time) bool { return tree.SweepAll(ledger, deadline) }

// Releasing says whether a guard of a Ledger is cleaning up after its command. That ends by itself, within the command's timeouts.
func Releasing(ledger *os.File) bool { return tree.Releasing(ledger) }

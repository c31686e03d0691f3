package osproc

import "time"

// A PendingStop is an active instance in a Ledger whose member has not seen it stop. Only instances with a hook, a probe, roles or an address
// are recorded, and none while it is in maintenance.
type PendingStop struct {
	Member   string
	Instance string
	Epoch    uint64
	Failure  string // why the stop counts as failed; empty if it does not, or not yet

	cleanup       cleanup
	debt          debt
	memberMayLive bool // so a hook could end a service that the member has activated anew
}

// A stopNote is what a member writes into the ledger for a PendingStop.
type stopNote struct {
	Member   string
	Instance string
	Epoch    uint64
	Cleanup  cleanup
}

// A cleanup says how to start a guard that does what the guard of a command had to do in the end.
type cleanup struct {
	Path string
	Args []string
	Dir  string
	Env  []string

	Within   time.Duration // time limit for the whole guard
	Hooks    *hooks        // commands that probe the service and end its role; nil: the guard runs only on_stop or on_lost
	HooksEnv []string
	// Unproven is true if the command's own guard does not ask the probe, which has to confirm the end.
	Unproven bool
}

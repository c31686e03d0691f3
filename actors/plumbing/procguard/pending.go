package procguard

import "time"

// A PendingStop is an active instance in a Ledger whose member has not seen it stop. Only instances with a hook, a probe, roles or an address
// are recorded, and none while it is in maintenance.
type PendingStop struct {
	Member   string
	Instance string
	Epoch    uint64
	Failure  string // why the stop counts as failed; empty if it does not, or not yet

	cleanup       Cleanup
	debt          debt
	memberMayLive bool // so a hook could end a service that the member has activated anew
}

// A StopNote is what a member writes into the ledger for a PendingStop.
type StopNote struct {
	Member   string
	Instance string
	Epoch    uint64
	Cleanup  Cleanup
}

// A Cleanup says how to start a guard that does what the guard of a command had to do in the end.
type Cleanup struct {
	Path string
	Args []string
	Dir  string
	Env  []string

	Within   time.Duration // time limit for the whole guard
	Hooks    *Hooks        // commands that probe the service and end its role; nil: the guard runs only on_stop or on_lost
	HooksEnv []string
	// Unproven is true if the command's own guard does not ask the probe, which has to confirm the end.
	Unproven bool
}

// Proves reports whether a probe has to confirm the end of the service.
func (h Hooks) Proves() bool { return len(h.Probe) > 0 && h.NeedsProof }

package adminserver

import "context"

// A Prover is a Backend whose member may have to prove its revision in a rollout: see docs/operate/releases.md.
type Prover interface {
	// Proven returns nil once the member's revision has run a unit of each group that another revision could run, and else why not.
	Proven() error
}

// readiness is Backend.Ready, and if asked also Prover.Proven.
func readiness(ctx context.Context, backend Backend, proven bool) error {
	if err := backend.Ready(ctx); err != nil {
		return err
	}
	if p, can := backend.(Prover); can && proven {
		return p.Proven()
	}
	return nil
}

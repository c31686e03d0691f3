package node

import (
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

// lenientSpecification returns Config.Spec with the lenient timing, or nil if a new cluster is to get Config.Spec as it is.
func lenientSpecification(cfg *Config) *store.Specification {
	given := cfg.Spec.Timing
	if !cfg.LenientIfNew || given.OfLeases() != spec.DefaultTiming().OfLeases() {
		return nil
	}
	lenient := deep.Copy(cfg.Spec)
	lenient.Timing = spec.LenientTiming()
	lenient.Timing.Heartbeat, lenient.Timing.Settle = given.Heartbeat, given.Settle
	if lenient.Validate() != nil { // another field, such as forget_after, relies on the short timing
		return nil
	}
	first, _ := store.NewSpecification(lenient) // it fails only where it has failed for Config.Spec
	return first
}

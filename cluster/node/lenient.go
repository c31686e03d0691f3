package node

import (
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/spec"
)

// lenientSpecifications returns Config.Spec with each lenient timing, or nil if a new cluster is to get Config.Spec as it is.
func lenientSpecifications(cfg *Config) (all []*store.Specification) {
	given := cfg.Spec.Timing
	if !cfg.LenientIfNew || given.OfLeases() != spec.DefaultTiming().OfLeases() {
		return nil
	}
	for _, timing := range fitness.LenientTimings() {
		lenient := deep.Copy(cfg.Spec)
		lenient.Timing = timing
		lenient.Timing.Heartbeat, lenient.Timing.Settle = given.Heartbeat, given.Settle
		stored, err := store.NewSpecification(lenient)
		if err != nil || lenient.Validate() != nil { // another field, such as forget_after, relies on a shorter timing
			break
		}
		all = append(all, stored)
	}
	return all
}

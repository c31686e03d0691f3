package node

import (
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// keepsTiming reports whether the member leaves the timing to its cluster.
func keepsTiming(cfg *Config) bool {
	return cfg.LenientIfNew && cfg.Spec.Timing.OfLeases() == spec.DefaultTiming().OfLeases()
}

// lenientSpecifications returns Config.Spec with each lenient timing, or nil if a new cluster is to get Config.Spec as it is.
func lenientSpecifications(cfg *Config) (all []*store.Specification) {
	if !keepsTiming(cfg) {
		return nil
	}
	for _, lenient := range fitness.WithLenientTimings(cfg.Spec) {
		stored, err := store.NewSpecification(lenient)
		if err != nil {
			break
		}
		all = append(all, stored)
	}
	return all
}

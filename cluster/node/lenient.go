package node

import (
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// lenientSpecifications returns Config.Spec with each lenient timing, or nil if a new cluster is to get Config.Spec as it is.
func lenientSpecifications(cfg *Config) (all []*store.Specification) {
	if !cfg.LenientIfNew || cfg.Spec.Timing.OfLeases() != spec.DefaultTiming().OfLeases() {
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

package assembly

import (
	"cmp"

	"github.com/gendac/gendac/cluster/store"
)

// firstVersion returns the specification that the member gives a new cluster.
func firstVersion(cfg *Config) *store.Specification { return cmp.Or(cfg.Lenient, cfg.Own) }

// ownIn returns the member's file as it counts in a cluster: with the lenient timing if the cluster has that, so that no rollout
// changes a timing by itself.
func ownIn(cfg *Config, current *store.Specification) *store.Specification {
	if cfg.Lenient != nil && cfg.Lenient.Spec.Timing.OfLeases() == current.Spec.Timing.OfLeases() {
		return cfg.Lenient
	}
	return cfg.Own
}

// ownFile returns the digest of ownIn; nothing if the member's specification came from the cluster.
func ownFile(cfg *Config, current *store.Specification) string {
	if cfg.Joined {
		return ""
	}
	return ownIn(cfg, current).Digest
}

package assembly

import "github.com/gendac/gendac/cluster/internal/control/store"

// firstVersion returns the specification that the member gives a new cluster.
func firstVersion(cfg *Config) *store.Specification {
	if len(cfg.Lenient) > 0 {
		return cfg.Lenient[0]
	}
	return cfg.Own
}

// ownIn returns the member's file as it counts in a cluster: with a lenient timing if the cluster has that, so that no rollout
// changes a timing by itself.
func ownIn(cfg *Config, current *store.Specification) *store.Specification {
	for _, own := range cfg.Lenient {
		if own.Spec.Timing.OfLeases() == current.Spec.Timing.OfLeases() {
			return own
		}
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

// ownToApply returns the member's file with the shortest of its timings that is no shorter than the cluster's, or else with the longest.
// An operator may have lengthened the cluster's timing because the load needs that. Files are still compared by ownIn: if their digests
// changed with an upgrade, an old file would look new and be applied again.
func ownToApply(cfg *Config, current *store.Specification) *store.Specification {
	own, needed := cfg.Own, current.Spec.Timing
	for _, longer := range cfg.Lenient {
		if own.Spec.Timing.Lease >= needed.Lease && own.Spec.Timing.Election >= needed.Election {
			break
		}
		own = longer
	}
	return own
}

package assembly

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/spec"
)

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

// isOwn reports whether a digest is that of the member's file, with any of its timings.
func isOwn(cfg *Config, digest string) bool {
	return cfg.Own.Digest == digest || slices.ContainsFunc(cfg.Lenient, func(own *store.Specification) bool { return own.Digest == digest })
}

// ownToApply returns the member's file with the cluster's timing, unless the file has chosen one. An operator may have set that timing
// by hand. Files are still compared by ownIn: if their digests changed with an upgrade, an old file would look new and be applied again.
func ownToApply(cfg *Config, current *store.Specification) (*store.Specification, error) {
	own := ownIn(cfg, current)
	timing := current.Spec.Timing
	timing.Settle = own.Spec.Timing.Settle
	if own.Spec.Timing.Heartbeat != spec.DefaultTiming().Heartbeat {
		timing.Heartbeat = own.Spec.Timing.Heartbeat
	}
	if !cfg.KeepsTiming || timing == own.Spec.Timing {
		return own, nil
	}
	kept := deep.Copy(own.Spec)
	kept.Timing = timing
	if err := kept.Validate(); err != nil {
		return nil, fmt.Errorf("with the cluster's timing: %w", err)
	}
	return store.NewSpecification(kept)
}

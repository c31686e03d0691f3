package admin

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// An Unsettled error says what is not yet as a version of the specification says. The cluster goes on with it, unless it has Failed.
type Unsettled struct {
	Version uint64
	Missing string
	Failed  bool // its rollout has stopped at a failure
}

// Error names the version and what is missing.
func (u *Unsettled) Error() string {
	if u.Failed {
		return fmt.Sprintf("admin: version %d is stored, and its rollout has failed: %s", u.Version, u.Missing)
	}
	return fmt.Sprintf("admin: version %d is stored, and not carried out yet: %s", u.Version, u.Missing)
}

// Specifications is how the specification of the cluster is read and changed. A member has it (node.Control), and so has a Client, by way
// of a member.
type Specifications interface {
	// Versions are the latest one and the former ones that are kept, the latest first.
	Versions(ctx context.Context) ([]spec.Version, error)
	// Version returns one of them with what it says; zero is the latest. It may match ErrUnknownVersion.
	Version(ctx context.Context, number uint64) (spec.Version, *spec.Spec, error)
	// Apply makes a specification the next version, and returns when that is stored. With an error that matches ErrUncertain it may have
	// been; with any other it was not.
	Apply(ctx context.Context, s *spec.Spec, o ApplyOptions) (Applied, error)
	// AwaitVersion returns nil when the cluster is as a version says. When its rollout fails, or ctx ends first, the error is an *Unsettled.
	AwaitVersion(ctx context.Context, number uint64) error
	// Foresee says what becomes of the cluster if something happens now.
	Foresee(ctx context.Context, what Supposition) (Outlook, error)
}

// ApplyOptions say how a specification is to be applied.
type ApplyOptions struct {
	By, Why     string       // who applies it, and the reason
	Caller      model.Caller // who applies it, if it is by the admin API
	Expect      uint64       // the version that the change was made from; zero: whichever is the latest
	DryRun      bool         // say what would change, and store nothing
	StopRemoved bool         // groups that are active may be removed
	Ahead       bool         // applications may be new that no member can run yet: the next version of its program has them
}

// An Applied says what a new version changes.
type Applied struct {
	Version spec.Version  `json:"version"` // that is the latest now
	Changes []spec.Change `json:"changes"` // none: nothing differs, and nothing was stored
	Steps   []model.Step  `json:"steps"`   // what the leader does, in this order
	Alarms  []model.Alarm `json:"alarms"`  // that are left, and that there are not now
	// GivesUp are the losses that the cluster survives now, and would not by the new version. Only a dry run has them.
	GivesUp []Survival `json:"gives_up,omitempty"`
}

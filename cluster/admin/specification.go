package admin

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// An Unsettled error says which part of a version is not rolled out yet. The rollout continues, unless it has Failed.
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

// Specifications reads and changes the cluster's specification. node.Control implements it, and Client.Specifications returns one.
type Specifications interface {
	// Versions lists the stored versions, newest first.
	Versions(ctx context.Context) ([]spec.Version, error)
	// Version returns a stored version and its content; zero is the latest. The error may match ErrUnknownVersion.
	Version(ctx context.Context, number uint64) (spec.Version, *spec.Spec, error)
	// Apply makes a specification the next version, and returns when that is stored. With an error that matches ErrUncertain it may have
	// been; with any other it was not.
	Apply(ctx context.Context, s *spec.Spec, o ApplyOptions) (Applied, error)
	// AwaitVersion waits until a version is rolled out. If the rollout fails, or ctx ends first, the error is an *Unsettled.
	AwaitVersion(ctx context.Context, number uint64) error
	// Foresee predicts what the cluster would do if something happened now.
	Foresee(ctx context.Context, what Supposition) (Outlook, error)
}

// ApplyOptions say how a specification is to be applied.
type ApplyOptions struct {
	By, Why     string       // who applies it, and the reason
	Caller      model.Caller // who applies it, if it is by the admin API
	Expect      uint64       // fail unless this is the current version; zero: do not check
	DryRun      bool         // say what would change, and store nothing
	StopRemoved bool         // allow the removal of active groups
	Ahead       bool         // allow new applications that no member can run yet
}

// An Applied says what a new version changes.
type Applied struct {
	Version spec.Version  `json:"version"` // the latest version after the call
	Changes []spec.Change `json:"changes"` // none: nothing differs, and nothing was stored
	Steps   []model.Step  `json:"steps"`   // the leader's steps, in order
	Alarms  []model.Alarm `json:"alarms"`  // new alarms that remain afterwards
	// GivesUp are the losses that the cluster survives now, and would not by the new version. Only a dry run has them.
	GivesUp []Survival `json:"gives_up,omitempty"`
}

package genleader

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/behaviours/process"
)

// errNoState is why a group has no image for a backup.
var errNoState = fmt.Errorf("%w: Snapshot is left to Defaults", ErrUnsupported)

// snapshotAsked asks the actor for an image.
type snapshotAsked struct{ answer chan localAnswer }

// Snapshot returns the behaviour's image of what this member has applied, for a backup. Call ReadIndex and WaitApplied first if it must have
// every acknowledged broadcast. Seed makes a group of the image. The error matches ErrUnsupported if the behaviour leaves Snapshot to Defaults.
// A context without a deadline gets one of five seconds.
func (g *Group) Snapshot(ctx context.Context) (Image, error) {
	ctx, cancel := withPatience(ctx)
	defer cancel()
	asked := snapshotAsked{answer: make(chan localAnswer, 1)}
	if !g.tell(asked) {
		return nil, g.stopped()
	}
	select {
	case out := <-asked.answer:
		image, _ := out.reply.(Image)
		return image, out.err
	case <-g.gone:
		return nil, g.stopped()
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: %w", process.ErrTimeout, context.Cause(ctx))
	}
}

// showSnapshotProblem sets what the view says if the group has no other problem. An empty text ends it.
func (s *shell) showSnapshotProblem(problem string) {
	if problem == s.snapshotProblem {
		return
	}
	v := s.current
	if v.Problem == s.snapshotProblem {
		v.Problem = ""
	}
	s.snapshotProblem = problem
	s.announce(v)
}

func (s *shell) answerSnapshot(asked snapshotAsked) {
	image, err := s.snapshot()
	if err != nil {
		s.showSnapshotProblem("no snapshot for a backup: " + err.Error())
	}
	if _, missing := image.(gapNote); missing {
		image, err = nil, errNoState
	}
	asked.answer <- localAnswer{image, err}
}

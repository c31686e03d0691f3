package genleader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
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
	taken, err := g.capture(ctx)
	if err = cmp.Or(err, taken.loss); err != nil {
		return nil, err
	}
	if _, missing := taken.image.(gapNote); missing {
		return nil, errNoState
	}
	return taken.image, nil
}

// captured is a replica as of one index. As an Image, it is the behaviour's image behind what a backup needs of the ledger.
type captured struct {
	image  Image
	ledger ledger.Ledger
	index  uint64
	loss   error // why the image is good only for a thin member's read; nil if it is whole
}

func (c captured) WriteTo(w io.Writer) (int64, error) {
	if c.loss != nil {
		return 0, c.loss
	}
	head, err := w.Write(replayed{note: c.ledger.Sum()}.appendTo(nil))
	if err != nil {
		return int64(head), err
	}
	rest, err := c.image.WriteTo(w)
	return int64(head) + rest, err
}

func (g *Group) capture(ctx context.Context) (captured, error) {
	ctx, cancel := withPatience(ctx)
	defer cancel()
	asked := snapshotAsked{answer: make(chan localAnswer, 1)}
	if !g.tell(asked) {
		return captured{}, g.stopped()
	}
	select {
	case out := <-asked.answer:
		return out.reply.(captured), out.err
	case <-g.gone:
		return captured{}, g.stopped()
	case <-ctx.Done():
		return captured{}, fmt.Errorf("%w: %w", process.ErrTimeout, context.Cause(ctx))
	}
}

// showProblem sets one of the texts that the view has if the core has no problem. An empty text ends the problem.
func (s *shell) showProblem(shown *string, problem string) {
	if problem == *shown {
		return
	}
	v := s.current
	if v.Problem == *shown {
		v.Problem = ""
	}
	*shown = problem
	s.announce(v)
}

func (s *shell) answerSnapshot(asked snapshotAsked) {
	image, err := s.snapshot()
	if err != nil {
		s.showProblem(&s.snapshotProblem, "no snapshot for a backup: "+err.Error())
	}
	if note, missing := image.(gapNote); missing && (note.Latest > 0 || s.skipped) { // without a broadcast, the note is the whole state
		image, err = nil, errNoState
	}
	taken := captured{image: image, ledger: s.core.state.ledger, index: s.group.Applied()}
	if dropped, is := errors.AsType[*ledger.DroppedFieldsError](err); is {
		taken.image, taken.loss = dropped.Without, err
		err = nil
	}
	asked.answer <- localAnswer{taken, err}
}

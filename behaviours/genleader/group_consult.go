package genleader

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
)

// A Consultant is a Behaviour that answers questions outside of the group's turn, and without the log.
type Consultant interface {
	Behaviour
	// Consult runs on a member that takes itself for the leader, beside all other callbacks, and may wait until ctx ends. It must change no
	// replicated state, since a question may be repeated. For a current state, it calls g.CatchUp first.
	Consult(ctx context.Context, g *Group, question []byte) (answer []byte, err error)
}

// Consult asks the leader's [Consultant], from any member of a cluster. A context without a deadline gets one of five seconds.
func (g *Group) Consult(ctx context.Context, question []byte) ([]byte, error) {
	if err := g.admits(question); err != nil {
		return nil, err
	}
	if g.remote != nil {
		answer, err := g.remote.ask(ctx, Bounds{}, 0, wire.Relay_CONSULT, question)
		return answer.GetData(), err
	}
	if g.cfg.Host == nil {
		return nil, errNoHost
	}
	ctx, cancel := waits.Bound(ctx, g.system)
	defer cancel()
	answer, err := g.cfg.Host.routeTo(g.name).send(ctx, wire.Relay_CONSULT, 0, question)
	return answer.GetData(), err
}

func (g *Group) consultHere(ctx context.Context, question []byte) (answer []byte, err error) {
	defer recoverInto(&err)
	consultant, is := g.cfg.Behaviour.(Consultant)
	if !is {
		return nil, ErrUnsupported
	}
	if err := g.Diverged(); err != nil {
		return nil, err
	}
	if answer, err = consultant.Consult(ctx, g, question); len(answer) > maxMessage {
		return nil, fmt.Errorf("%w: the answer has %d bytes, and the limit is %d", ErrTooLarge, len(answer), maxMessage)
	}
	return answer, err
}

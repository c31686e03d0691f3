package replicated

import (
	"context"

	"github.com/gendac/gendac/behaviours/genleader"
)

// An Opened is a replica in a group that has no genleader.Host, by which a Kind would find it.
type Opened[S, Req, Reply any] struct{ handle[S, Req, Reply] }

// OpenBare opens the group of Of by a function of the test.
func OpenBare[S, Req, Reply any](
	open func(string, genleader.Config) (*genleader.Group, error), name string, apply func(*S, Req) (Reply, error),
) (*Opened[S, Req, Reply], error) {
	replica := Of(name, apply).New().(*behaviour[S, Req, Reply])
	group, err := open(name, genleader.Config{Behaviour: replica})
	return &Opened[S, Req, Reply]{handle[S, Req, Reply]{replica: replica, group: group}}, err
}

func (o *Opened[S, Req, Reply]) Call(ctx context.Context, request Req) (Reply, error) {
	return o.call(ctx, ctx, request, func(context.Context) (*genleader.Group, error) { return o.group, nil })
}

func (o *Opened[S, Req, Reply]) Group() *genleader.Group { return o.group }

package member

import (
	"context"
	"errors"
)

// ErrFounded means that another process has claimed the bootstrap of the cluster.
var ErrFounded = errors.New("member: the cluster has been founded")

// An Arbiter is a Discovery that can choose the one process which founds a cluster without named members.
type Arbiter interface {
	// Claim returns nil for the first process that calls it, also when that one calls again, and for no other until Release. For the others
	// the error matches ErrFounded, and says how an operator releases the claim. After any other error the claim may have been made.
	Claim(ctx context.Context, self Member) error
	// Release takes the claim back, whoever has it.
	Release(ctx context.Context) error
}

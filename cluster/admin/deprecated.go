package admin

import (
	"context"
	"errors"

	"github.com/gendac/gendac/gdict"
)

// A DictBackend has a dictionary.
//
// Deprecated: Every Backend has this method.
type DictBackend interface{ Dict() *gdict.Dict }

// A Joiner says whether its member has joined.
//
// Deprecated: Every Backend has this method.
type Joiner interface{ Joined() error }

// A RaftBackend shows the groups that elect a leader.
//
// Deprecated: Every Backend has these methods.
type RaftBackend interface {
	RaftGroups(ctx context.Context) []RaftGroup
	RaftGroup(ctx context.Context, name string) (RaftGroup, error)
	TransferLeadership(ctx context.Context, group, to string) (Transfer, error)
}

// Errors of a Backend that was no DictBackend or RaftBackend.
//
// Deprecated: They are never returned.
var (
	ErrNoDict = errors.New("admin: the member shows no dictionary")
	ErrNoRaft = errors.New("admin: the member shows no groups that elect a leader")
)

func (r *Refusal) withStatus() *Refusal {
	r.Status = refusals[find(r)].status
	return r
}

func (g RaftGroup) withDeprecated() RaftGroup {
	g.Resting = g.Hibernating
	return g
}

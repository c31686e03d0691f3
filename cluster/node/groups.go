package node

import (
	"context"
	"errors"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

const (
	reservedGroups = assembly.ReservedGroups
	clusterGroup   = assembly.ClusterGroup
)

// ErrStopping means that a group cannot be opened because the member stops or has stopped.
var ErrStopping = assembly.ErrStopping

// Group opens this member's part of a group that your program defines. Use it for a group that is made at run time, or that needs a
// genleader.Config of its own. Otherwise prefer replicated.Of or genleader.Of, in Leaders.
//
// The other members open their parts under the same name,
// at any time; the group begins when the expected members have done so. Leave closes this part; after that you can open
// the name again. Stop leaves all groups. If a group fails, the member goes on, is not ready, and the group's Err says why.
// For a group that is restarted, use Config.Leaders. On a thin member, calls, casts and reads go to the leader: see genleader.Host.Remote.
//
// Of cfg, Behaviour is needed. Self and Send are the node's; without Candidates all members of the specification vote, a
// witness of the specification is one here; a zero Timing follows the specification's. Such a group hibernates when it has
// nothing to do, unless cfg asks for Leases.
//
// The group is kept where the member keeps its state: below its directory, or in memory. A Storage of cfg takes precedence.
//
// It waits for the group's actor to start, at most 5 s. Errors: ErrStopping, *Error, genleader.ErrOpen, and those of
// genleader.New. The group outlasts an actor that opens it: after a restart, that finds it in a *genleader.OpenError.
func (n *Node) Group(name string, cfg genleader.Config) (*genleader.Group, error) {
	if strings.HasPrefix(name, reservedGroups) {
		return nil, &Error{"Group", name, "names that begin with " + reservedGroups + " are the cluster's own"}
	}
	return n.core.Groups.Open(name, cfg, func(*genleader.Group) {})
}

// OpenDict opens this member's part of a dictionary that your program defines: see Group. The options are those of
// gdict.New. Open it on all that may vote first: until then nobody leads, and writes fail with genleader.ErrNoLeader. Close it
// with Leave of its group, which is returned too. On members that keep their state in memory its contents are lost when
// every member has closed it. It grants no leases.
func (n *Node) OpenDict(name string, options ...gdict.Option) (*gdict.Dict, *genleader.Group, error) {
	if strings.HasPrefix(name, reservedGroups) {
		return nil, nil, &Error{"Dict", name, "names that begin with " + reservedGroups + " are the cluster's own"}
	}
	dict := gdict.New(append([]gdict.Option{dicthost.DefaultTotal(dictionaryLimit(0, memory.Limit()))}, options...)...)
	group, err := n.core.Groups.Open(name, genleader.Config{Behaviour: dict.Behaviour()}, func(g *genleader.Group) { dict.Attach(g) })
	if err != nil {
		return nil, nil, err
	}
	return dict, group, nil
}

// RaftGroups describes the groups that are open on this member: the cluster's own first, then the users' by name. One that
// has failed is among them until its name is opened again, one that was left is not.
func (n *Node) RaftGroups(ctx context.Context) []admin.RaftGroup { return n.core.RaftGroups(ctx) }

// RaftGroup describes one of them.
func (n *Node) RaftGroup(ctx context.Context, name string) (admin.RaftGroup, error) {
	return n.core.RaftGroup(ctx, name)
}

// TransferLeadership makes a member lead a group that is open here, and returns when a majority has confirmed that it does.
// Errors: admin.ErrGroupNotOpen, admin.ErrStopping and those of genleader.Group's method of that name; after any other it
// may have been done.
func (n *Node) TransferLeadership(ctx context.Context, name, to string) (admin.Transfer, error) {
	return n.core.TransferLeadership(ctx, name, to)
}

// RetireGroup answers RaftList/Retire of the admin API.
func (b backend) RetireGroup(ctx context.Context, name string) error {
	err := b.core.Groups.Retire(ctx, name)
	if err == nil || errors.Is(err, admin.ErrGroupNotOpen) {
		return err
	}
	return assembly.OrderError(err)
}

// SetGroupVersion answers RaftRepair/SetVersion of the admin API.
func (b backend) SetGroupVersion(ctx context.Context, name string, version int) error {
	return b.core.Groups.SetVersion(ctx, name, version)
}

// AdoptGroupState answers RaftRepair/Adopt of the admin API.
func (b backend) AdoptGroupState(ctx context.Context, name, from string) error {
	return b.core.Groups.Adopt(ctx, name, from)
}

// Ready implements adminserver.Backend. Unlike Node.Ready, it also wants the listed groups open that need this member.
func (b backend) Ready(ctx context.Context) error {
	if err := b.core.Ready(ctx); err != nil {
		return err
	}
	return b.core.Groups.JudgeListed().Err
}

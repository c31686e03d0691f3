package assembly

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// ClusterGroup is the group that decides for the cluster. Names that begin like it are not for users.
const (
	ReservedGroups = usergroups.Reserved
	ClusterGroup   = ReservedGroups + "cluster"
)

// ErrStopping means that a group cannot be opened because the member stops or has stopped.
var ErrStopping = usergroups.ErrStopping

// newHub makes what all groups of this member share: one link to each peer, one ticker.
func (n *Member) newHub() error {
	hub, err := genleader.NewHub(n.cfg.System, genleader.HubConfig{
		Self:        genleader.Member{Name: n.cfg.Name, Incarnation: n.incarnation},
		Send:        n.transport.Send,
		SendControl: n.transport.SendControl,
		Logger:      n.cfg.Logger,
	})
	n.hub = hub
	return err
}

// groupsConfig is what the program's groups get of a member whose own group is built.
func groupsConfig(n *Member) usergroups.Config {
	cfg := usergroups.Config{
		System: n.cfg.System, Hub: n.hub, Cluster: n.group, Dict: n.dict, Records: n.records, Declared: n.cfg.Leaders, Logger: n.cfg.Logger,
		Specification: n.Specification, Stopping: n.Stopping, Nominate: n.nominate, Locate: n.transport.AddressOf,
		Complete: func(cfg *genleader.Config) {
			cfg.Timing = cmp.Or(cfg.Timing, n.timing())
			n.electorate(cfg)
		},
		AskHolding: func(ctx context.Context, addr, group string) admission.Holding {
			question := n.request()
			question.Group = group
			answer, _ := n.petitionAt(ctx, addr, question) // no answer is an obstacle
			return answer.Holding
		},
	}
	if n.store != nil {
		cfg.OpenStorage = n.store.Open
	}
	return cfg
}

// OpenedDict implements adminserver.Backend.
func (n *Member) OpenedDict(name string) (dict *gdict.Dict, joined func() error, err error) {
	group, open := n.OpenedGroup(name)
	if !open || name == ClusterGroup {
		return nil, nil, n.notOpen(name)
	}
	dict, is := dicthost.DictOf(group.Config().Behaviour)
	if !is {
		return nil, nil, fmt.Errorf("%w: %q is open, and no dictionary", admin.ErrGroupNotOpen, name)
	}
	return dict, func() error {
		if group.Applied() > 0 {
			return nil
		}
		return notJoined(n.cfg.Name, group.View())
	}, nil
}

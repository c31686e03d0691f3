package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// ClusterGroup is the group that decides for the cluster. Names that begin like it are not for users.
const (
	ReservedGroups = "gendac."
	ClusterGroup   = ReservedGroups + "cluster"
)

// ErrStopping means that a group cannot be opened because the member stops or has stopped.
var ErrStopping = errors.New("node: the member is stopping")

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

// inherited says what a user's group takes from the specification, in every version of that.
type inherited struct {
	candidates, timing bool
	claiming, founds   bool // this member is writing the claim to found it, or has it: see group_founder.go
}

// OpenGroup calls attach before the group starts.
func (n *Member) OpenGroup(name string, cfg genleader.Config, attach func(*genleader.Group)) (*genleader.Group, error) {
	if n.stopping.Load() {
		return nil, ErrStopping
	}
	if err := n.RequireReplica("a Raft group"); err != nil {
		return nil, err
	}
	follows := inherited{candidates: len(cfg.Candidates) == 0, timing: cfg.Timing == genleader.Timing{}}
	cfg = n.completed(cfg)
	var changed <-chan struct{}
	if follows.candidates {
		changed = signalViews(&cfg)
	}
	group, err := n.storedGroup(name, cfg)
	if err != nil {
		return nil, err
	}
	attach(group)
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	child := supervisor.Child{ID: name, Props: group.Props(), Restart: supervisor.Temporary}
	if _, err := supervisor.StartChild(ctx, n.cfg.System, n.groupTree, child); err != nil {
		group.Abandon()
		return nil, fmt.Errorf("node: group %s: %w", name, err)
	}
	n.groupsMu.Lock()
	defer n.groupsMu.Unlock()
	n.groups[name], n.roster.following[name] = group, follows
	if follows.candidates {
		n.nominate(group, false) // there may be another version by now
		go n.tendClaim(name, group, changed)
	}
	if follows.timing && n.roster.timing != (genleader.Timing{}) { // its log may have an earlier one
		n.setTiming(group, n.roster.timing)
	}
	return group, nil
}

// storedGroup gives a group a storage below the member's directory, if the member has one and cfg has no storage.
func (n *Member) storedGroup(name string, cfg genleader.Config) (*genleader.Group, error) {
	if cfg.Storage != nil || n.store == nil {
		return n.hub.Group(name, cfg)
	}
	n.openingMu.Lock() // so that what was checked stays true
	defer n.openingMu.Unlock()
	if err := n.hub.Check(name, cfg); err != nil {
		return nil, err
	}
	storage, err := n.store.Open(name)
	if err != nil {
		return nil, err
	}
	cfg.Storage = storage
	group, err := n.hub.Group(name, cfg)
	if err != nil {
		err = errors.Join(err, storage.Close())
	}
	return group, err
}

// completed fills in what a group of this member has in common with the cluster's own.
func (n *Member) completed(cfg genleader.Config) genleader.Config {
	if cfg.Timing == (genleader.Timing{}) {
		cfg.Timing = n.timing()
	}
	n.electorate(&cfg)
	return cfg
}

// startGroupTree spawns the supervisor of users' groups. None is ever restarted: its state is that of its incarnation.
func (n *Member) startGroupTree(ctx context.Context) error {
	var err error
	n.groupTree, err = supervisor.StartWait(ctx, n.cfg.System.Root, supervisor.Spec{
		Report: func(notice supervisor.Notice) {
			n.cfg.Logger.Debug("supervisor", slog.String("notice", fmt.Sprint(notice)))
		},
	}, "gendac-groups")
	return err
}

// leaveGroups leaves every group of the user's.
func (n *Member) leaveGroups(ctx context.Context) error {
	n.groupsMu.Lock()
	groups := maps.Clone(n.groups)
	n.groupsMu.Unlock()
	left := make(chan error, len(groups))
	for name, group := range groups {
		go func() {
			err := group.Leave(ctx)
			if err != nil && !errors.Is(err, process.ErrNormal) {
				err = fmt.Errorf("node: group %s: %w", name, err)
			}
			left <- err
		}()
	}
	var problems []error
	for range groups {
		problems = append(problems, <-left)
	}
	return errors.Join(problems...)
}

// OpenedDict implements admin.Backend.
func (n *Member) OpenedDict(name string) (dict *gdict.Dict, joined func() error, err error) {
	group, open := n.OpenedGroup(name)
	if !open || name == ClusterGroup {
		return nil, nil, n.notOpen(name)
	}
	dict, is := gdict.DictOf(group.Config().Behaviour)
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

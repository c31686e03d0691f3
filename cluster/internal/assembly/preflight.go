package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

const (
	preflightEvery  = time.Second
	preflightWithin = 10 * time.Second
)

// A preflight keeps a process from being ready until it has opened the stores of its entities, and compared its types with the stored
// ones. It passes once and for all, so a later outage of a shared store takes no member out of its balancer.
type preflight struct {
	cfg      *Config
	dict     *gdict.Dict
	current  func(context.Context) *store.Specification // nil while the process is not an up-to-date member
	checks   map[string]entityhost.Preflight            // by application; only those of entities have one
	leaders  []typedLeader
	bar      func(ctx context.Context, group string, why error)
	passed   atomic.Bool
	obstacle atomic.Pointer[fitness.Obstacle] // the obstacle that run has met last
}

func newPreflight(n *Member) *preflight {
	p := &preflight{cfg: &n.cfg, dict: n.dict, checks: map[string]entityhost.Preflight{}}
	p.current = func(ctx context.Context) *store.Specification {
		if !n.UpToDate(ctx, petitionWithin) || (n.cfg.Open != nil && !isListed(n.Specification(), n.member())) {
			return nil
		}
		return n.Specification()
	}
	p.bar = func(ctx context.Context, group string, why error) { n.Groups.Bar(ctx, group, why) } // n.Groups is made later
	apps := n.cfg.Unwrapped
	if apps == nil {
		apps = n.cfg.Apps
	}
	for name, newApp := range apps {
		if check := entityhost.PreflightOf(newApp); check != nil {
			p.checks[name] = check
		}
	}
	for _, declared := range n.cfg.Leaders {
		if leader, isTyped := declared.(typedLeader); isTyped {
			p.leaders = append(p.leaders, leader)
		}
	}
	p.passed.Store(len(p.checks)+len(p.leaders) == 0)
	return p
}

var errNotCurrent = errors.New("this process has yet to get the cluster's records")

// attempt returns nil if the preflight has passed. In the pause of a restore it opens no store, and passes only for that pause.
func (p *preflight) attempt(ctx context.Context) *fitness.Obstacle {
	if p.passed.Load() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, preflightWithin)
	defer cancel()
	s := p.current(ctx)
	if s == nil {
		return &fitness.Obstacle{Group: ClusterGroup, Err: errNotCurrent}
	}
	if o := p.checkLeaders(ctx); o != nil {
		return o
	}
	mayOpen := !store.IsPausedByRestore(p.dict.View()) // the store may be that of the cluster from which the backup came
	for _, rules := range s.Units.Groups() {
		if check := p.checkOf(rules); check != nil && slices.Contains(slices.Concat(rules.Tiers...), p.cfg.Name) {
			if err := check(ctx, p.dict, rules.Group, mayOpen); err != nil {
				return &fitness.Obstacle{Group: rules.Group, Err: err, Since: p.cfg.Now()}
			}
		}
	}
	if mayOpen {
		p.passed.Store(true)
	}
	return nil
}

// checkOf returns nil unless the group runs entities, which are its only application.
func (p *preflight) checkOf(rules *spec.Rules) entityhost.Preflight {
	if len(rules.Run) != 1 {
		return nil
	}
	return p.checks[rules.Run[0]]
}

// run makes attempts until one passes, and calls failed after the first that does not. It returns false if ctx has ended first.
func (p *preflight) run(ctx context.Context, failed func()) (hasPassed bool) {
	for o := p.attempt(ctx); o != nil; o = p.attempt(ctx) {
		switch was := p.obstacle.Load(); {
		case errors.Is(o.Err, errNotCurrent) || ctx.Err() != nil:
		case was == nil:
			p.cfg.Logger.Error("this process cannot serve a group, and is not ready", slog.Any("err", fmt.Errorf("%s: %w", o.Group, o.Err)))
			p.obstacle.Store(o)
			failed()
		default:
			o.Since = was.Since
			p.obstacle.Store(o)
		}
		select {
		case <-time.After(preflightEvery):
		case <-ctx.Done():
			return false
		}
	}
	p.obstacle.Store(nil)
	return true
}

// finish repeats a run that has passed in the pause of a restore, until one has opened the stores.
func (p *preflight) finish(ctx context.Context) {
	for !p.passed.Load() {
		select {
		case <-time.After(preflightEvery):
			p.run(ctx, func() {})
		case <-ctx.Done():
			return
		}
	}
}

// verdict makes an attempt of its own unless one has failed, so that a probe need not wait for run.
func (p *preflight) verdict(ctx context.Context) fitness.Verdict {
	o := p.obstacle.Load()
	if o == nil || p.passed.Load() {
		o = p.attempt(ctx)
	}
	if o == nil {
		return fitness.Verdict{}
	}
	return o.Verdict()
}

func (p *preflight) alarms() []admin.Alarm {
	if o := p.obstacle.Load(); o != nil && !p.passed.Load() {
		return []admin.Alarm{o.Alarm()}
	}
	return nil
}

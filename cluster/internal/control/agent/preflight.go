package agent

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	preflightEvery   = 5 * time.Second
	preflightAgents  = 6 // an OCF agent that has passed is asked only in one round of so many
	preflightWithin  = 10 * time.Second
	preflightsAtOnce = 4
	maxUnable        = 100 // problems that a member tells of
)

// A Preflight checks an application without starting it. With prepared, something runs before it that may provide its files.
type Preflight func(ctx context.Context, definition spec.Application, at app.Site, prepared bool) record.Preflight

// A candidacy is one way in which this member may have to start an application. Groups that start it alike share one.
type candidacy struct {
	application string
	config      app.Config
	prepared    bool
}

type inspection struct {
	candidacy
	unit   model.Unit // one that it stands for
	groups []string
	found  record.Preflight
}

// inspectionsOf lists the commands, addresses and drivers for which a member is a candidate.
func inspectionsOf(s *store.Specification, member string) (all []*inspection) {
	seen, known := map[string]bool{}, map[candidacy]*inspection{}
	for _, u := range s.Units.All {
		if seen[u.Group] || !slices.ContainsFunc(u.Tiers, func(tier spec.Tier) bool { return slices.Contains(tier, member) }) {
			continue
		}
		seen[u.Group] = true
		for at, name := range u.Run {
			a := s.Spec.Applications[name]
			if !a.Guarded() {
				continue
			}
			c := candidacy{application: name, prepared: at > 0 || len(u.Needs)+len(u.After) > 0 || u.AtStandby != ""}
			if a.OCF != "" { // its parameters
				c.config = app.Config(u.ConfigOf(name, member))
			}
			if known[c] == nil {
				known[c] = &inspection{candidacy: c, unit: u.Name}
				all = append(all, known[c])
			}
			known[c].groups = append(known[c].groups, u.Group)
		}
	}
	return all
}

// inspect has the applications of a specification checked from now on, in place of those of the one before.
func (h *shell) inspect(s *store.Specification) {
	if h.Preflight == nil {
		return
	}
	h.endPreflights()
	var ctx context.Context
	ctx, h.endPreflights = context.WithCancel(h.probing)
	go h.keepInspecting(ctx, s)
}

// keepInspecting tells the agent the first findings, and each change of them.
func (h *shell) keepInspecting(ctx context.Context, s *store.Specification) {
	all := slices.DeleteFunc(inspectionsOf(s, h.Self.Name), func(i *inspection) bool { return h.overridden(i.application) })
	var told inspected
	for round := 0; ; round++ {
		h.inspectOnce(ctx, s, all, round)
		now := findingsOf(s, all)
		if ctx.Err() != nil {
			return
		}
		if round == 0 || !maps.Equal(now.unable, told.unable) || !maps.Equal(now.advice, told.advice) {
			told = now
			h.system.Root.Send(h.self, now)
		}
		if len(all) == 0 {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(preflightEvery):
		}
	}
}

func (h *shell) inspectOnce(ctx context.Context, s *store.Specification, all []*inspection, round int) {
	var running sync.WaitGroup
	room := make(chan struct{}, preflightsAtOnce)
	for _, i := range all {
		a := s.Spec.Applications[i.application]
		costly := a.OCF != "" || a.Systemd != ""
		if costly && i.found.Problem == "" && round%preflightAgents != 0 {
			continue
		}
		room <- struct{}{}
		running.Go(func() {
			defer func() { <-room }()
			inTime, cancel := context.WithTimeout(ctx, preflightWithin)
			defer cancel()
			at := app.Site{Instance: model.Instance{Unit: i.unit, App: i.application}.String(), Member: h.Self.Name, Config: i.config, Logger: h.Logger}
			found := h.Preflight(inTime, a, at, i.prepared)
			i.found = record.Preflight{Problem: record.OneLine(found.Problem), Timeouts: found.Timeouts.Longest(i.found.Timeouts)}
		})
	}
	running.Wait()
}

// findingsOf names a problem by its application, or by group and application if it may not hold for all groups.
func findingsOf(s *store.Specification, all []*inspection) inspected {
	found := inspected{of: s, unable: map[string]string{}, advice: map[string]model.Timeouts{}}
	ways := map[string]int{}
	for _, i := range all {
		ways[i.application]++
	}
	for _, i := range all {
		if agent := s.Spec.Applications[i.application].OCF; i.found.Timeouts != (model.Timeouts{}) {
			found.advice[agent] = i.found.Timeouts
		}
		if i.found.Problem == "" {
			continue
		}
		for _, group := range i.groups {
			key := i.application
			if ways[i.application] > 1 {
				key = group + "/" + key
			}
			if len(found.unable) < maxUnable {
				found.unable[key] = i.found.Problem
			}
		}
	}
	return found
}

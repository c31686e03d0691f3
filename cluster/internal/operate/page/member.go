package page

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

type member struct {
	machine
	Checkup admin.Checkup
	Rows    []unitRow
	Next    string
	Holding []model.Wish
}

func loadMember(ctx context.Context, v *visit) (any, error) {
	name := v.Q("name")
	o, err := v.Client.Overview(ctx, admin.Selection{})
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(o.Status.Members, func(m admin.Member) bool { return m.Name == name })
	if i < 0 {
		return nil, fmt.Errorf("%w: %q", admin.ErrUnknownMember, name)
	}
	m := &member{machine: machine{Member: o.Status.Members[i], Load: o.Members[i]}}
	if m.Rows, m.Next, err = v.units(ctx, admin.Selection{Member: name}); err != nil {
		return nil, err
	}
	if m.IfLost, err = v.ifLost(ctx, o.Status, name); err != nil {
		return nil, err
	}
	m.examine(ctx, v)
	m.Holding, err = v.holding(ctx, func(w model.Wish) bool { return w.Member == name })
	return m, err
}

// examine adds what only the member itself knows.
func (m *member) examine(ctx context.Context, v *visit) {
	within, cancel := context.WithTimeout(ctx, otherMember)
	defer cancel()
	all, err := v.Client.Examine(within, m.Name)
	i := slices.IndexFunc(all, func(c admin.Checkup) bool { return c.Member == m.Name })
	if i < 0 {
		m.Checkup.Err = fmt.Sprint("it was not asked: ", err)
		return
	}
	m.Checkup = all[i]
}

type actorRow struct {
	admin.Actor
	Indent, Name string
}

type actors struct {
	Rows  []actorRow
	Total int
}

func loadActors(ctx context.Context, v *visit) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*otherMember) // the member waits for busy actors
	defer cancel()
	tree, err := v.at(v.Q("member")).Actors(ctx, v.Q("match"))
	all, depth := actors{Total: tree.Total}, map[string]int{}
	for _, a := range tree.Actors {
		row := actorRow{Actor: a, Name: strings.TrimPrefix(a.ID, a.Parent+"/")}
		if a.Parent != "" {
			depth[a.ID] = depth[a.Parent] + 1
			row.Indent = strings.Repeat("  ", depth[a.Parent]) + "└ "
		}
		all.Rows = append(all.Rows, row)
	}
	return all, err
}

package page

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

const mostOutages = 20

type unit struct {
	unitRow
	Explanation model.Explanation
	Alarms      []admin.Alarm
	Holding     []model.Wish
	Outages     []outage // the latest first
	Unsure      bool     // there may have been a later one
	Journals    []journal
	Stages      []stage
	Graph       graph
}

// A journal is what the instances of a unit on one member were told.
type journal struct {
	Member  string
	Entries []appctrl.Entry
	Err     error
}

func unitNamed(name string) (u model.Unit, err error) {
	if err := u.UnmarshalText([]byte(name)); err != nil {
		return u, fmt.Errorf("%w: unit: %q: want GROUP or GROUP/COPY", admin.ErrBadRequest, name)
	}
	return u, nil
}

// unit finds one unit. A group with copies is none.
func (v *visit) unit(ctx context.Context, name string) (admin.Unit, error) {
	for u, err := range v.Client.Units(ctx, admin.Selection{Group: name}) {
		if err == nil && u.Name != name {
			err = fmt.Errorf("%w: %q: name one unit, such as %s", admin.ErrUnknownGroup, name, u.Name)
		}
		return u, err
	}
	return admin.Unit{}, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, name)
}

func loadUnit(ctx context.Context, v *visit) (any, error) {
	name, err := unitNamed(v.Q("name"))
	if err != nil {
		return nil, err
	}
	u := &unit{}
	if u.Unit, err = v.unit(ctx, v.Q("name")); err != nil {
		return nil, err
	}
	o, err := v.Client.Overview(ctx, admin.Selection{Group: u.Name})
	if err != nil {
		return nil, err
	}
	u.Alarms = slices.DeleteFunc(o.Alarms, func(a admin.Alarm) bool { return a.Unit == "" && a.Severity == admin.Notice })
	v.Alarms = u.Alarms
	if u.Explanation, err = v.Client.Controls().Why(ctx, name); err != nil {
		u.Explanation.Why = err.Error()
	}
	history, err := v.Client.Controls().History(ctx)
	if err != nil {
		return nil, err
	}
	u.Outages, u.Unsure = outagesOf(name, history)
	u.readJournals(ctx, v, name)
	u.Graph = graphOf(u.Instances, u.Journals)
	if !u.Unsure {
		u.Stages = stagesOf(u.Group, u.Outages, u.Journals)
	}
	u.Holding, err = v.holding(ctx, func(w model.Wish) bool { return w.Covers(name) })
	return u, err
}

// readJournals asks the members that have an instance of the unit, and the one that it came from, all at once.
func (u *unit) readJournals(ctx context.Context, v *visit, name model.Unit) {
	var members []string
	for _, i := range u.Instances {
		members = append(members, i.Member)
	}
	if len(u.Outages) > 0 {
		members = append(members, u.Outages[0].From.Name)
	}
	slices.Sort(members)
	members = slices.Compact(members)
	ctx, cancel := context.WithTimeout(ctx, otherMember)
	defer cancel()
	u.Journals = make([]journal, len(members))
	var asked sync.WaitGroup
	for i, member := range members {
		asked.Go(func() {
			entries, err := readJournal(ctx, v.at(member), name)
			u.Journals[i] = journal{member, entries, err}
		})
	}
	asked.Wait()
}

func readJournal(ctx context.Context, c admin.Client, name model.Unit) (entries []appctrl.Entry, err error) {
	for line, err := range c.Journal(ctx, name) {
		var e appctrl.Entry
		if err == nil {
			err = json.Unmarshal(line, &e)
		}
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	if ctx.Err() != nil {
		return nil, admin.ErrSilent // a journal that ends with the time may have more
	}
	return entries, nil
}

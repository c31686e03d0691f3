package assembly

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// AwaitActive implements node.Control.AwaitActive.
func (c Control) AwaitActive(ctx context.Context, unit model.Unit) error {
	n, missing := c.node, "nothing is known of it yet"
	for {
		_, err := n.dict.Read(ctx, gdict.Linearizable) // a member that is cut off would take the past for the present
		if err == nil {
			err = n.thin.observe(ctx)
		}
		pause := lookAgain
		if err != nil && ctx.Err() == nil {
			missing = "this member reaches no leader"
		} else if err == nil {
			began := time.Now()
			if missing, err = c.inactive(ctx, unit); missing == "" || err != nil {
				return err
			}
			pause = max(pause, 4*time.Since(began)) // a large cluster has other work to do
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return fmt.Errorf("%w: %s: %w", admin.ErrNoActive, missing, context.Cause(ctx))
		case <-n.ended:
			return fmt.Errorf("%w: the member has ended", admin.ErrUncertain)
		}
	}
}

// inactive says what the first of some units waits for; empty if all run. With an error, waiting is of no use.
func (c Control) inactive(ctx context.Context, which model.Unit) (missing string, err error) {
	n := c.node
	n.records.CatchUp()
	var (
		known bool
		down  []model.Unit
	)
	for _, u := range n.Specification().Units.All {
		if (which.Group == "" || which.Group == u.Group) && (which.Copy == "" || which.Copy == u.Name.Copy) {
			if known = true; !runs(n.records.View(u.Name), u.Name) {
				down = append(down, u.Name)
			}
		}
	}
	if !known && which != (model.Unit{}) {
		return "", fmt.Errorf("%w: %q", admin.ErrUnknownGroup, which)
	}
	if len(down) == 0 {
		return "", nil
	}
	before := n.records.View(down[0]).Membership // a member may arrive after the forecast has missed it
	prospects := prospectsOf(n.foresee(leader.Supposition{}))
	for _, unit := range down {
		p, some := prospects[unit]
		if p.hopeless {
			name, is := mayBeStarting(n.Specification(), unit, time.Since(n.made), before, n.records.View(unit).Membership)
			if !is {
				return "", fmt.Errorf("%w: %s", admin.ErrNoActive, p.why)
			}
			p.why = fmt.Sprintf("%s may still be starting; %s", name, p.why)
		}
		if !some { // nothing is planned and nothing is wrong: it is meant to be stopped, unless it has started just now
			told, err := c.Why(ctx, unit)
			if err != nil {
				return "", err
			}
			if p.why = fmt.Sprintf("%v: %s", unit, told.Why); told.Active == "" && told.Until.IsZero() && !isPlanned(n.foresee(leader.Supposition{}), n.records.View(unit), unit) {
				return "", fmt.Errorf("%w: %s", admin.ErrNoActive, p.why)
			}
		}
		missing = cmp.Or(missing, p.why)
	}
	return missing, nil
}

// startTogether is how long after this member's start another may be expected that was there before.
const startTogether = time.Minute

// mayBeStarting returns a candidate of a unit that is not in contact, and has never been or may be starting together with this member.
// It is enough that one of the memberships shows that. Members of an open type have no names until they are admitted.
func mayBeStarting(s *store.Specification, unit model.Unit, uptime time.Duration, memberships ...store.Membership) (name string, is bool) {
	u, has := s.Units.Find(unit)
	if !has {
		return "", false
	}
	for _, membership := range memberships {
		seen, up := map[string]bool{}, map[string]bool{}
		for _, m := range membership.Members {
			seen[m.Member.Name] = seen[m.Member.Name] || m.State != model.Unknown
			up[m.Member.Name] = up[m.Member.Name] || m.State == model.Up
		}
		candidates := slices.Concat(u.Tiers...)
		if u.Open && len(candidates) == 0 && uptime < startTogether {
			return "a member of its types", true
		}
		for _, name := range candidates {
			if !seen[name] || (!up[name] && uptime < startTogether) {
				return name, true
			}
		}
	}
	return "", false
}

// isPlanned says whether a unit runs, or the planner has anything to say of it.
func isPlanned(plan planner.Outlook, records store.View, unit model.Unit) bool {
	_, some := prospectsOf(plan)[unit]
	return some || runs(records, unit)
}

// runs says whether all applications of a unit have reported that they are active as ordered, on a member that is in contact.
func runs(v store.View, unit model.Unit) bool {
	order := v.Orders[unit]
	if order.Order == nil || order.Active == nil || order.Quiesce || !order.LostAt.IsZero() {
		return false
	}
	a := order.Active
	return !slices.ContainsFunc(a.Apps, func(name string) bool {
		return !slices.Contains(order.Completed, name) && !slices.ContainsFunc(v.Reports, func(r *record.Report) bool {
			return r.Instance.App == name && r.Member == a.Member && r.Epoch == a.Epoch && r.Role == app.Active && r.Phase == record.Running
		})
	})
}

// A prospect is what a unit that does not run can expect.
type prospect struct {
	why      string
	hopeless bool // without a change of members, specification or wishes, or the end of a backoff
}

func prospectsOf(plan planner.Outlook) map[model.Unit]prospect {
	all := map[model.Unit]prospect{}
	for _, unit := range plan.Pending {
		all[unit] = prospect{why: unit.String() + " has yet to start"}
	}
	for _, step := range plan.Steps {
		all[step.Unit] = prospect{why: step.String()}
	}
	for _, a := range plan.Alarms {
		if a.UnitDown() && !all[a.Unit].hopeless {
			all[a.Unit] = prospect{a.String(), a.Kind().NeedsOperator}
		}
	}
	return all
}

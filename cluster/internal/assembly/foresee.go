package assembly

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/leader"
	"github.com/gendac/gendac/cluster/planner"
	"github.com/gendac/gendac/cluster/store"
)

// Foresee implements node.Control.Foresee.
func (c Control) Foresee(_ context.Context, what admin.Supposition) (admin.Outlook, error) {
	suppose, err := supposition(c.node.Specification(), what, c.node.cfg.Now())
	if err != nil {
		return admin.Outlook{}, err
	}
	return outlook(c.node.foresee(suppose)), nil
}

func outlook(seen planner.Outlook) admin.Outlook {
	return admin.Outlook{Steps: seen.Steps, Moved: seen.Moved, Alarms: seen.Alarms, Rest: seen.Rest}
}

// supposition is what the planner is told of what may happen.
func supposition(s *store.Specification, what admin.Supposition, now time.Time) (leader.Supposition, error) {
	suppose := leader.Supposition{Lost: what.Lost, Killed: what.Killed, Wishes: slices.Clone(what.Wishes), Within: admin.Ahead}
	for _, name := range slices.Concat(what.Lost, what.Killed) {
		if _, known := s.Spec.Members[name]; !known {
			return suppose, fmt.Errorf("%w: %q", admin.ErrUnknownMember, name)
		}
	}
	for i, w := range what.Wishes {
		if w.At = now; w.By == "" {
			w.By = "somebody"
		}
		if err := checkWish(w); err != nil {
			return suppose, err
		}
		suppose.Wishes[i] = w
	}
	if what.Spec != nil {
		if err := what.Spec.Validate(); err != nil {
			return suppose, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
		}
		next, err := store.NewSpecification(what.Spec)
		if err != nil {
			return suppose, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
		}
		suppose.Specification = next.With(s.Admissions)
	}
	return suppose, nil
}

// foresee says what becomes of the cluster, from what this member knows.
func (n *Member) foresee(what leader.Supposition) planner.Outlook {
	n.records.CatchUp()
	feed := n.records.Feed(store.Everything, func() {})
	defer feed.Close()
	return leader.Foresee(n.Specification(), n.group.View(), feed.Take(), n.places, n.cfg.Now(), what)
}

// ForeseeSaved is Foresee for records that were saved at a given time.
func ForeseeSaved(saved map[string][]byte, at time.Time, what admin.Supposition) (admin.Outlook, error) {
	records, err := store.Read(saved)
	if err != nil {
		return admin.Outlook{}, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	if s := records.Specification; s.Spec.Digest() != s.Digest { // saved by a viewer: hidden secrets are no reason to restart a unit
		for _, u := range s.Units.All {
			u.Definition = ""
		}
	}
	suppose, err := supposition(records.Specification, what, at)
	if err != nil {
		return admin.Outlook{}, err
	}
	return outlook(leader.Foresee(records.Specification, genleader.View{}, records, nil, at, suppose)), nil
}

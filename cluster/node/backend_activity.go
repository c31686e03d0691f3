package node

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// Activities answers Activity/Groups of the admin API.
func (b backend) Activities(group string) (own []entity.Activity, others []string, err error) {
	s := b.core.Specification().Spec
	if _, known := s.Group(group); group != "" && !known {
		return nil, nil, fmt.Errorf("%w: %.200q", admin.ErrUnknownGroup, group)
	}
	for _, m := range b.core.Members() {
		isGone := m.State == model.Dead.String() || m.State == model.Left.String()
		if m.Name != b.cfg.Name && !isGone && !s.Members[m.Name].Witness {
			others = append(others, m.Name)
		}
	}
	own = slices.DeleteFunc(entity.Activities(b.system), func(a entity.Activity) bool { return group != "" && a.Group != group })
	return own, others, nil
}

// Viewable reports whether viewers of the admin API may see the state of a group's entities.
func (b backend) Viewable(group string) bool {
	g, known := b.core.Specification().Spec.Group(group)
	return known && g.Viewable
}

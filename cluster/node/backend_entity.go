package node

import (
	"context"
	"fmt"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// Entity answers Entities/Show of the admin API. It asks only a group whose units have claimed keys: another application would get a
// message that it does not expect.
func (b backend) Entity(ctx context.Context, group, key string) (admin.Entity, error) {
	if _, known := b.core.Specification().Spec.Group(group); !known {
		return admin.Entity{}, fmt.Errorf("%w: %.200q", admin.ErrUnknownGroup, group)
	}
	claimed := false
	for range b.Dict().View().Scan(gdict.Range{Prefix: "entity/" + group + "/claim/", Limit: 1}) {
		claimed = true
	}
	if !claimed {
		return admin.Entity{}, fmt.Errorf("%w: no unit of %s has run entities", admin.ErrBadRequest, group)
	}
	found, err := entity.In(group, b.Active).Inspect(ctx, key)
	switch {
	case err == nil:
		return admin.Entity{Inspection: found}, nil
	case found.Unit == "":
		return admin.Entity{}, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	}
	return admin.Entity{Inspection: found, Problem: err.Error()}, nil
}

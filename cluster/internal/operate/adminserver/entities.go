package adminserver

import (
	"context"
	"encoding/json"
	"fmt"
	"unicode/utf8"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// An entitiesBackend is a Backend that can inspect entities.
type entitiesBackend interface {
	Entity(ctx context.Context, group, key string) (admin.Entity, error)
}

// entitiesAPI answers gendac.admin.v1.Entities and Records.
type entitiesAPI struct{ backend Backend }

// Show implements the procedure of that name.
func (a *entitiesAPI) Show(ctx context.Context, r *adminv1.EntityRequest) (*adminv1.EntityResponse, error) {
	if hidesState(ctx, a.backend, r.GetGroup()) {
		return nil, fmt.Errorf("%w: this needs operator access, unless the group %.200q has viewable: true", admin.ErrAccess, r.GetGroup())
	}
	b, can := a.backend.(entitiesBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot show entities")
	}
	key := string(r.GetKey())
	if r.KeyText != nil {
		key = adminwire.KeyOfText(r.GetKeyText())
	}
	e, err := b.Entity(ctx, r.GetGroup(), key)
	if err != nil {
		return nil, err
	}
	out := &adminv1.EntityResponse{
		Unit: e.Unit, Member: e.Member, Epoch: e.Epoch, Problem: adminwire.Short(e.Problem, adminwire.MaxWhy),
		Live: e.Live, Version: uint32(e.Version), State: e.State, Machine: e.Machine, Key: admin.KeyText(key),
	}
	if isJSONState(e.State) {
		out.StateJson = string(e.State)
	}
	for _, m := range e.Pending {
		shown := &adminv1.EntityMessage{FromGroup: m.From.Group, FromKey: []byte(m.From.Key), Name: []byte(m.Name), Type: m.Type}
		shown.FromKeyText, shown.NameText = admin.KeyText(m.From.Key), admin.KeyText(m.Name)
		if !m.Due.IsZero() {
			shown.Due = m.Due.UnixMicro()
		}
		out.Pending = append(out.Pending, shown)
	}
	return out, nil
}

// isJSONState tells JSON from protobuf, which may begin with white space and happen to be JSON too.
func isJSONState(state []byte) bool { return json.Valid(state) && state[0] > ' ' && utf8.Valid(state) }

package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// An Entity is where a key lives, and what is stored of it.
type Entity struct {
	entity.Inspection
	Problem string // why its unit has not answered; only Unit, Member and Epoch are known then
}

// An entitiesBackend is a Backend that can inspect entities.
type entitiesBackend interface {
	Entity(ctx context.Context, group, key string) (Entity, error)
}

// entitiesAPI answers gendac.admin.v1.Entities and Records.
type entitiesAPI struct{ backend Backend }

// Show implements the procedure of that name.
func (a *entitiesAPI) Show(ctx context.Context, r *adminv1.EntityRequest) (*adminv1.EntityResponse, error) {
	if hidesState(ctx, a.backend, r.GetGroup()) {
		return nil, fmt.Errorf("%w: this needs operator access, unless the group %.200q has viewable: true", ErrAccess, r.GetGroup())
	}
	b, can := a.backend.(entitiesBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot show entities")
	}
	key := string(r.GetKey())
	if r.KeyText != nil {
		key = keyOfText(r.GetKeyText())
	}
	e, err := b.Entity(ctx, r.GetGroup(), key)
	if err != nil {
		return nil, err
	}
	out := &adminv1.EntityResponse{
		Unit: e.Unit, Member: e.Member, Epoch: e.Epoch, Problem: short(e.Problem, maxWhy),
		Live: e.Live, Version: uint32(e.Version), State: e.State, Machine: e.Machine, Key: KeyText(key),
	}
	if isJSONState(e.State) {
		out.StateJson = string(e.State)
	}
	for _, m := range e.Pending {
		shown := &adminv1.EntityMessage{FromGroup: m.From.Group, FromKey: []byte(m.From.Key), Name: []byte(m.Name), Type: m.Type}
		shown.FromKeyText, shown.NameText = KeyText(m.From.Key), KeyText(m.Name)
		if !m.Due.IsZero() {
			shown.Due = m.Due.UnixMicro()
		}
		out.Pending = append(out.Pending, shown)
	}
	return out, nil
}

// KeyText returns a key as the API writes it: as it is, or in Go's double quotes if it is not UTF-8 or begins with such a quote.
func KeyText(key string) string {
	if utf8.ValidString(key) && !strings.HasPrefix(key, `"`) {
		return key
	}
	return strconv.Quote(key)
}

// keyOfText is the inverse of KeyText.
func keyOfText(text string) string {
	if key, err := strconv.Unquote(text); err == nil && text[0] == '"' {
		return key
	}
	return text
}

// isJSONState tells JSON from protobuf, which may begin with white space and happen to be JSON too.
func isJSONState(state []byte) bool { return json.Valid(state) && state[0] > ' ' && utf8.Valid(state) }

// Entity says where a key of a group of entities lives, and what is stored of it. It needs operator access unless the group is
// viewable, and fails as Status does, or with ErrUnknownGroup.
func (c Client) Entity(ctx context.Context, group, key string) (Entity, error) {
	r, err := question(ctx, c, adminv1.NewEntitiesClient(c.rpc()).Show, &adminv1.EntityRequest{Group: group, Key: []byte(key)})
	e := Entity{Problem: r.GetProblem(), Inspection: entity.Inspection{
		Unit: r.GetUnit(), Member: r.GetMember(), Epoch: r.GetEpoch(),
		Live: r.GetLive(), Version: int(r.GetVersion()), State: r.GetState(), Machine: r.GetMachine(),
	}}
	for _, m := range r.GetPending() {
		shown := entity.Pending{From: entity.Address{Group: m.GetFromGroup(), Key: string(m.GetFromKey())}, Name: string(m.GetName()), Type: m.GetType()}
		if m.GetDue() != 0 {
			shown.Due = time.UnixMicro(m.GetDue())
		}
		e.Pending = append(e.Pending, shown)
	}
	return e, err
}

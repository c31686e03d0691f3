package adminserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/internal/plural"
)

// defaultPage is the limit of a request for keys or messages that has none.
const defaultPage = 100

// An operatingBackend is a Backend that can list and change entities.
type operatingBackend interface {
	// Entities returns the way to a group that has run entities. The error matches ErrUnknownGroup or ErrBadRequest.
	Entities(group string) (*entity.Group, error)
	Remains(ctx context.Context, group string) (entity.Remains, error)
	Purge(ctx context.Context, group string) (isDone bool, err error)
}

func (a *entitiesAPI) operating() (operatingBackend, error) {
	b, can := a.backend.(operatingBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot list or change entities")
	}
	return b, nil
}

func (a *entitiesAPI) group(name string) (*entity.Group, error) {
	b, err := a.operating()
	if err != nil {
		return nil, err
	}
	return b.Entities(name)
}

// refusalOfOperation gives an error of package entity its code. Like a call, an operation has done nothing unless it is uncertain.
func refusalOfOperation(err error) error {
	switch {
	case err == nil, hasCode(err):
		return err
	case errors.Is(err, entity.ErrBadQuery), errors.Is(err, entity.ErrTooLarge):
		return &admin.Refusal{Code: admin.CodeOf(admin.ErrBadRequest), Text: adminwire.Line(err)}
	case errors.Is(err, entityhost.ErrPurgeRefused):
		return &admin.Refusal{Code: admin.CodeOf(admin.ErrConflict), Text: adminwire.Line(err)}
	case errors.Is(err, process.ErrUnsupported):
		return &admin.Refusal{Code: admin.CodeOf(admin.ErrUnsupported), Text: adminwire.Line(err)}
	}
	return refusalOfCall(err)
}

// Keys implements the procedure of that name.
func (a *entitiesAPI) Keys(ctx context.Context, r *adminv1.KeysRequest) (*adminv1.KeysResponse, error) {
	g, err := a.group(r.GetGroup())
	if err != nil {
		return nil, err
	}
	limit := int(cmp.Or(r.GetLimit(), defaultPage))
	keys, err := g.KeyPage(ctx, adminwire.KeyOfText(r.GetPrefix()), adminwire.KeyOfText(r.GetCursor()), limit)
	out := &adminv1.KeysResponse{}
	for _, key := range keys {
		out.Keys = append(out.Keys, admin.KeyText(key))
	}
	if len(keys) == limit {
		out.Next = admin.KeyText(keys[limit-1] + "\x00")
	}
	return out, refusalOfOperation(err)
}

// Messages implements the procedure of that name.
func (a *entitiesAPI) Messages(ctx context.Context, r *adminv1.MessagesRequest) (*adminv1.MessagesResponse, error) {
	g, f, err := a.selection(r)
	if err != nil {
		return nil, err
	}
	page, err := g.Messages(ctx, f, r.GetCursor(), int(cmp.Or(r.GetLimit(), defaultPage)))
	if hidesState(ctx, a.backend, r.GetGroup()) {
		for i := range page.Messages {
			page.Messages[i].Body = ""
		}
	}
	return pageOut(page), refusalOfOperation(err)
}

func (a *entitiesAPI) selection(r *adminv1.MessagesRequest) (*entity.Group, entity.MessageFilter, error) {
	f := entity.MessageFilter{Prefix: adminwire.KeyOfText(r.GetPrefix()), ID: r.GetId(), Type: r.GetType(), FromGroup: r.GetFromGroup()}
	if r != nil && r.Key != nil {
		f.Key = new(adminwire.KeyOfText(r.GetKey()))
	}
	var isState bool
	if f.AtLeast, isState = adminwire.MessageStates[cmp.Or(r.GetAtLeast(), "waiting")]; !isState {
		return nil, f, fmt.Errorf("%w: at_least: %.40q: want waiting, failing or parked", admin.ErrBadRequest, r.GetAtLeast())
	}
	g, err := a.group(r.GetGroup())
	return g, f, err
}

// Treat implements the procedure of that name.
func (a *entitiesAPI) Treat(ctx context.Context, r *adminv1.TreatRequest) (*adminv1.MessagesResponse, error) {
	t, isKnown := adminwire.Treatments[r.GetAction()]
	switch {
	case !isKnown:
		return nil, fmt.Errorf("%w: action: %.40q: want retry, park or drop", admin.ErrBadRequest, r.GetAction())
	case r.GetMessages().GetId() == "" && !r.GetAll():
		return nil, fmt.Errorf("%w: give the id of one message, or set all", admin.ErrBadRequest)
	}
	g, f, err := a.selection(r.GetMessages())
	if err != nil {
		return nil, err
	}
	page, err := g.TreatPage(ctx, t, f, r.GetMessages().GetCursor(), int(cmp.Or(r.GetMessages().GetLimit(), defaultPage)))
	if err != nil && !errors.Is(err, active.ErrUncertain) {
		return nil, refusalOfOperation(err)
	}
	if p := pendingOf(ctx); p != nil {
		p.Of = adminwire.Short(fmt.Sprintf("%d changed: %s", len(page.Messages), p.Of), maxOf)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s changed, and perhaps more: %w", admin.ErrUncertain, plural.Either(len(page.Messages), "message was", "messages were"), err)
	}
	return pageOut(page), nil
}

// aboutTreatment is a request of Treat for the audit.
func aboutTreatment(r *adminv1.TreatRequest) string {
	m := r.GetMessages()
	words := []string{r.GetAction(), m.GetGroup(), m.GetId(), m.GetAtLeast()}
	for _, filter := range [][2]string{{"key", m.GetKey()}, {"prefix", m.GetPrefix()}, {"type", m.GetType()}, {"from", m.GetFromGroup()}} {
		if filter[1] != "" {
			words = append(words, filter[0], adminwire.Short(filter[1], maxOf))
		}
	}
	return strings.Join(words, " ")
}

func pageOut(page entity.MessagePage) *adminv1.MessagesResponse {
	out := &adminv1.MessagesResponse{Next: page.Next}
	for _, m := range page.Messages {
		listed := &adminv1.ListedMessage{
			Id: m.ID, Key: admin.KeyText(m.Key), FromGroup: m.From.Group, FromKey: admin.KeyText(m.From.Key), Name: admin.KeyText(m.Name), Type: m.Type,
			Sent: adminwire.Moment(m.Sent), Due: adminwire.Moment(m.Due), Body: strings.ToValidUTF8(m.Body, ""), BodySize: uint32(m.BodySize),
			State: m.State.String(), Attempts: uint32(m.Attempts), FailingSince: adminwire.Moment(m.FailingSince), LastError: strings.ToValidUTF8(m.LastError, "?"),
		}
		if m.Every > 0 {
			listed.Every = durationpb.New(m.Every)
		}
		out.Messages = append(out.Messages, listed)
	}
	return out
}

// Delete implements the procedure of that name.
func (a *entitiesAPI) Delete(ctx context.Context, r *adminv1.DeleteKeyRequest) (*adminv1.DeleteKeyResponse, error) {
	if r.Key == nil {
		return nil, fmt.Errorf("%w: key: none was given", admin.ErrBadRequest)
	}
	g, err := a.group(r.GetGroup())
	if err != nil {
		return nil, err
	}
	existed, err := g.Delete(ctx, adminwire.KeyOfText(r.GetKey()))
	return &adminv1.DeleteKeyResponse{Existed: existed}, refusalOfOperation(err)
}

// Remains implements the procedure of that name.
func (a *entitiesAPI) Remains(ctx context.Context, r *adminv1.RemainsRequest) (*adminv1.RemainsResponse, error) {
	b, err := a.operating()
	if err != nil {
		return nil, err
	}
	left, err := b.Remains(ctx, r.GetGroup())
	return &adminv1.RemainsResponse{
		HasRun: left.HasRun, Store: left.Store, Keys: uint64(left.Keys), Messages: uint64(left.Messages), AtLeast: left.AtLeast,
	}, refusalOfOperation(err)
}

// Purge implements the procedure of that name.
func (a *entitiesAPI) Purge(ctx context.Context, r *adminv1.PurgeRequest) (*adminv1.PurgeResponse, error) {
	b, err := a.operating()
	if err != nil {
		return nil, err
	}
	isDone, err := b.Purge(ctx, r.GetGroup())
	if err != nil && !errors.Is(err, entityhost.ErrPurgeRefused) && !hasCode(err) {
		err = fmt.Errorf("%w: a part may be erased; repeat the purge: %w", admin.ErrUncertain, err)
	}
	return &adminv1.PurgeResponse{Done: isDone}, refusalOfOperation(err)
}

package admin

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
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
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
	case err == nil, known(err) >= 0:
		return err
	case errors.Is(err, entity.ErrBadQuery), errors.Is(err, entity.ErrTooLarge):
		return &Refusal{Code: CodeOf(ErrBadRequest), Text: line(err)}
	case errors.Is(err, entity.ErrPurgeRefused):
		return &Refusal{Code: CodeOf(ErrConflict), Text: line(err)}
	case errors.Is(err, process.ErrUnsupported):
		return &Refusal{Code: CodeOf(ErrUnsupported), Text: line(err)}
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
	keys, err := g.KeyPage(ctx, keyOfText(r.GetPrefix()), keyOfText(r.GetCursor()), limit)
	out := &adminv1.KeysResponse{}
	for _, key := range keys {
		out.Keys = append(out.Keys, KeyText(key))
	}
	if len(keys) == limit {
		out.Next = KeyText(keys[limit-1] + "\x00")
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
	f := entity.MessageFilter{Prefix: keyOfText(r.GetPrefix()), ID: r.GetId(), Type: r.GetType(), FromGroup: r.GetFromGroup()}
	if r != nil && r.Key != nil {
		f.Key = new(keyOfText(r.GetKey()))
	}
	var isState bool
	if f.AtLeast, isState = messageStates[cmp.Or(r.GetAtLeast(), "waiting")]; !isState {
		return nil, f, fmt.Errorf("%w: at_least: %.40q: want waiting, failing or parked", ErrBadRequest, r.GetAtLeast())
	}
	g, err := a.group(r.GetGroup())
	return g, f, err
}

var (
	messageStates = map[string]entity.MessageState{"waiting": entity.Waiting, "failing": entity.Failing, "parked": entity.Parked}
	treatments    = map[string]entity.Treatment{"retry": entity.Retry, "park": entity.Park, "drop": entity.Drop}
)

// Treat implements the procedure of that name.
func (a *entitiesAPI) Treat(ctx context.Context, r *adminv1.TreatRequest) (*adminv1.MessagesResponse, error) {
	t, isKnown := treatments[r.GetAction()]
	switch {
	case !isKnown:
		return nil, fmt.Errorf("%w: action: %.40q: want retry, park or drop", ErrBadRequest, r.GetAction())
	case r.GetMessages().GetId() == "" && !r.GetAll():
		return nil, fmt.Errorf("%w: give the id of one message, or set all", ErrBadRequest)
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
		p.Of = short(fmt.Sprintf("%d changed: %s", len(page.Messages), p.Of), maxOf)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s changed, and perhaps more: %w", ErrUncertain, plural.Either(len(page.Messages), "message was", "messages were"), err)
	}
	return pageOut(page), nil
}

// aboutTreatment is a request of Treat for the audit.
func aboutTreatment(r *adminv1.TreatRequest) string {
	m := r.GetMessages()
	words := []string{r.GetAction(), m.GetGroup(), m.GetId(), m.GetAtLeast()}
	for _, filter := range [][2]string{{"key", m.GetKey()}, {"prefix", m.GetPrefix()}, {"type", m.GetType()}, {"from", m.GetFromGroup()}} {
		if filter[1] != "" {
			words = append(words, filter[0], short(filter[1], maxOf))
		}
	}
	return strings.Join(words, " ")
}

func pageOut(page entity.MessagePage) *adminv1.MessagesResponse {
	out := &adminv1.MessagesResponse{Next: page.Next}
	for _, m := range page.Messages {
		listed := &adminv1.ListedMessage{
			Id: m.ID, Key: KeyText(m.Key), FromGroup: m.From.Group, FromKey: KeyText(m.From.Key), Name: KeyText(m.Name), Type: m.Type,
			Sent: moment(m.Sent), Due: moment(m.Due), Body: strings.ToValidUTF8(m.Body, ""), BodySize: uint32(m.BodySize),
			State: m.State.String(), Attempts: uint32(m.Attempts), FailingSince: moment(m.FailingSince), LastError: strings.ToValidUTF8(m.LastError, "?"),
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
		return nil, fmt.Errorf("%w: key: none was given", ErrBadRequest)
	}
	g, err := a.group(r.GetGroup())
	if err != nil {
		return nil, err
	}
	existed, err := g.Delete(ctx, keyOfText(r.GetKey()))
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
	if err != nil && !errors.Is(err, entity.ErrPurgeRefused) && known(err) < 0 {
		err = fmt.Errorf("%w: a part may be erased; repeat the purge: %w", ErrUncertain, err)
	}
	return &adminv1.PurgeResponse{Done: isDone}, refusalOfOperation(err)
}

// EntityKeys returns up to limit keys of a group that have state and begin with a prefix, and the cursor of the next page. The cursor of
// the first page is empty, and so is the one after the last.
func (c Client) EntityKeys(ctx context.Context, group, prefix, cursor string, limit int) (keys []string, next string, err error) {
	request := &adminv1.KeysRequest{Group: group, Prefix: KeyText(prefix), Cursor: cursor, Limit: uint32(limit)}
	page, err := question(ctx, c, adminv1.NewRecordsClient(c.rpc()).Keys, request)
	for _, key := range page.GetKeys() {
		keys = append(keys, keyOfText(key))
	}
	return keys, page.GetNext(), err
}

// EntityMessages is entity.Group.Messages. A viewer gets no bodies unless the group is viewable.
func (c Client) EntityMessages(ctx context.Context, group string, f entity.MessageFilter, cursor string, limit int) (entity.MessagePage, error) {
	page, err := question(ctx, c, adminv1.NewRecordsClient(c.rpc()).Messages, messagesRequest(group, f, cursor, limit))
	return pageIn(page), err
}

// TreatMessages is entity.Group.TreatPage: call it with each cursor that it returns, until that is empty. It needs
// operator access. After ErrUncertain some may have been changed; it is safe to repeat.
func (c Client) TreatMessages(ctx context.Context, t entity.Treatment, group string, f entity.MessageFilter, cursor string, limit int) (entity.MessagePage, error) {
	request := &adminv1.TreatRequest{Messages: messagesRequest(group, f, cursor, limit), All: f.ID == ""}
	for action, treatment := range treatments {
		if treatment == t {
			request.Action = action
		}
	}
	page, err := order(ctx, c, adminv1.NewRecordsClient(c.rpc()).Treat, request)
	return pageIn(page), err
}

func messagesRequest(group string, f entity.MessageFilter, cursor string, limit int) *adminv1.MessagesRequest {
	r := &adminv1.MessagesRequest{
		Group: group, Prefix: KeyText(f.Prefix), Id: f.ID, Type: f.Type, FromGroup: f.FromGroup, Cursor: cursor, Limit: uint32(limit),
	}
	if f.AtLeast != entity.Waiting {
		r.AtLeast = f.AtLeast.String()
	}
	if f.Key != nil {
		r.Key = new(KeyText(*f.Key))
	}
	return r
}

func pageIn(in *adminv1.MessagesResponse) entity.MessagePage {
	page := entity.MessagePage{Next: in.GetNext()}
	for _, m := range in.GetMessages() {
		page.Messages = append(page.Messages, entity.ListedMessage{
			ID: m.GetId(), Key: keyOfText(m.GetKey()), From: entity.Address{Group: m.GetFromGroup(), Key: keyOfText(m.GetFromKey())},
			Name: keyOfText(m.GetName()), Type: m.GetType(), Sent: timeOf(m.GetSent()), Due: timeOf(m.GetDue()),
			Every: m.GetEvery().AsDuration(), Body: m.GetBody(), BodySize: int(m.GetBodySize()),
			State: messageStates[m.GetState()], Attempts: int(m.GetAttempts()), FailingSince: timeOf(m.GetFailingSince()), LastError: m.GetLastError(),
		})
	}
	return page
}

// DeleteEntity is entity.Group.Delete. It needs operator access.
func (c Client) DeleteEntity(ctx context.Context, group, key string) (existed bool, err error) {
	r, err := order(ctx, c, adminv1.NewRecordsClient(c.rpc()).Delete, &adminv1.DeleteKeyRequest{Group: group, Key: new(KeyText(key))})
	return r.GetExisted(), err
}

// Remains is entity.RemainsOf.
func (c Client) Remains(ctx context.Context, group string) (entity.Remains, error) {
	r, err := question(ctx, c, adminv1.NewRecordsClient(c.rpc()).Remains, &adminv1.RemainsRequest{Group: group})
	return entity.Remains{
		HasRun: r.GetHasRun(), Store: r.GetStore(), Keys: int(r.GetKeys()), Messages: int(r.GetMessages()), AtLeast: r.GetAtLeast(),
	}, err
}

// Purge makes one step of entity.Purge: call it until it is done. It needs admin access, and fails with ErrConflict while the
// specification has the group.
func (c Client) Purge(ctx context.Context, group string) (isDone bool, err error) {
	r, err := order(ctx, c, adminv1.NewRecordsClient(c.rpc()).Purge, &adminv1.PurgeRequest{Group: group})
	return r.GetDone(), err
}

package admin

import (
	"context"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// EntityKeys returns up to limit keys of a group that have state and begin with a prefix, and the cursor of the next page. The cursor of
// the first page is empty, and so is the one after the last.
func (c Client) EntityKeys(ctx context.Context, group, prefix, cursor string, limit int) (keys []string, next string, err error) {
	request := &adminv1.KeysRequest{Group: group, Prefix: KeyText(prefix), Cursor: cursor, Limit: uint32(limit)}
	page, err := question(ctx, c, adminv1.NewRecordsClient(c.rpc()).Keys, request)
	for _, key := range page.GetKeys() {
		keys = append(keys, adminwire.KeyOfText(key))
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
	for action, treatment := range adminwire.Treatments {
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
			ID: m.GetId(), Key: adminwire.KeyOfText(m.GetKey()), From: entity.Address{Group: m.GetFromGroup(), Key: adminwire.KeyOfText(m.GetFromKey())},
			Name: adminwire.KeyOfText(m.GetName()), Type: m.GetType(), Sent: adminwire.TimeOf(m.GetSent()), Due: adminwire.TimeOf(m.GetDue()),
			Every: m.GetEvery().AsDuration(), Body: m.GetBody(), BodySize: int(m.GetBodySize()),
			State: adminwire.MessageStates[m.GetState()], Attempts: int(m.GetAttempts()), FailingSince: adminwire.TimeOf(m.GetFailingSince()), LastError: m.GetLastError(),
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

// Purge makes one step of entityhost.Purge: call it until it is done. It needs admin access, and fails with ErrConflict while the
// specification has the group.
func (c Client) Purge(ctx context.Context, group string) (isDone bool, err error) {
	r, err := order(ctx, c, adminv1.NewRecordsClient(c.rpc()).Purge, &adminv1.PurgeRequest{Group: group})
	return r.GetDone(), err
}

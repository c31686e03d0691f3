package admin

import (
	"context"
	"errors"
	"iter"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/redact"
	"github.com/gendac/gendac/cluster/model"
)

// journalAPI answers gendac.admin.v1.Journal.
type journalAPI struct{ backend Backend }

// Read implements the procedure of that name.
func (a *journalAPI) Read(ctx context.Context, r *adminv1.JournalRequest, to adminv1.JournalReadServerStream) error {
	unit, err := unitIn(r.GetUnit())
	if err != nil {
		return err
	}
	if err := to.Send(&adminv1.JournalEntry{}); err != nil {
		return err
	}
	for line, err := range a.backend.Journal(ctx, unit) {
		if err != nil {
			return err
		}
		if hidesSecrets(ctx) {
			line = redact.JSON(line)
		}
		if err := to.Send(&adminv1.JournalEntry{Json: string(line)}); err != nil {
			return err
		}
	}
	return nil
}

// Journal yields the latest steps of the member's instances, one line of JSON each: of all instances, or of a group or unit. It ends
// with an error if the member is lost.
func (c Client) Journal(ctx context.Context, unit model.Unit) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		err := follow(ctx, c.Dict(), streamStall, func(ctx context.Context) (receiver[*adminv1.JournalEntry], error) {
			return adminv1.NewJournalClient(c.rpc()).Read(ctx, &adminv1.JournalRequest{Unit: unit.String()})
		}, func(e *adminv1.JournalEntry) error {
			if e.GetJson() != "" && !yield([]byte(e.GetJson()), nil) {
				return errEnough
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) && ctx.Err() == nil {
			yield(nil, err)
		}
	}
}

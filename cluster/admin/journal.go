package admin

import (
	"context"
	"errors"
	"iter"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// Journal yields the latest steps of the member's instances, one line of JSON each: of all instances, or of a group or unit. It ends
// with an error if the member is lost.
func (c Client) Journal(ctx context.Context, unit model.Unit) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		err := follow(ctx, c.Dict(), adminwire.StreamStall, func(ctx context.Context) (receiver[*adminv1.JournalEntry], error) {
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

package admin

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// errEnough ends a stream whose reader wants no more.
var errEnough = errors.New("enough")

// Events implements Controls.
func (r remoteControls) Events(ctx context.Context, since model.Since) iter.Seq2[model.Occurrence, error] {
	stall := adminwire.StreamStall
	if since.Follow {
		stall = 0
	}
	return func(yield func(model.Occurrence, error) bool) {
		err := follow(ctx, r.client.Dict(), stall, func(ctx context.Context) (receiver[*adminv1.Occurrence], error) {
			return r.api().Events(ctx, &adminv1.EventsRequest{Position: since.Position, At: adminwire.Moment(since.At), Unit: since.Unit.String(), Follow: since.Follow})
		}, func(o *adminv1.Occurrence) error {
			if o.GetKind() == "" {
				return nil // the stream has begun
			}
			read, err := occurrenceIn(o)
			if err != nil {
				return fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, err)
			}
			if !yield(read, nil) {
				return errEnough
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) && ctx.Err() == nil {
			yield(model.Occurrence{}, err)
		}
	}
}

func occurrenceIn(o *adminv1.Occurrence) (model.Occurrence, error) {
	read := model.Occurrence{
		Position: o.GetPosition(), At: adminwire.TimeOf(o.GetAt()), Kind: model.Happened(o.GetKind()), Count: int(o.GetCount()), Member: o.GetMember(),
		Wish: o.GetWish(), What: o.GetWhat(), Why: o.GetWhy(), Outage: int64(o.GetOutageMs()), Median: int64(o.GetMedianMs()),
	}
	for _, name := range o.GetUnits() {
		u, err := adminwire.UnitIn(name)
		if err != nil {
			return read, err
		}
		read.Units = append(read.Units, u)
	}
	return read, nil
}

package adminserver

import (
	"context"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/gdict"
)

// watchSpeaks is how often a watch says something at least. Its client gives a member up that is silent for streamStall.
const watchSpeaks = adminwire.StreamStall / 6

// Watch implements the procedure of that name. Its first answer is empty, so that the reader knows that it has begun.
func (d *dictAPI) Watch(ctx context.Context, r *adminv1.WatchRequest, to adminv1.DictionaryWatchServerStream) error {
	watch, err := d.watch(ctx, r)
	if err != nil {
		return err
	}
	defer watch.Close()
	if err := to.Send(&adminv1.WatchResponse{}); err != nil {
		return err
	}
	news := time.NewTicker(watchSpeaks)
	defer news.Stop()
	for {
		piece := &adminv1.WatchResponse{}
		select {
		case event, open := <-watch.Events():
			if !open {
				return watch.Err()
			}
			if piece = d.ready(ctx, watch, event, r); len(piece.GetChanges()) == 0 {
				continue
			}
		case <-news.C:
			piece.Through = watch.Through()
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if err := to.Send(piece); err != nil {
			return err
		}
	}
}

func (d *dictAPI) watch(ctx context.Context, r *adminv1.WatchRequest) (*gdict.Watch, error) {
	b, err := d.open(r)
	if err != nil {
		return nil, err
	}
	var options []gdict.WatchOption
	if r.GetEvery() {
		options = append(options, gdict.EveryChange(everyChanges))
	}
	if r.Rev == nil {
		if err := b.joined(); err != nil {
			return nil, err
		}
		return b.Watch(string(r.GetPrefix()), options...), nil
	}
	// A revision that this member has not reached may be one of another life of the cluster.
	if _, err := b.readWithin(ctx, r.GetWithin(), gdict.AtLeast(r.GetRev()).String()); err != nil {
		return nil, err
	}
	return b.WatchFrom(string(r.GetPrefix()), r.GetRev(), options...)
}

// ready returns a change and those that wait behind it, if they fit into one message.
func (d *dictAPI) ready(ctx context.Context, watch *gdict.Watch, event gdict.Event, r *adminv1.WatchRequest) *adminv1.WatchResponse {
	piece := &adminv1.WatchResponse{}
	for open, size := true, 0; open; {
		if event.Synced || !r.GetWithoutOwn() || !strings.HasPrefix(event.Key, admin.ReservedKeys) {
			piece.Changes = append(piece.Changes, &adminv1.Change{
				Entry: entryOut(d.shown(ctx, r.GetDict(), event.Entry)), Erased: event.Erased, Synced: event.Synced, Through: event.Through,
			})
			size += len(event.Key) + len(event.Value)
		}
		piece.Through = event.Through
		if size >= pieceBytes || len(piece.GetChanges()) >= pieceEntries {
			break
		}
		select {
		case event, open = <-watch.Events(): // its end is seen again by the next reader
		default:
			open = false
		}
	}
	return piece
}

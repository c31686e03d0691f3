package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/backup"
)

// A Dict is the dictionary of the member that a Client asks. Its methods match the sentinels of this package: a write
// that returns an error did nothing unless it matches ErrUncertain. A context without a deadline gets RequestTimeout.
// Lists, watches and exports may take longer, but must begin within RequestTimeout, or within the time set by
// BeginWithin.
type Dict struct {
	client Client
	name   string // empty: the cluster's own
	begin  time.Duration
	others bool // without the cluster's own keys
}

// Dict returns the cluster's shared dictionary, as this client's member serves it.
func (c Client) Dict() Dict { return Dict{client: c, begin: RequestTimeout} }

// Named returns the dictionary that a program has opened under that name on the same member; empty: the cluster's own. If there is none,
// its methods fail with ErrGroupNotOpen.
func (d Dict) Named(name string) Dict {
	d.name = name
	return d
}

// BeginWithin returns the same dictionary, but its lists, watches and exports fail with ErrTimeout if they have not begun
// after d, which is at most RequestTimeout.
func (d Dict) BeginWithin(limit time.Duration) Dict {
	d.begin = min(limit, RequestTimeout)
	return d
}

// WithoutOwn returns the same dictionary, but its lists and watches leave out the cluster's own keys.
func (d Dict) WithoutOwn() Dict {
	d.others = true
	return d
}

var _ backup.Storer = Dict{}

func (d Dict) api() adminv1.DictionaryClient { return adminv1.NewDictionaryClient(d.client.rpc()) }

// Get returns the entry of key, read at level.
func (d Dict) Get(ctx context.Context, key string, level gdict.Level) (gdict.Entry, error) {
	e, err := question(ctx, d.client, d.api().Get, &adminv1.GetRequest{Dict: d.name, Key: []byte(key), Read: level.String()})
	return entryIn(e), err
}

func entryIn(e *adminv1.Entry) gdict.Entry {
	return gdict.Entry{Key: string(e.GetKey()), Value: e.GetValue(), Rev: e.GetRev()}
}

// Store sets key to value and returns the revision of the change.
func (d Dict) Store(ctx context.Context, key string, value []byte) (rev uint64, err error) {
	return d.store(ctx, &adminv1.StoreRequest{Dict: d.name, Key: []byte(key), Value: value})
}

// CompareAndStore sets key to value if its revision is still rev; zero: if it does not exist.
func (d Dict) CompareAndStore(ctx context.Context, key string, rev uint64, value []byte) (uint64, error) {
	return d.store(ctx, &adminv1.StoreRequest{Dict: d.name, Key: []byte(key), Value: value, Rev: &rev})
}

func (d Dict) store(ctx context.Context, r *adminv1.StoreRequest) (uint64, error) {
	done, err := order(ctx, d.client, d.api().Store, r)
	return done.GetRev(), err
}

// StoreMany sets all these keys at one revision, or none.
func (d Dict) StoreMany(ctx context.Context, values map[string][]byte) (rev uint64, err error) {
	r := &adminv1.StoreManyRequest{Dict: d.name}
	for key, value := range values {
		r.Entries = append(r.Entries, &adminv1.Entry{Key: []byte(key), Value: value})
	}
	done, err := order(ctx, d.client, d.api().StoreMany, r)
	return done.GetRev(), err
}

// Erase removes key.
func (d Dict) Erase(ctx context.Context, key string) (rev uint64, err error) {
	done, err := order(ctx, d.client, d.api().Erase, &adminv1.EraseRequest{Dict: d.name, Key: []byte(key)})
	return done.GetRev(), err
}

// CompareAndErase removes key if its revision is still rev.
func (d Dict) CompareAndErase(ctx context.Context, key string, rev uint64) (uint64, error) {
	done, err := order(ctx, d.client, d.api().Erase, &adminv1.EraseRequest{Dict: d.name, Key: []byte(key), Rev: &rev})
	return done.GetRev(), err
}

// ErasePrefix removes all keys that begin with prefix and returns how many they were.
func (d Dict) ErasePrefix(ctx context.Context, prefix string) (erased int, err error) {
	done, err := order(ctx, d.client, d.api().ErasePrefix, &adminv1.ErasePrefixRequest{Dict: d.name, Prefix: []byte(prefix)})
	return int(done.GetCount()), err
}

// List calls each for the entries within r, in order, read at level. With keysOnly their values are empty. It returns the revision
// at which all were read. An error of each ends the listing and is returned.
func (d Dict) List(ctx context.Context, r gdict.Range, level gdict.Level, keysOnly bool, each func(gdict.Entry) error) (rev uint64, err error) {
	err = follow(ctx, d, adminwire.StreamStall, func(ctx context.Context) (receiver[*adminv1.ListResponse], error) {
		return d.api().List(ctx, &adminv1.ListRequest{
			Dict: d.name, Prefix: []byte(r.Prefix), From: []byte(r.From), To: []byte(r.To), Limit: uint32(r.Limit), Reverse: r.Reverse,
			KeysOnly: keysOnly, WithoutOwn: d.others, Read: level.String(), Within: d.within(),
		})
	}, func(piece *adminv1.ListResponse) error {
		rev = piece.GetRev()
		for _, e := range piece.GetEntries() {
			if err := each(entryIn(e)); err != nil {
				return err
			}
		}
		return nil
	})
	return rev, err
}

// Write sends one encoded write of gdict to the member, and returns the encoded reply. Programs use package dictclient instead.
func (d Dict) Write(ctx context.Context, request []byte) (reply []byte, err error) {
	done, err := order(ctx, d.client, d.api().Write, &adminv1.WriteRequest{Dict: d.name, Request: request})
	return done.GetReply(), err
}

// Watch gives the entries whose keys begin with prefix to each, then an event that is Synced, then every change as it
// happens, until ctx ends, which is no error. If from is not nil, the watch
// goes on after that revision, as gdict.WatchFrom does, or fails with ErrCompacted if it cannot. With every it ends with
// ErrOverrun instead of skipping a change. If each returns an error, the watch ends and returns it.
func (d Dict) Watch(ctx context.Context, prefix string, from *uint64, every bool, each func(gdict.Event) error) error {
	return d.WatchThrough(ctx, prefix, from, every, func(events []gdict.Event, _ uint64) error {
		for _, event := range events {
			if err := each(event); err != nil {
				return err
			}
		}
		return nil
	})
}

// WatchThrough is Watch in batches. Each call of each gets the events that arrived together, and the revision up to which the watch
// is now complete, or zero if more events of that step follow. While nothing changes, each is called without events every few
// seconds. If the member is silent for longer, the watch ends with ErrTimeout.
func (d Dict) WatchThrough(ctx context.Context, prefix string, from *uint64, every bool, each func(events []gdict.Event, through uint64) error) error {
	err := follow(ctx, d, adminwire.StreamStall, func(ctx context.Context) (receiver[*adminv1.WatchResponse], error) {
		return d.api().Watch(ctx, &adminv1.WatchRequest{
			Dict: d.name, Prefix: []byte(prefix), Rev: from, Every: every, WithoutOwn: d.others, Within: d.within(),
		})
	}, func(piece *adminv1.WatchResponse) error {
		var events []gdict.Event
		for _, c := range piece.GetChanges() {
			events = append(events, gdict.Event{Entry: entryIn(c.GetEntry()), Erased: c.GetErased(), Synced: c.GetSynced(), Through: c.GetThrough()})
		}
		return each(events, piece.GetThrough())
	})
	if ctx.Err() != nil {
		return nil //nolint:nilerr // the caller has ended it
	}
	return err
}

// Export writes a backup of the entries whose keys begin with prefix, read at level, without the cluster's own. Check the
// backup before you rely on it: if the member dies in the middle, the rest is missing.
func (d Dict) Export(ctx context.Context, prefix string, level gdict.Level, to io.Writer) error {
	return follow(ctx, d, adminwire.StreamStall, func(ctx context.Context) (receiver[*adminv1.ExportResponse], error) {
		return d.api().Export(ctx, &adminv1.ExportRequest{Dict: d.name, Prefix: []byte(prefix), Read: level.String(), Within: d.within()})
	}, func(piece *adminv1.ExportResponse) error {
		_, err := to.Write(piece.GetPiece())
		return err
	})
}

// within tells the member how long we wait for a stream, so that it can say in time why it does not begin.
func (d Dict) within() *durationpb.Duration { return durationpb.New(d.begin * 9 / 10) }

// errStalled ends a stream that has sent nothing for too long.
var errStalled = errors.New("nothing came")

// A receiver is a stream of answers.
type receiver[A any] interface {
	Receive() (A, error)
	Close() error
}

// follow opens a stream and gives each answer to each. It ends if nothing comes for stall, not counting the time that each takes; with zero
// it may be silent for ever, once it has begun.
func follow[A any](ctx context.Context, d Dict, stall time.Duration, open func(context.Context) (receiver[A], error), each func(A) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watchdog := time.AfterFunc(d.begin, func() { cancel(errStalled) })
	defer watchdog.Stop()
	from, err := open(ctx)
	if err != nil {
		return d.broken(ctx, err)
	}
	defer func() {
		cancel(nil)
		_ = from.Close() // read to the end or given up
	}()
	for {
		answer, err := from.Receive()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return d.broken(ctx, err)
		}
		watchdog.Stop()
		if err := each(answer); err != nil {
			return err
		}
		if stall > 0 {
			watchdog.Reset(stall)
		}
	}
}

// broken tells a stream that our own watchdog has ended from one that failed.
func (d Dict) broken(ctx context.Context, err error) error {
	if errors.Is(context.Cause(ctx), errStalled) {
		return fmt.Errorf("%w: %s: %w", ErrTimeout, d.client.Addr, errStalled)
	}
	return d.client.failed(err, ErrUnreachable)
}

// ReservedKeys is the prefix of the cluster's own keys. This API reads them, and refuses to write them.
const ReservedKeys = "gendac/"

package adminserver

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/backup"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

const (
	everyChanges = 4096     // events that may wait for a watch of every change
	pieceBytes   = 64 << 10 // of one message of a stream, about
	pieceEntries = 256      // in one
)

// dictAPI answers gendac.admin.v1.Dictionary.
type dictAPI struct{ backend Backend }

// A book is a dictionary that is open on the member.
type book struct {
	*gdict.Dict
	joined func() error
	shared bool // it is the cluster's own, and has keys that are reserved
}

// open finds the dictionary that a request is about.
func (d *dictAPI) open(r interface{ GetDict() string }) (book, error) {
	name := r.GetDict()
	if name == "" {
		return book{d.backend.Dict(), d.backend.Joined, true}, nil
	}
	dict, joined, err := d.backend.OpenedDict(name)
	return book{dict, joined, false}, err
}

// openToWrite is open, and refuses the keys that belong to the cluster.
func (d *dictAPI) openToWrite(r interface{ GetDict() string }, keys ...string) (book, error) {
	for _, key := range keys {
		if r.GetDict() == "" && strings.HasPrefix(key, admin.ReservedKeys) {
			return book{}, fmt.Errorf("%w: %q", admin.ErrReserved, key)
		}
	}
	return d.open(r)
}

// Get implements the procedure of that name.
func (d *dictAPI) Get(ctx context.Context, r *adminv1.GetRequest) (*adminv1.Entry, error) {
	b, err := d.open(r)
	if err != nil {
		return nil, err
	}
	view, err := b.read(ctx, r.GetRead())
	if err != nil {
		return nil, err
	}
	e, err := fetchWithin(ctx, view, string(r.GetKey()))
	return entryOut(d.shown(ctx, r.GetDict(), e)), err
}

// read returns the dictionary, as fresh as a level says.
func (b book) read(ctx context.Context, level string) (view gdict.View, err error) {
	fresh := gdict.Local
	if level != "" {
		if fresh, err = gdict.ParseLevel(level); err != nil {
			return view, err
		}
	}
	view, err = b.Read(ctx, fresh)
	if err == nil && view.Rev() > 0 {
		return view, nil
	}
	if outside := b.joined(); outside != nil { // this tells a dictionary that is empty from one that is not there yet
		return view, outside
	}
	if err != nil {
		return view, err
	}
	return b.View(), nil // it may have joined meanwhile
}

// readWithin is read for a stream, whose context may last.
func (b book) readWithin(ctx context.Context, within *durationpb.Duration, level string) (gdict.View, error) {
	ctx, cancel := context.WithTimeout(ctx, beginning(within))
	defer cancel()
	return b.read(ctx, level)
}

// beginning is how long a stream may take to begin.
func beginning(within *durationpb.Duration) time.Duration {
	if within == nil {
		return admin.RequestTimeout
	}
	return min(admin.RequestTimeout, within.AsDuration())
}

// Store implements the procedure of that name.
func (d *dictAPI) Store(ctx context.Context, r *adminv1.StoreRequest) (*adminv1.Stored, error) {
	key := string(r.GetKey())
	b, err := d.openToWrite(r, key)
	if err != nil {
		return nil, err
	}
	var rev uint64
	if r.Rev != nil {
		rev, err = b.CompareAndStore(ctx, key, r.GetRev(), r.GetValue())
	} else {
		rev, err = b.Store(ctx, key, r.GetValue())
	}
	return &adminv1.Stored{Rev: rev}, unsent(err)
}

// StoreMany implements the procedure of that name.
func (d *dictAPI) StoreMany(ctx context.Context, r *adminv1.StoreManyRequest) (*adminv1.Stored, error) {
	values := make(map[string][]byte, len(r.GetEntries()))
	for _, e := range r.GetEntries() {
		values[string(e.GetKey())] = e.GetValue()
	}
	b, err := d.openToWrite(r, slices.Collect(maps.Keys(values))...)
	if err != nil {
		return nil, err
	}
	if len(values) == 0 || len(values) != len(r.GetEntries()) {
		return nil, fmt.Errorf("%w: %d entries with %d different keys", admin.ErrBadRequest, len(r.GetEntries()), len(values))
	}
	rev, err := b.StoreMany(ctx, values)
	return &adminv1.Stored{Rev: rev}, unsent(err)
}

// Erase implements the procedure of that name.
func (d *dictAPI) Erase(ctx context.Context, r *adminv1.EraseRequest) (*adminv1.Erased, error) {
	key := string(r.GetKey())
	b, err := d.openToWrite(r, key)
	if err != nil {
		return nil, err
	}
	var rev uint64
	if r.Rev != nil {
		rev, err = b.CompareAndErase(ctx, key, r.GetRev())
	} else {
		rev, err = b.Erase(ctx, key)
	}
	return &adminv1.Erased{Rev: rev}, unsent(err)
}

// ErasePrefix implements the procedure of that name.
func (d *dictAPI) ErasePrefix(ctx context.Context, r *adminv1.ErasePrefixRequest) (*adminv1.Erased, error) {
	prefix := string(r.GetPrefix())
	b, err := d.openToWrite(r, prefix)
	switch {
	case err != nil:
		return nil, err
	case prefix == "":
		return nil, fmt.Errorf("%w: prefix: is empty", admin.ErrBadRequest)
	case b.shared && strings.HasPrefix(admin.ReservedKeys, prefix):
		return nil, fmt.Errorf("%w: the prefix %q covers %s", admin.ErrReserved, prefix, admin.ReservedKeys)
	}
	n, err := b.ErasePrefix(ctx, prefix)
	return &adminv1.Erased{Count: uint64(n)}, unsent(err)
}

// Write implements the procedure of that name.
func (d *dictAPI) Write(ctx context.Context, r *adminv1.WriteRequest) (*adminv1.WriteResponse, error) {
	b, err := d.open(r)
	if err != nil {
		return nil, err
	}
	request, err := dicthost.ParseRequest(r.GetRequest())
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", admin.ErrBadRequest, err)
	case b.shared && request.Changes(admin.ReservedKeys):
		return nil, fmt.Errorf("%w: %v", admin.ErrReserved, request)
	}
	if request.Renews() {
		keptElsewhere(ctx) // there is a record of its beginning
	}
	reply, err := dicthost.Relay(ctx, b.Dict, request)
	return &adminv1.WriteResponse{Reply: reply}, err
}

// unsent is an error of a write. One whose time was over before anything was sent has done nothing; else a write says itself that its outcome
// is open.
func unsent(err error) error {
	if outOfTime(err) {
		return &admin.Refusal{Code: "timeout", Text: adminwire.Line(err)}
	}
	return err
}

func entryOut(e gdict.Entry) *adminv1.Entry {
	return &adminv1.Entry{Key: []byte(e.Key), Value: e.Value, Rev: e.Rev}
}

// List implements the procedure of that name.
func (d *dictAPI) List(ctx context.Context, r *adminv1.ListRequest, to adminv1.DictionaryListServerStream) error {
	b, err := d.open(r)
	if err != nil {
		return err
	}
	view, err := b.readWithin(ctx, r.GetWithin(), r.GetRead())
	if err != nil {
		return err
	}
	if err := reachWithin(ctx, r.GetWithin(), view, string(r.GetPrefix())); err != nil {
		return err
	}
	piece, size := &adminv1.ListResponse{Rev: view.Rev()}, 0
	for e, err := range scan(ctx, view, r) {
		if err != nil {
			return err
		}
		if r.GetKeysOnly() {
			e.Value = nil
		}
		e = d.shown(ctx, r.GetDict(), e)
		piece.Entries, size = append(piece.Entries, entryOut(e)), size+len(e.Key)+len(e.Value)
		if size < pieceBytes && len(piece.Entries) < pieceEntries {
			continue
		}
		if err := to.Send(piece); err != nil {
			return err
		}
		piece, size = &adminv1.ListResponse{Rev: view.Rev()}, 0
	}
	return to.Send(piece)
}

// scan gives the entries that a list shows, and of these no more than the limit.
func scan(ctx context.Context, view gdict.View, r *adminv1.ListRequest) iter.Seq2[gdict.Entry, error] {
	bounds := gdict.Range{Prefix: string(r.GetPrefix()), From: string(r.GetFrom()), To: string(r.GetTo()), Reverse: r.GetReverse()}
	return func(yield func(gdict.Entry, error) bool) {
		left := int(r.GetLimit())
		for e, err := range view.ScanContext(ctx, bounds) {
			if r.GetWithoutOwn() && strings.HasPrefix(e.Key, admin.ReservedKeys) {
				continue
			}
			if left--; !yield(e, err) || left == 0 {
				return
			}
		}
	}
}

// Export implements the procedure of that name.
func (d *dictAPI) Export(ctx context.Context, r *adminv1.ExportRequest, to adminv1.DictionaryExportServerStream) error {
	b, err := d.open(r)
	if err != nil {
		return err
	}
	view, err := b.readWithin(ctx, r.GetWithin(), r.GetRead())
	if err != nil {
		return err
	}
	_, err = backup.Export(pieces{to}, view, func(e gdict.Entry) bool {
		return strings.HasPrefix(e.Key, string(r.GetPrefix())) && !strings.HasPrefix(e.Key, admin.ReservedKeys)
	})
	return err
}

// pieces sends what is written to it.
type pieces struct {
	to adminv1.DictionaryExportServerStream
}

func (p pieces) Write(b []byte) (int, error) {
	return len(b), p.to.Send(&adminv1.ExportResponse{Piece: b})
}

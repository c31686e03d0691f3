package gdict

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict/internal/wire"
)

// isOwned tells whether key is erased when an Owner ends.
func (v View) isOwned(key string) bool { return v.ownerOf(key) != nil }

// recoverStored returns the dictionary that a member has stored, with every write in its log. It needs no group.
func recoverStored(stored *genleader.Stored) (View, error) {
	if stored.OpenImage == nil {
		return View{}, errors.New("gdict: the member has not received the dictionary yet")
	}
	from, err := stored.OpenImage()
	if err != nil {
		return View{}, err
	}
	r, err := readSnapshot(from)
	if err = errors.Join(err, from.Close()); err != nil {
		return View{}, err
	}
	r.state.editing = true
	err = stored.Replay(func(index uint64, cmd []byte) { r.apply(index, cmd, nil) })
	return View{&r.state}, err
}

// imageOf returns a dictionary of entries for genleader.Seed. Their keys must ascend, and all get the revision rev. The image holds one entry
// at a time. It has no owners, and writes of earlier sessions that are sent again are not applied.
func imageOf(entries iter.Seq2[Entry, error], rev uint64) genleader.Image {
	return streamedImage{entries, rev}
}

type streamedImage struct {
	entries iter.Seq2[Entry, error]
	rev     uint64
}

// WriteTo implements genleader.Image.
func (i streamedImage) WriteTo(w io.Writer) (int64, error) {
	r := recordWriter{to: bufio.NewWriterSize(w, snapshotBuffer)}
	r.write(recordHead, &wire.SnapshotHead{Version: snapshotVersion, Rev: i.rev})
	image{replica{state: emptyState(), sessions: sessions{floor: i.rev}}}.writeLedger(&r)
	entry := &wire.Entry{Rev: i.rev}
	for e, err := range i.entries {
		if err = cmp.Or(err, r.err); err != nil {
			return r.written, err
		}
		if e.Key <= string(entry.Key) {
			return r.written, fmt.Errorf("gdict: key %s is not after the one before it", quoted(e.Key))
		}
		entry.Key, entry.Value = append(entry.Key[:0], e.Key...), e.Value
		r.write(recordEntry, entry)
		r.count++
	}
	r.write(recordTail, &wire.SnapshotTail{Count: r.count, Crc: r.crc})
	return r.written, cmp.Or(r.err, r.to.Flush())
}

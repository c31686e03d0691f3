package genleader

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Only a behaviour can fold a stored log into its image. So the image that Seed gets from a directory has the log's broadcasts before
// it, and the member that starts from it applies them after Restore. This is a stored format: for each broadcast replayMagic, its index and
// length in 8 bytes big-endian each, and the message; then the behaviour's image. A ledger entry has noteMagic, which is as long.
const (
	replayMagic = "\x00genleader: broadcast\x00"
	noteMagic   = "\x00genleader: logs note\x00"
)

// replayed is a broadcast before an image, or a ledger entry.
type replayed struct {
	index   uint64
	message []byte
	note    *wire.Note
}

// appendTo leaves out digests, so a restore accepts whatever state the log leads to.
func (r replayed) appendTo(data []byte) []byte {
	magic, body := replayMagic, r.message
	if r.note != nil {
		if !ledger.Lasts(r.note) {
			return data
		}
		magic = noteMagic
		body, _ = proto.Marshal(r.note) // it was read from the log
	}
	data = binary.BigEndian.AppendUint64(append(data, magic...), r.index)
	return append(binary.BigEndian.AppendUint64(data, uint64(len(body))), body...)
}

// ledgerAfter returns the sum of the ledger entries before an image.
func ledgerAfter(all []replayed) (sum ledger.Ledger) {
	for _, r := range all {
		sum = sum.With(r.note)
	}
	return sum
}

// replay applies what was before an image.
func (s *shell) replay(all []replayed) {
	for _, r := range all {
		if r.note == nil {
			s.fromLeaderWatched([]apply{{index: r.index, message: r.message}})
		} else if err := s.steward.enter(r.note, s.group.appliedLedger().With(r.note)); err != nil {
			panic(err) // ends the replica, as a broadcast does that it cannot apply
		}
	}
}

// Image returns the stored state, with every broadcast in the log, for Seed. It needs no group, and holds the state in memory. The error
// matches ErrUnsupported if the member has no state yet, or its behaviour has left Snapshot to Defaults.
func (s *Stored) Image() (_ Image, err error) {
	if s.OpenImage == nil {
		return nil, fmt.Errorf("%w: the member has not received the state yet", ErrUnsupported)
	}
	file, err := s.OpenImage()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	from := bufio.NewReader(file)
	earlier, err := readBroadcasts(from)
	if err != nil {
		return nil, err
	}
	if head, _ := from.Peek(len(gapNoteMagic)); string(head) == gapNoteMagic { // ReadFrom meets an error again
		return nil, errNoState
	}
	var image bytes.Buffer
	write := func(r replayed) { image.Write(r.appendTo(nil)) }
	for _, b := range earlier {
		write(b)
	}
	if err := s.replay(write); err != nil {
		return nil, err
	}
	_, err = image.ReadFrom(from)
	return &image, err
}

// readBroadcasts reads the broadcasts before a behaviour's image.
func readBroadcasts(from *bufio.Reader) (all []replayed, err error) {
	for {
		magic, err := from.Peek(len(replayMagic))
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if string(magic) != replayMagic && string(magic) != noteMagic {
			return all, nil
		}
		var head struct {
			Magic  [len(replayMagic)]byte
			Index  uint64
			Length int64
		}
		var message bytes.Buffer
		if err = binary.Read(from, binary.BigEndian, &head); err == nil {
			_, err = io.CopyN(&message, from, head.Length)
		}
		r := replayed{index: head.Index, message: message.Bytes()}
		if err == nil && string(head.Magic[:]) == noteMagic {
			r.note = &wire.Note{}
			err = proto.Unmarshal(r.message, r.note)
		}
		if err != nil {
			return nil, fmt.Errorf("genleader: a broadcast in the image is not readable: %w", err)
		}
		all = append(all, r)
	}
}

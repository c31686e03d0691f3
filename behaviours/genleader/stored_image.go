package genleader

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Only a behaviour can fold a stored log into its image. So the image that Seed gets from a directory has the log's broadcasts before
// it, and the member that starts from it applies them after Restore. This is a stored format: for each broadcast replayMagic, its index and
// length in 8 bytes big-endian each, and the message; then the behaviour's image.
const replayMagic = "\x00genleader: broadcast\x00"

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
	write := func(index uint64, msg []byte) {
		head := binary.BigEndian.AppendUint64([]byte(replayMagic), index)
		image.Write(binary.BigEndian.AppendUint64(head, uint64(len(msg))))
		image.Write(msg)
	}
	for _, b := range earlier {
		write(b.index, b.message)
	}
	if err := s.Replay(write); err != nil {
		return nil, err
	}
	_, err = image.ReadFrom(from)
	return &image, err
}

// readBroadcasts reads the broadcasts before a behaviour's image.
func readBroadcasts(from *bufio.Reader) (all []apply, err error) {
	for {
		magic, err := from.Peek(len(replayMagic))
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if string(magic) != replayMagic {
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
		if err != nil {
			return nil, fmt.Errorf("genleader: a broadcast in the image is not readable: %w", err)
		}
		all = append(all, apply{index: head.Index, message: message.Bytes()})
	}
}

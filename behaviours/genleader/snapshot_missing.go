package genleader

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
)

// A behaviour that leaves Snapshot to Defaults has no state to give to a member that joins, is far behind, or restarts. That is right
// if its broadcasts leave none, and the group cannot always tell. So:
//
//  1. In place of the empty image, the group writes a gapNote: the latest broadcast, and whether FromLeader was seen to change the
//     behaviour. Restore never reads the gapNote.
//  2. A member that would skip broadcasts which have changed the behaviour ends with errNoSnapshot. No such image replaces a stored log.
//  3. A member that skips other broadcasts goes on, with errMaybeNoSnapshot in its log and as its View.Problem. It still passes
//     notifications on, but a call fails if its answer may come from the state that the member lacks. As the leader, it
//     broadcasts only what it was sent.
//  4. A behaviour that embeds Stateless, or leaves FromLeader to Defaults too, gets neither.

var (
	errNoSnapshot = errors.New("genleader: FromLeader changes the behaviour, but Snapshot is left to Defaults, so no other process can get the state: " +
		"write Snapshot and Restore, or embed genleader.Stateless if broadcasts leave no state")
	errMaybeNoSnapshot = errors.New("genleader: this member may have skipped broadcasts, because Snapshot is left to Defaults: " +
		"write Snapshot and Restore, or embed genleader.Stateless if broadcasts leave no state")
	errNoRestore = errors.New("genleader: Snapshot has written a state, but Restore is left to Defaults: write Restore")
)

// Stateless is Defaults for a behaviour whose broadcasts leave no state, such as notifications. A member that joins later, or was away
// for long, does not see the broadcasts that it has missed.
type Stateless struct{ Defaults }

// Snapshot returns an empty image.
func (Stateless) Snapshot() (Image, error) { return strings.NewReader(""), nil }

// Restore accepts any image.
func (Stateless) Restore(r io.Reader) (func(), error) {
	if image, ours := r.(*imageReader); ours {
		image.stateless = true
	}
	return func() {}, nil
}

// restoreNothing is Restore of Defaults.
func restoreNothing(r io.Reader) (func(), error) {
	image, ours := r.(*imageReader)
	if !ours {
		return func() {}, nil
	}
	image.byDefaults = true
	if n, _ := image.Read(make([]byte, 1)); n > 0 { // restoreAll meets a read error again
		return nil, errNoRestore
	}
	return func() {}, nil
}

// A gapNote describes the broadcasts that an empty image stands for. It is a stored format: gapNoteMagic, then the fields in big-endian.
type gapNote struct {
	Latest  uint64 // index of the latest broadcast that the behaviour's own FromLeader has applied; zero: none
	Changed bool   // FromLeader was seen to change the behaviour
}

const gapNoteMagic = "\x00genleader: no Snapshot\x00"

func (n gapNote) WriteTo(w io.Writer) (int64, error) {
	data, err := binary.Append([]byte(gapNoteMagic), binary.BigEndian, n)
	if err != nil {
		return 0, err
	}
	written, err := w.Write(data)
	return int64(written), err
}

// An imageReader gives Restore what Snapshot wrote, and keeps a gapNote for the group.
type imageReader struct {
	from       *bufio.Reader
	begun      bool
	note       *gapNote
	stateless  bool // Stateless has restored
	byDefaults bool // Defaults has restored
}

func (r *imageReader) Read(p []byte) (int, error) {
	if !r.begun {
		r.begun = true
		if err := r.readNote(); err != nil {
			return 0, err
		}
	}
	return r.from.Read(p)
}

func (r *imageReader) readNote() error {
	head, err := r.from.Peek(len(gapNoteMagic))
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if string(head) != gapNoteMagic {
		return nil
	}
	if _, err := r.from.Discard(len(head)); err != nil {
		return err
	}
	r.note = &gapNote{}
	return binary.Read(r.from, binary.BigEndian, r.note)
}

// restored is an image that Restore has read.
type restored struct {
	install    func()
	broadcasts []replayed // to apply after install: see stored_image.go
	note       gapNote
	unnoted    bool // Defaults has restored an empty image of a release that wrote no gapNote
}

// restoreAll has the behaviour read an image, on a member that has applied the broadcasts up to an index. It also reads what Restore
// leaves, or a stream would never end.
func restoreAll(from io.Reader, b Behaviour, applied uint64) (_ restored, err error) {
	defer recoverInto(&err)
	r := &imageReader{from: bufio.NewReader(from)}
	install, err := b.Restore(r)
	if err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	switch {
	case err != nil && r.note != nil:
		return restored{}, fmt.Errorf("genleader: the image is empty, because its writer left Snapshot to Defaults: %w", err)
	case err != nil:
		return restored{}, err
	case r.note == nil || r.stateless:
		return restored{install: install, unnoted: r.byDefaults}, nil
	case r.note.Changed && r.note.Latest > applied:
		return restored{}, errNoSnapshot
	default:
		return restored{install: install, note: *r.note}, nil
	}
}

// install puts what Restore has read in place, and reports broadcasts that this member has skipped.
func (s *shell) install(r restored) {
	if r.install != nil {
		r.install()
	}
	s.steward.stateReplaced(s.group)
	s.unfolded = false
	s.replay(r.broadcasts)
	if r.unnoted || r.note.Latest > s.gap.Latest {
		s.skipped, s.lacksState = true, s.lacksState || !r.unnoted
		if s.current.Problem == "" {
			s.announce(s.current)
		}
	}
	s.gap = gapNote{Latest: max(s.gap.Latest, r.note.Latest), Changed: s.gap.Changed || r.note.Changed}
}

// mayBeGuess reports whether a callback may have made its output of a state that this member lacks.
func (s *shell) mayBeGuess(output, input []byte) bool {
	return s.lacksState && len(output) > 0 && !bytes.Equal(output, input)
}

// withoutGuess turns a leader's answer into a refusal if it may be a guess, or may acknowledge a broadcast that was one.
func (e *Election) withoutGuess(a Answer) Answer {
	s := e.shell
	var request []byte
	if e.asked != nil {
		request = e.asked.request
	}
	if s.mayBeGuess(a.message, request) {
		e.hasGuessed = true
		e.Logger().Error("dropped an answer", slog.Any("err", errMaybeNoSnapshot))
	}
	if a.stop == nil && (e.hasGuessed || s.mayBeGuess(a.reply, request)) {
		return Answer{refusal: containedPanic(errMaybeNoSnapshot.Error())}
	}
	return a
}

// handleLocalCall runs HandleCall, and refuses a reply that may be a guess.
func (s *shell) handleLocalCall(request any) (any, error) {
	e := s.election(0)
	reply, err := s.group.cfg.Behaviour.HandleCall(e, request)
	if e.hasGuessed || (s.lacksState && reply != nil) {
		return nil, errMaybeNoSnapshot
	}
	return reply, err
}

// snapshot captures the behaviour's state, or a gapNote.
func (s *shell) snapshot() (Image, error) {
	if err := s.group.Diverged(); err != nil {
		return nil, err
	}
	image, err := s.group.cfg.Behaviour.Snapshot()
	if err == nil {
		s.showProblem(&s.snapshotProblem, "")
	}
	if _, missing := image.(nothing); missing {
		return s.gap, err
	}
	return image, err
}

// snapshotForStorage is snapshot for an image that replaces the stored log.
func (s *shell) snapshotForStorage() (Image, error) {
	image, err := s.snapshot()
	if note, missing := image.(gapNote); missing && note.Changed {
		return nil, errNoSnapshot
	}
	return image, err
}

// fromLeaderWatched is fromLeader, and notes whether that changes the behaviour. It looks at the first batches and then at a sample.
func (s *shell) fromLeaderWatched(broadcasts []apply) [][]byte {
	const always, sample = 1000, 64
	s.batches++
	s.unfolded = true
	sampled := s.batches <= always || s.batches%sample == 0
	if s.gap.Changed || !s.lacksSnapshot() || !sampled {
		return s.fromLeader(broadcasts)
	}
	before := fingerprint(s.group.cfg.Behaviour)
	replies := s.fromLeader(broadcasts)
	s.gap.Changed = fingerprint(s.group.cfg.Behaviour) != before
	return replies
}

// lacksSnapshot says whether the behaviour leaves Snapshot to Defaults. It asks once.
func (s *shell) lacksSnapshot() bool {
	if s.batches == 1 {
		image, _ := s.group.cfg.Behaviour.Snapshot() // an error shows that Snapshot is the behaviour's own
		_, s.noSnapshot = image.(nothing)
	}
	return s.noSnapshot
}

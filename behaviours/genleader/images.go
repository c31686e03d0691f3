package genleader

import (
	"errors"
	"log/slog"

	"github.com/gendac/gendac/behaviours/genleader/internal/pieces"
	"github.com/gendac/gendac/behaviours/genleader/internal/snapshots"
	"github.com/gendac/gendac/behaviours/process"
)

// imageDone brings what Restore has returned into the shell's turn.
type imageDone struct {
	id       uint64
	restored restored
	err      error
}

// copyState carries out what concerns copies of the state: those on their way to other members, and the stored one.
func (s *shell) copyState(e effect) {
	switch e := e.(type) {
	case snapshots.Take:
		s.takeImage(e)
	case snapshots.Read:
		s.readImage(e)
	case snapshots.Receive:
		s.receiveImage(e)
	case snapshots.Feed:
		s.feedImage(e)
	case snapshots.Install:
		s.restore(e)
	case snapshots.Drop:
		s.dropImage(e)
	case save:
		s.save(e)
	case keepImage:
		s.keepImage(e)
	case restoreKept:
		s.install(s.group.restored)
		s.group.restored = restored{}
	}
}

// takeImage captures the state now, and has it written piece by piece as it is asked for.
func (s *shell) takeImage(e snapshots.Take) {
	image, err := s.snapshot()
	if err != nil {
		s.again(imageFailed{stream: e.ID, err: err})
		return
	}
	w := pieces.NewWriter(snapshots.MaxWindow, func(data []byte, last bool) {
		s.again(chunkRead{stream: e.ID, data: data, last: last})
	})
	s.writing[e.ID] = w
	go func() {
		err := writeImage(w, image)
		if failure := (*process.PanicError)(nil); err != nil && !w.Abandoned() {
			s.again(imageFailed{stream: e.ID, err: err, fatal: errors.As(err, &failure)})
		}
	}()
}

func writeImage(w *pieces.Writer, image Image) (err error) {
	defer recoverInto(&err)
	if _, err := image.WriteTo(w); err != nil {
		return err
	}
	return w.End()
}

func (s *shell) readImage(e snapshots.Read) {
	if w := s.writing[e.ID]; w != nil {
		w.Want()
	}
}

// receiveImage runs a Restore. It reads what feedImage brings.
func (s *shell) receiveImage(e snapshots.Receive) {
	r := pieces.NewReader(snapshots.MaxWindow, func() { s.again(chunkUsed{id: e.ID}) })
	s.reading[e.ID] = &reading{Reader: r}
	applied := s.gap.Latest
	go func() {
		read, err := restoreAll(r, s.group.cfg.Behaviour, applied)
		if !r.Abandoned() {
			s.group.system.Root.Send(s.self, imageDone{id: e.ID, restored: read, err: err})
		}
	}()
}

func (s *shell) feedImage(e snapshots.Feed) {
	if r := s.reading[e.ID]; r != nil && !r.Feed(e.Data, e.Last) { // cannot be: the core lets no more come than a window
		s.group.system.Root.Send(s.self, imageDone{id: e.ID, err: errors.New("genleader: a snapshot came faster than it was asked for")})
	}
}

// imageRead keeps what Restore has returned until the core wants it installed.
func (s *shell) imageRead(done imageDone) (imageRead, bool) {
	r := s.reading[done.id]
	if r == nil {
		return imageRead{}, false
	}
	r.restored = done.restored
	return imageRead{id: done.id, err: done.err}, true
}

func (s *shell) restore(e snapshots.Install) {
	r := s.reading[e.ID]
	s.dropImage(snapshots.Drop{ID: e.ID})
	if r != nil {
		s.install(r.restored)
	}
}

func (s *shell) dropImage(e snapshots.Drop) {
	if w := s.writing[e.ID]; w != nil {
		w.Abandon()
		delete(s.writing, e.ID)
	}
	if r := s.reading[e.ID]; r != nil {
		r.Abandon()
		delete(s.reading, e.ID)
	}
}

// save hands a write to the writer. With a snapshot goes the state that this member has now.
func (s *shell) save(e save) {
	if e.write.Snapshot != nil {
		image, err := s.snapshot()
		if err != nil {
			s.again(saved{seq: e.seq, err: err})
			return
		}
		e.write.Image = image
	}
	s.writer.save(e)
}

func (s *shell) keepImage(e keepImage) {
	image, err := s.snapshotForStorage()
	if err != nil {
		s.again(imageKept{index: e.snapshot.GetMetadata().GetIndex(), err: err})
		return
	}
	s.writer.keepImage(e.snapshot, image)
}

// foldLog asks the actor for what the method of that name does.
type foldLog struct{}

// foldLog stores a snapshot in place of the broadcasts in the log, so that no later release applies them again. It runs between the steps of
// the core.
func (s *shell) foldLog() {
	if s.writer == nil || !s.unfolded || s.noSnapshot || s.failed || s.group.Diverged() != nil {
		return
	}
	snapshot, err := s.core.imageNow()
	if err != nil || snapshot.GetMetadata().GetIndex() <= seedIndex {
		return // a snapshot of the leader's is being stored, or the group has not begun
	}
	warn := func(err error) {
		if err != nil {
			s.group.cfg.Logger.Error("no snapshot is stored, so the next start replays the log", slog.Any("err", err))
		}
	}
	defer func() { warn(err) }()
	defer recoverInto(&err)
	image, err := s.snapshotForStorage()
	if err == nil {
		s.unfolded = false
		s.writer.keepImageThen(s.core.withImage(snapshot), image, func(kept imageKept) {
			warn(kept.err)
			if kept.err == nil {
				s.group.tell(kept) // ends the problem of an earlier snapshot that failed
			}
		})
	}
}

package genleader

import (
	"errors"
	"log/slog"

	"github.com/gendac/gendac/behaviours/genleader/internal/pieces"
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
	case takeImage:
		s.takeImage(e)
	case readImage:
		s.readImage(e)
	case receiveImage:
		s.receiveImage(e)
	case feedImage:
		s.feedImage(e)
	case restore:
		s.restore(e)
	case dropImage:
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
func (s *shell) takeImage(e takeImage) {
	image, err := s.snapshot()
	if err != nil {
		s.again(imageFailed{stream: e.stream, err: err})
		return
	}
	w := pieces.NewWriter(maxWindow, func(data []byte, last bool) {
		s.again(chunkRead{stream: e.stream, data: data, last: last})
	})
	s.writing[e.stream] = w
	go func() {
		err := writeImage(w, image)
		if failure := (*process.PanicError)(nil); err != nil && !w.Abandoned() {
			s.again(imageFailed{stream: e.stream, err: err, fatal: errors.As(err, &failure)})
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

func (s *shell) readImage(e readImage) {
	if w := s.writing[e.stream]; w != nil {
		w.Want()
	}
}

// receiveImage runs a Restore. It reads what feedImage brings.
func (s *shell) receiveImage(e receiveImage) {
	r := pieces.NewReader(maxWindow, func() { s.again(chunkUsed{id: e.id}) })
	s.reading[e.id] = &reading{Reader: r}
	applied := s.gap.Latest
	go func() {
		read, err := restoreAll(r, s.group.cfg.Behaviour, applied)
		if !r.Abandoned() {
			s.group.system.Root.Send(s.self, imageDone{id: e.id, restored: read, err: err})
		}
	}()
}

func (s *shell) feedImage(e feedImage) {
	if r := s.reading[e.id]; r != nil && !r.Feed(e.data, e.last) { // cannot be: the core lets no more come than a window
		s.group.system.Root.Send(s.self, imageDone{id: e.id, err: errors.New("genleader: a snapshot came faster than it was asked for")})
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

func (s *shell) restore(e restore) {
	r := s.reading[e.id]
	s.dropImage(dropImage{id: e.id})
	if r != nil {
		s.install(r.restored)
	}
}

func (s *shell) dropImage(e dropImage) {
	if w := s.writing[e.id]; w != nil {
		w.Abandon()
		delete(s.writing, e.id)
	}
	if r := s.reading[e.id]; r != nil {
		r.Abandon()
		delete(s.reading, e.id)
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
		s.writer.keepImageThen(s.core.withImage(snapshot), image, func(kept imageKept) { warn(kept.err) })
	}
}

package genleader

import (
	"sync"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/process"
)

// closeWithin is how long the end of a group waits for its storage. A disk that hangs holds up no more than that.
const closeWithin = 5 * time.Second

// writer brings a storage what waits, all of it at once, so that one wait for the disk serves everybody. No turn of the
// group ever waits for it.
type writer struct {
	storage Storage
	report  func(event)

	mu      sync.Mutex
	waiting []save
	wake    chan struct{} // holds one token while something waits or the end has come
	ending  bool
	images  sync.WaitGroup
	latest  chan struct{} // closed when the latest image is stored; only the actor uses the field
	ended   chan struct{}
}

func newWriter(storage Storage, report func(event)) *writer {
	w := &writer{storage: storage, report: report, wake: make(chan struct{}, 1), ended: make(chan struct{})}
	go w.run()
	return w
}

func (w *writer) save(s save) {
	w.mu.Lock()
	w.waiting = append(w.waiting, s)
	w.mu.Unlock()
	w.signal()
}

func (w *writer) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

func (w *writer) keepImage(snapshot *raftpb.Snapshot, image Image) {
	w.keepImageThen(snapshot, image, func(kept imageKept) { w.report(kept) })
}

// keepImageThen stores an image after those before it.
func (w *writer) keepImageThen(snapshot *raftpb.Snapshot, image Image, report func(imageKept)) {
	before, done := w.latest, make(chan struct{})
	w.latest = done
	w.images.Go(func() {
		defer close(done)
		if before != nil {
			<-before
		}
		kept := imageKept{index: snapshot.GetMetadata().GetIndex()}
		func() {
			defer recoverInto(&kept.err)
			kept.size, kept.err = w.storage.SaveSnapshot(snapshot, image)
		}()
		report(kept)
	})
}

// end lets what is being written be finished, closes the storage, and waits for that no longer than closeWithin. What
// still waits is dropped: nobody was promised anything for it.
func (w *writer) end() {
	w.mu.Lock()
	w.ending = true
	w.mu.Unlock()
	w.signal()
	timer := time.NewTimer(closeWithin)
	defer timer.Stop()
	select {
	case <-w.ended:
	case <-timer.C:
	}
}

func (w *writer) run() {
	defer close(w.ended)
	for range w.wake {
		w.mu.Lock()
		batch, ending := w.waiting, w.ending
		w.waiting = nil
		w.mu.Unlock()
		if ending {
			break
		}
		if len(batch) == 0 {
			continue
		}
		writes := make([]Write, len(batch))
		for i, s := range batch {
			writes[i] = s.write
		}
		w.report(saved{seq: batch[len(batch)-1].seq, err: w.store(writes)})
	}
	w.images.Wait()
	_ = w.storage.Close() // everything that anybody was told of is on disk
}

func (w *writer) store(writes []Write) (err error) {
	defer recoverInto(&err) // an image is the behaviour's code
	return w.storage.Save(writes)
}

func recoverInto(err *error) {
	if v := recover(); v != nil {
		*err = &process.PanicError{Value: v, Stack: process.TakeStack()}
	}
}

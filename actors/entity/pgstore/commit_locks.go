package pgstore

import (
	"context"
	"sync/atomic"
)

// lockWaits keeps rows that another session has locked from using up a store's connections. One lone commit at a time may wait for a lock
// as long as its deadline allows. Any other gives up after 100 ms, and those then try again in turn, on one connection.
type lockWaits struct {
	hasPatient atomic.Bool
	retrying   chan struct{} // full while a commit tries again
}

func newLockWaits() *lockWaits { return &lockWaits{retrying: make(chan struct{}, 1)} }

// admit says whether the statement of these turns may wait long. The caller calls end after the statement.
func (w *lockWaits) admit(turns []*turn) (isPatient bool, end func()) {
	if len(turns) > 1 || turns[0].hasMetLock || !w.hasPatient.CompareAndSwap(false, true) {
		return false, func() {}
	}
	return true, func() { w.hasPatient.Store(false) }
}

// retry repeats a commit while its error says that it has met a lock. It returns that error if ctx ends between two attempts.
func (w *lockWaits) retry(ctx context.Context, err error, again func() error) error {
	for sqlState(err) == lockNotAvailable && ctx.Err() == nil {
		select {
		case w.retrying <- struct{}{}:
			err = again()
			<-w.retrying
		case <-ctx.Done():
		}
	}
	return err
}

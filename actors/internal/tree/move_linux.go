package tree

import (
	"os"
	"os/exec"
	"time"

	"golang.org/x/sys/unix"
)

// Join starts another process of the part Command, in a process group of its own.
func (t *Tree) Join(cmd *exec.Cmd) error { return t.start(Command, cmd) }

// Leave takes the tree out of its ledger: nobody waits for its end any more.
func (t *Tree) Leave() {
	if s := t.slot; s.file != nil && s.write(record{}) == nil {
		lock := s.lock()
		lock.Type = unix.F_UNLCK
		_ = unix.FcntlFlock(s.file.Fd(), unix.F_SETLK, lock)
		t.slot = &Slot{}
		t.former = append(t.former, s.file)
	}
}

// Move records the tree in a slot of another ledger, or of the same. It keeps the file.
func (t *Tree) Move(ledger *os.File, at int64) error {
	next := &Slot{file: ledger, at: at}
	err := unix.FcntlFlock(ledger.Fd(), unix.F_SETLK, next.lock())
	if err == nil && t.rank != 0 {
		err = next.share(int64(t.rank), unix.F_RDLCK)
	}
	if err == nil {
		err = next.write(t.record)
	}
	if err != nil {
		t.former = append(t.former, ledger)
		return err
	}
	t.Leave()
	t.slot = next
	return nil
}

// Offer returns a slot for a guard that runs already, and what that needs for Move.
func Offer() (s *Slot, ledger *os.File, at int64, err error) {
	if ledger, err = Ledger(); err != nil {
		return nil, nil, 0, err
	}
	at = allocate()
	return &Slot{file: ledger, at: at}, ledger, at, nil
}

// Await waits for the end of a guard that is no child of this process, and says whether it came in time.
func (s *Slot) Await(within time.Duration) bool {
	for began := time.Now(); s.guarded(); time.Sleep(time.Millisecond) {
		if time.Since(began) > within {
			return false
		}
	}
	return true
}

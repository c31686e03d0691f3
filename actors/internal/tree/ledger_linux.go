package tree

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	slotSize = 2048
	// slotStride leaves room for a note behind each slot. Only the pages that are written take memory.
	slotStride = 256 << 10
	// slotVariable tells a guard its slot.
	slotVariable = "GENDAC_GUARD_SLOT"
)

// A record says what a guard has yet to end. The zero record says: nothing.
type record struct {
	Mark      uint64 // of Setup; those of the other parts follow
	Cgroup    cgroup
	Survivors []id
	Cleanup   bool
	Failure   string `json:",omitempty"` // why the cleanup has failed
	// Unfinished takes the place of Cleanup once the member has swept the slot, and keeps it only for its note.
	Unfinished bool `json:",omitempty"`
	// LeaseEnd is when the command's lease ends, in nanoseconds of CLOCK_BOOTTIME. It is zero once the active role is known to have ended.
	LeaseEnd int64 `json:",omitempty"`
	// OnlyProof says that the guard has ended everything, and that nothing is missing but a probe's confirmation.
	OnlyProof bool `json:",omitempty"`
}

// ledger is a file in memory with a slot for each guard of this process. A guard locks its slot for as long as it lives.
var ledger struct {
	sync.Mutex
	file *os.File
	end  int64
	free []int64

	debtors map[string]*Slot // the slots with a note, by its key
}

// Ledger returns the ledger of this process. It must not be closed.
func Ledger() (*os.File, error) {
	ledger.Lock()
	defer ledger.Unlock()
	if ledger.file == nil {
		fd, err := unix.MemfdCreate("osproc-ledger", unix.MFD_CLOEXEC)
		if err != nil {
			return nil, fmt.Errorf("create the ledger of processes: %w", err)
		}
		ledger.file = os.NewFile(uintptr(fd), "ledger")
	}
	return ledger.file, nil
}

// A Slot is the place of one guard in a ledger.
type Slot struct {
	file  *os.File // nil: it was released
	at    int64
	swept bool

	debtKey  string // names the instance of the slot's note; empty without a note
	released bool   // Release was called, so erasing the note frees the slot
}

// StartGuard starts a process that calls New, and gives it a slot. When it has ended, call Sweep and Release.
func StartGuard(cmd *exec.Cmd, useCgroup bool) (*Slot, error) {
	file, err := Ledger()
	if err != nil {
		return nil, err
	}
	s := &Slot{file: file, at: allocate()}
	cmd.Env = append(slices.Clip(cmd.Env), fmt.Sprintf("%s=%d %d %t", slotVariable, 3+len(cmd.ExtraFiles), s.at, useCgroup))
	cmd.ExtraFiles = append(cmd.ExtraFiles, file)
	if err := cmd.Start(); err != nil {
		s.swept = true
		s.Release()
		return nil, err
	}
	return s, nil
}

func allocate() (at int64) {
	ledger.Lock()
	defer ledger.Unlock()
	if last := len(ledger.free) - 1; last >= 0 {
		at, ledger.free = ledger.free[last], ledger.free[:last]
		return at
	}
	ledger.end += slotStride
	return ledger.end - slotStride
}

// inherit locks the slot that StartGuard has given to this process.
func inherit() (s *Slot, useCgroup bool, err error) {
	s = &Slot{}
	text := os.Getenv(slotVariable)
	var fd int
	if _, err = fmt.Sscan(text, &fd, &s.at, &useCgroup); err == nil {
		err = unix.FcntlFlock(uintptr(fd), unix.F_SETLK, s.lock())
	}
	if err != nil {
		return nil, false, fmt.Errorf("%s=%s: %w", slotVariable, text, err)
	}
	unix.CloseOnExec(fd)
	s.file = os.NewFile(uintptr(fd), "ledger")
	return s, useCgroup, os.Unsetenv(slotVariable)
}

func (s *Slot) lock() *unix.Flock_t {
	return &unix.Flock_t{Type: unix.F_WRLCK, Start: s.at, Len: slotSize}
}

func (s *Slot) guarded() bool {
	lock := s.lock()
	return unix.FcntlFlock(s.file.Fd(), unix.F_GETLK, lock) != nil || lock.Type != unix.F_UNLCK
}

func (s *Slot) write(r record) error {
	if s.file == nil {
		return nil
	}
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	padded := make([]byte, slotSize)
	copy(padded, text)
	_, err = s.file.WriteAt(padded, s.at)
	return err
}

func (s *Slot) read() (r record, err error) {
	text := make([]byte, slotSize)
	if _, err := s.file.ReadAt(text, s.at); err != nil && !errors.Is(err, io.EOF) {
		return r, err
	}
	if text = bytes.TrimRight(text, "\x00"); len(text) > 0 {
		err = json.Unmarshal(text, &r)
	}
	return r, err
}

// kill ends the processes of a record whose guard is gone.
func (r record) kill() error {
	if r.Mark == 0 {
		return nil
	}
	r.Cgroup.kill()
	_, err := killFound(func(p process) bool { return Part(p.mark()-r.Mark) < parts || slices.Contains(r.Survivors, p.id) }, r.Cgroup.populated)
	r.Cgroup.remove()
	return err
}

// Sweep kills what the slot's guard, which has ended, has left running. After an error it can be called again.
func (s *Slot) Sweep() error {
	if s.swept {
		return nil
	}
	r, err := s.read()
	if err == nil {
		err = r.kill()
	}
	s.swept = err == nil
	return err
}

// Release frees the slot if Sweep has succeeded. A slot with a note is freed when that is erased.
func (s *Slot) Release() {
	ledger.Lock()
	defer ledger.Unlock()
	if !s.swept || s.released {
		return
	}
	s.released = true
	if s.debtKey == "" {
		s.free()
	} else if r, err := s.read(); err == nil {
		kept := record{Failure: r.Failure, Unfinished: r.Cleanup, LeaseEnd: r.LeaseEnd, OnlyProof: r.OnlyProof}
		_ = s.write(kept) // else the former record says as much
	}
}

// free needs the ledger's lock.
func (s *Slot) free() {
	if s.file != nil && s.write(record{}) == nil {
		ledger.free, s.file = append(ledger.free, s.at), nil
	}
}

func slotsOf(file *os.File) (slots []*Slot, err error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	for at := int64(0); at < info.Size(); at += slotStride {
		slots = append(slots, &Slot{file: file, at: at})
	}
	return slots, nil
}

// SweepAll waits for the guards in a ledger, and kills what they leave running. If the ledger's process has ended, it says whether all their
// processes are known to have ended, and all their cleanup to be done.
func SweepAll(file *os.File, deadline time.Time) (known bool) {
	waiting, err := slotsOf(file)
	if err != nil {
		return false
	}
	for known = true; ; time.Sleep(time.Millisecond) {
		waiting = slices.DeleteFunc(waiting, func(s *Slot) bool {
			if s.guarded() {
				return false
			}
			r, err := s.read()
			if s.guarded() { // the slot has just been reused, and r may be of the new guard
				return false
			}
			if err != nil || r.kill() != nil || r.Cleanup || r.Mark != 0 && r.Cgroup == "" {
				known = false
			}
			return true
		})
		if len(waiting) == 0 || !time.Now().Before(deadline) {
			return known && len(waiting) == 0
		}
	}
}

package tree

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"time"
)

// A member writes a stop record behind the slot of a guard whose command is active. It tells whoever outlives the member how to complete the stop.
//
//  1. A slot with a stop record is not reused, and keeps the result of its guard's cleanup.
//  2. The member erases the stop record when it has seen the stop succeed, or when it starts the same instance again.

const (
	noteHeader = 4 // bytes, for the length
	// MaxNote is the size of the largest stop record.
	MaxNote = slotStride - slotSize - noteHeader
)

// Owe writes the stop record of the instance that key names.
func (s *Slot) Owe(key string, note []byte) error {
	if len(note) > MaxNote {
		return fmt.Errorf("a note has at most %d bytes, and this has %d", MaxNote, len(note))
	}
	ledger.Lock()
	defer ledger.Unlock()
	if s.file == nil { // the guard has ended, and its slot is free
		return nil
	}
	if former := ledger.debtors[key]; former != nil && former != s {
		former.eraseNote()
	}
	if ledger.debtors == nil {
		ledger.debtors = map[string]*Slot{}
	}
	s.debtKey = key
	ledger.debtors[key] = s
	return s.writeNote(note)
}

// Settle erases the slot's stop record, if it has one.
func (s *Slot) Settle() {
	ledger.Lock()
	defer ledger.Unlock()
	s.eraseNote()
}

// Forgive erases the stop record of an instance whose failed stop was given up.
func Forgive(key string) {
	ledger.Lock()
	defer ledger.Unlock()
	if s := ledger.debtors[key]; s != nil {
		s.eraseNote()
	}
}

// eraseNote needs the ledger's lock.
func (s *Slot) eraseNote() {
	if s.debtKey == "" || s.writeNote(nil) != nil {
		return
	}
	delete(ledger.debtors, s.debtKey)
	s.debtKey = ""
	if s.released {
		s.free()
	}
}

func (s *Slot) writeNote(note []byte) error {
	header := binary.BigEndian.AppendUint32(nil, uint32(len(note)))
	_, err := s.file.WriteAt(append(header, note...), s.at+slotSize)
	return err
}

// readNote returns nil if there is none.
func (s *Slot) readNote() []byte {
	var header [noteHeader]byte
	if _, err := s.file.ReadAt(header[:], s.at+slotSize); err != nil {
		return nil
	}
	note := make([]byte, min(binary.BigEndian.Uint32(header[:]), MaxNote))
	if _, err := s.file.ReadAt(note, s.at+slotSize+noteHeader); err != nil || len(note) == 0 {
		return nil
	}
	return note
}

// A Debt is a slot with a stop record, in the ledger of another process.
type Debt struct {
	Note    []byte
	Failure string // why the cleanup of the slot's guard has failed; empty if that is not known
	Overdue bool   // the lease is over, and the active role is not known to have ended
	// OnlyProof says that the guard has ended everything, and that nothing is missing but a probe's confirmation.
	OnlyProof bool
	slot      *Slot
}

// Debts returns the slots of a ledger that have a stop record. With onlyTroubled it skips those that have no Failure and are not Overdue.
// Now is in nanoseconds of CLOCK_BOOTTIME.
func Debts(file *os.File, now int64, onlyTroubled bool) (debts []Debt) {
	slots, _ := slotsOf(file)
	for _, s := range slots {
		r, err := s.read()
		isTorn := err != nil // the guard is writing the record, which must not pass for a success
		d := Debt{Failure: r.Failure, Overdue: isTorn || (r.LeaseEnd != 0 && r.LeaseEnd <= now), OnlyProof: r.OnlyProof, slot: s}
		if onlyTroubled && d.Failure == "" && !d.Overdue {
			continue
		}
		d.Note = s.readNote()
		if d.Note != nil {
			debts = append(debts, d)
		}
	}
	return debts
}

// ErrUnfinished means that a guard has ended without cleaning up, and without saying why.
var ErrUnfinished = errors.New("its guard has not cleaned up")

// Await waits for the end of the debt's guard, and returns why its cleanup has not succeeded.
func (d Debt) Await(within time.Duration) error {
	if !d.slot.Await(within) {
		return fmt.Errorf("its guard has not ended within %v", within)
	}
	r, err := d.slot.read()
	switch {
	case err != nil:
		return err
	case r.Failure != "":
		return errors.New(r.Failure)
	case r.Cleanup || r.Unfinished:
		return ErrUnfinished
	}
	return nil
}

// Sweep kills what the debt's guard has left running.
func (d Debt) Sweep() error { return d.slot.Sweep() }

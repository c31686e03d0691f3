//go:build !linux

package procguard

import (
	"fmt"
	"io"
	"os"
	"time"
)

// Main reports that there is no guard here and returns 2.
func Main([]string, io.Reader) int {
	fmt.Fprintln(os.Stderr, ErrUnsupported)
	return 2
}

// Ledger returns ErrUnsupported.
func Ledger() (*os.File, error) { return nil, ErrUnsupported }

// Releasing returns false.
func Releasing(*os.File) bool { return false }

// Sweep returns false.
func Sweep(*os.File, time.Time) bool { return false }

// PendingStops returns nil.
func PendingStops(*os.File) []PendingStop { return nil }

// FailedStops returns nil.
func FailedStops(*os.File) []PendingStop { return nil }

// Await returns ErrUnsupported.
func (PendingStop) Await() error { return ErrUnsupported }

// Retry returns ErrUnsupported.
func (PendingStop) Retry() error { return ErrUnsupported }

type debt struct{}

// CheckPrivate returns ErrUnsupported.
func CheckPrivate(string) error { return ErrUnsupported }

//go:build !linux

package osproc

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// GuardMain reports that there is no guard here and returns 2.
func GuardMain([]string, io.Reader) int {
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

type child struct{}

func launch(*app.Context, Config, settings, *configFile, []string) (*child, error) {
	return nil, ErrUnsupported
}

func (Config) run(context.Context, []string, settings, []string) error { return ErrUnsupported }

func (*child) reload(string, func() error) error { return ErrUnsupported }

func (*child) signs() *signs { return &signs{} }

func (*child) guardPID() int { return 0 }

func (*child) gone() <-chan struct{} { return nil }

func (*child) stop(time.Duration) error { return ErrUnsupported }

func (Config) runTo(context.Context, []string, settings, []string, io.Writer) error {
	return ErrUnsupported
}

func checkPrivate(string) error { return ErrUnsupported }

func (Config) visit(string) (*os.Process, bool) { return nil, false }

func adopt(context.Context, *app.Context, Config, settings, []string) (*child, legacy, error) {
	return nil, legacy{}, nil
}

func (*child) send(request) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return "", ErrUnsupported }
}

func (*child) enter(*app.Context, []string) error                    { return ErrUnsupported }
func (*child) promote(context.Context, *app.Context, []string) error { return ErrUnsupported }
func (*child) demote(bool) error                                     { return ErrUnsupported }
func (*child) open(verb, doorway) error                              { return ErrUnsupported }
func (*child) resume(*app.Context) error                             { return ErrUnsupported }
func (*child) explain(err error) error                               { return err }
func (*child) mayBeActive() bool                                     { return false }
func (*child) lapses() <-chan struct{}                               { return nil }
func (*child) part(*slog.Logger)                                     {}
func (*child) settle()                                               {}
func (*child) kill()                                                 {}

func (Config) canHold(bool) error { return ErrUnsupported }

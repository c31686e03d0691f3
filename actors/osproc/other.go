//go:build !linux

package osproc

import (
	"context"
	"fmt"
	"io"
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

// Sweep returns false.
func Sweep(*os.File, time.Time) bool { return false }

type child struct{}

func launch(*app.Context, Config, settings, *configFile, []string) (*child, error) {
	return nil, ErrUnsupported
}

func (Config) run(context.Context, []string, settings, []string) error { return ErrUnsupported }

func (*child) reload(string, func() error) error { return ErrUnsupported }

func (*child) gone() <-chan struct{} { return nil }

func (*child) stop(time.Duration) error { return ErrUnsupported }

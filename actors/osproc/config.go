package osproc

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// A configFile has the configuration of a process that reads it again on a signal. It is alone in its directory. Only the process's user
// can read it.
type configFile struct {
	dir   string
	owner *procguard.Identity // nil: the member's user
}

// newConfigFile writes one if the process reads it.
func (c Config) newConfigFile(ctx *app.Context, become procguard.Settings) (*configFile, error) {
	if c.ReloadSignal == "" {
		return nil, nil
	}
	dir, err := os.MkdirTemp("", "gendac-config-")
	if err != nil {
		return nil, fmt.Errorf("osproc: a directory for the configuration of %s: %w", c.name(), err)
	}
	f := &configFile{dir, become.User}
	if f.owner != nil {
		err = os.Chmod(dir, 0o711) //nolint:gosec // another user has to get to the file, and cannot list the directory
	}
	if err = errors.Join(err, f.write(ctx.Config())); err != nil {
		f.remove()
		return nil, err
	}
	return f, nil
}

func (f *configFile) path() string { return filepath.Join(f.dir, "config.json") }

// write replaces the file as a whole, so that nobody reads half of it.
func (f *configFile) write(config app.Config) error {
	next := filepath.Join(f.dir, "next")
	err := os.WriteFile(next, []byte(config.String()+"\n"), 0o600)
	if err == nil && f.owner != nil {
		err = os.Chown(next, f.owner.UID, f.owner.GID)
	}
	if err == nil {
		err = os.Rename(next, f.path())
	}
	if err != nil {
		return fmt.Errorf("osproc: write the configuration: %w", err)
	}
	return nil
}

func (f *configFile) remove() {
	if f != nil {
		_ = os.RemoveAll(f.dir)
	}
}

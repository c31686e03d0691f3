package osproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/gendac/gendac/actors/app"
)

// Preflight returns why Start would fail on this machine, as far as that can be seen without starting: the user, the working directory,
// the files of secrets, the programs, and the interface of the address. With prepared, something else runs first that may mount or make
// files, so files are not looked for.
func (c Config) Preflight(prepared bool) error {
	if _, err := c.settings(); err != nil {
		return err
	}
	if c.VIP != nil {
		if err := c.canHold(prepared); err != nil {
			return fmt.Errorf("vip %s: %w", c.VIP.Address, err)
		}
	}
	if !prepared {
		_, err := c.secrets()
		if err = cmp.Or(c.validate(), err); err != nil {
			return err
		}
	}
	afterOnStart := prepared || len(c.OnStart) > 0
	err := cmp.Or(c.hasProgram(c.OnStart, prepared), c.hasProgram(c.Command, afterOnStart), c.hasProgram(c.Promote, afterOnStart))
	if c.Ready != nil {
		err = cmp.Or(err, c.hasProgram(c.Ready.Command, afterOnStart))
	}
	return err
}

// hasProgram looks for the program of a command as its guard would. With prepared, only the member's own PATH is taken to be complete.
func (c Config) hasProgram(command []string, prepared bool) error {
	if len(command) == 0 {
		return nil
	}
	name := command[0]
	path, ownPath := c.Env["PATH"]
	if prepared && (ownPath || strings.Contains(name, "/")) {
		return nil
	}
	if strings.Contains(name, "/") {
		if !filepath.IsAbs(name) && c.Dir != "" {
			name = filepath.Join(c.Dir, name)
		}
		return executable(name)
	}
	if !ownPath {
		path = os.Getenv("PATH")
	}
	for _, dir := range filepath.SplitList(path) {
		if executable(filepath.Join(dir, name)) == nil {
			return nil
		}
	}
	return fmt.Errorf("%q: executable file not found in $PATH", name)
}

func executable(path string) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrPermission): // the guard may have other rights
		return nil
	case err != nil:
		return err
	case info.IsDir() || info.Mode()&0o111 == 0:
		return fmt.Errorf("%s is no executable file: permission denied", path)
	}
	return nil
}

// Ask runs a command to its end as the probe is run, and returns the start of what it has printed.
func (c Config) Ask(ctx context.Context, at app.Site, command []string) (string, error) {
	return c.runAt(ctx, at, command, true)
}

// Package recipe has what the drivers of databases share: what the member tells them, the line of their probe, and their files.
package recipe

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// An Activation is one epoch of a unit on one member. The zero value is none.
type Activation struct{ Member, Host, Epoch string }

// Active returns the activation that a hook is told of.
func Active() Activation {
	if os.Getenv("GENDAC_ACTIVE") == "" {
		return Activation{}
	}
	return Activation{os.Getenv("GENDAC_ACTIVE"), os.Getenv("GENDAC_ACTIVE_ADDR"), os.Getenv("GENDAC_EPOCH")}
}

// Own returns the activation that promote begins.
func Own() Activation {
	return Activation{os.Getenv("GENDAC_MEMBER"), os.Getenv("GENDAC_ADDR"), os.Getenv("GENDAC_EPOCH")}
}

// Elsewhere says whether there is an active on another member.
func (a Activation) Elsewhere() bool { return a.Member != "" && a.Member != Own().Member }

// Expand replaces ${member}, ${host} and ${unit}.
func Expand(text string) string {
	return strings.NewReplacer("${member}", Own().Member, "${host}", Own().Host, "${unit}", os.Getenv("GENDAC_UNIT")).Replace(text)
}

// Password returns what the member has read from password_file, and keeps it from child processes.
func Password() (string, error) {
	password := os.Getenv(driver.Password)
	if password == "" || strings.ContainsFunc(password, func(r rune) bool { return r < ' ' || r > '~' }) {
		return "", errors.New("password_file must hold one line of printable ASCII")
	}
	return password, os.Unsetenv(driver.Password)
}

// The roles that a probe reports.
const (
	Stopped = "stopped"
	Standby = "standby"
	Primary = "active"
)

// A Report is the answer of a probe.
type Report struct {
	Role     string
	Position *uint64        // nil: there is no data, or it does not compare with the active's
	Lag      *time.Duration // nil: it does not replicate
	Sync     string         // of a synchronous primary: the standby that has every acknowledged write, or "-"
	Unfit    string         // why it may not be promoted; empty: it may
}

func (r Report) String() string {
	line := "role=" + r.Role
	if r.Position != nil {
		line += fmt.Sprintf(" position=%d", *r.Position)
	}
	if r.Lag != nil {
		line += " lag=" + r.Lag.String()
	}
	if r.Sync != "" {
		line += " sync=" + r.Sync
	}
	if r.Unfit != "" {
		return line + " promotable=false reason=" + strings.Join(strings.Fields(r.Unfit), " ")
	}
	return line + " promotable=true"
}

// Exists says whether there may be a file of that name: only a clear no counts.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// Write replaces a private file in one step, and returns when the disk has it.
func Write(path string, text []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".new-")
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return Rename(f.Name(), path)
}

// Rename renames within a directory, and returns when the disk has the new name.
func Rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(to))
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}

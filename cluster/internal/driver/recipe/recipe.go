// Package recipe has what the drivers of databases share: what the member tells them, the line of their probe, and their files.
package recipe

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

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

// Forced says whether an operator has forced the activation that promote begins.
func Forced() bool { return os.Getenv("GENDAC_FORCED") == "1" }

// Database returns the name that the cluster has stored for the unit's data. It is empty while the unit has never had any.
func Database() string { return os.Getenv("GENDAC_DATABASE") }

// Begun says whether the unit has ever had an active.
func Begun() bool { return Own().Epoch != "0" && Own().Epoch != "" }

// Exists says whether there may be a file of that name: only a clear no counts.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// Write replaces a private file in one step, and returns when the disk has it.
func Write(path string, text []byte) error {
	return replace(path, func(f *os.File) error {
		_, err := f.Write(text)
		return err
	})
}

func replace(path string, fill func(*os.File) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".new-")
	if err != nil {
		return err
	}
	if err := errors.Join(fill(f), f.Sync(), f.Close()); err != nil {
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

package localuser

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// StateHome returns gendac's directory below XDG_STATE_HOME, or else below ~/.local/state.
func StateHome() (dir string, isKnown bool) {
	state := os.Getenv("XDG_STATE_HOME")
	if !filepath.IsAbs(state) { // the XDG specification has relative paths ignored
		home, err := os.UserHomeDir()
		if err != nil || !filepath.IsAbs(home) {
			return "", false
		}
		state = filepath.Join(home, ".local", "state")
	}
	return filepath.Join(state, "gendac"), true
}

// SecretFile returns the path of the user's secret, or "" if the user has no home.
func SecretFile() string {
	if dir, isKnown := StateHome(); isKnown {
		return filepath.Join(dir, ".secret")
	}
	return ""
}

// StoredSecret returns the user's secret, or "" if there is none.
func StoredSecret() string {
	text, _ := os.ReadFile(SecretFile())
	return string(text)
}

// Secret returns the user's secret, and makes it if there is none. Processes that start together get the same one.
func Secret() (string, error) {
	path := SecretFile()
	if path == "" {
		return "", errors.New("this system cannot name the user of a connection, and without HOME there is no place for a secret")
	}
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err = create(path); err == nil || errors.Is(err, fs.ErrExist) {
			text, err = os.ReadFile(path)
		}
	}
	if err == nil && len(text) == 0 {
		err = fmt.Errorf("%s is empty: remove it", path)
	}
	return string(text), err
}

// create links a finished file into place, so that nobody reads half of it.
func create(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	draft, err := os.CreateTemp(filepath.Dir(path), ".secret-*") // CreateTemp gives it mode 0600
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(draft.Name()) }()
	_, err = draft.WriteString(rand.Text())
	if err = errors.Join(err, draft.Sync(), draft.Close()); err != nil {
		return err
	}
	return os.Link(draft.Name(), path)
}

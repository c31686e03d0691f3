package osproc

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/osproc/internal/listener"
)

// socketPrefix begins the name of a file in Config.StateDir that holds a socketNote. The socket's inode follows.
const socketPrefix = "listens-"

// A socketNote tells a member's later processes of a socket that a command has brought up.
type socketNote struct {
	Instance string          `json:"instance"`
	Socket   listener.Socket `json:"socket"`
}

// Survivors returns the services that earlier processes of a member have left listening, except those that are detached in maintenance.
// Call it with the member's Config.StateDir, before any application starts.
func Survivors(stateDir string) (found []Survivor) {
	for _, note := range listeningNotes(stateDir) {
		if _, detached := (Config{StateDir: stateDir}).visit(note.Instance); !detached {
			found = append(found, Survivor{note.Instance, note.Socket})
		}
	}
	return found
}

func (n socketNote) path(stateDir string) string {
	return filepath.Join(stateDir, socketPrefix+n.Socket.Inode)
}

// store needs no sync, since no socket outlasts its machine's crash.
func (n socketNote) store(stateDir string) error {
	if err := os.MkdirAll(stateDir, 0o700); err != nil {
		return err
	}
	text, err := json.Marshal(n)
	if err = errors.Join(err, checkPrivate(stateDir)); err != nil {
		return err
	}
	return os.WriteFile(n.path(stateDir), text, 0o600)
}

// listeningNotes returns the notes whose sockets still listen, and removes the other notes.
func listeningNotes(stateDir string) (notes []socketNote) {
	if checkPrivate(stateDir) != nil {
		return nil
	}
	files, _ := os.ReadDir(stateDir)
	listening := listener.All()
	for _, file := range files {
		if !strings.HasPrefix(file.Name(), socketPrefix) {
			continue
		}
		path := filepath.Join(stateDir, file.Name())
		var note socketNote
		text, err := os.ReadFile(path)
		if err != nil || json.Unmarshal(text, &note) != nil { // another instance may be writing it
			continue
		}
		if slices.Contains(listening, note.Socket) {
			notes = append(notes, note)
		} else {
			_ = os.Remove(path)
		}
	}
	return notes
}

package procguard

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/gendac/gendac/actors/internal/listener"
)

// A Survivor is the sign that a service without a probe has outlived its command: the socket behind the address of its Check or Ready began
// to listen while the command started, and still listens after its end. That fails no stop, because the socket may be that of a proxy which
// happened to start at the same time.
type Survivor struct {
	Instance string
	socket   listener.Socket
}

// SurvivorAt returns the Survivor of an instance that listens at a socket.
func SurvivorAt(instance string, socket listener.Socket) Survivor { return Survivor{instance, socket} }

// Addr is where the socket listens.
func (s Survivor) Addr() netip.AddrPort { return s.socket.Addr }

// Listens reports whether that very socket still listens.
func (s Survivor) Listens() bool { return slices.Contains(listener.All(), s.socket) }

// socketPrefix begins the name of a file in osproc.Config.StateDir that holds a SocketNote. The socket's inode follows.
const socketPrefix = "listens-"

// A SocketNote tells a member's guard and its later processes of a socket that a command has brought up.
type SocketNote struct {
	Instance string          `json:"instance"`
	Socket   listener.Socket `json:"socket"`
	Guard    int             `json:"guard"` // the process of the command's guard
}

// Survivors takes a member's osproc.Config.StateDir, and returns the services that still listen although their commands have ended. It needs no
// running member.
func Survivors(stateDir string) (found []Survivor) {
	return WatchSurvivors(stateDir)()
}

// WatchSurvivors is Survivors for a member that starts while the commands of its former process may still be ending. Each call of next
// returns those of their survivors that are new. It is not safe for concurrent use.
func WatchSurvivors(stateDir string) (next func() []Survivor) {
	guarded := socketNotes(stateDir)
	return func() (found []Survivor) {
		guarded = slices.DeleteFunc(guarded, func(note SocketNote) bool {
			hasEnded := !note.isGuarded()
			if hasEnded {
				found = append(found, Survivor{note.Instance, note.Socket})
			}
			return hasEnded
		})
		listening := sync.OnceValue(listener.All)
		return slices.DeleteFunc(found, func(s Survivor) bool { return !slices.Contains(listening(), s.socket) })
	}
}

// isGuarded reports whether the guard of the socket record's command still runs. A guard that has ended keeps its name until its member reaps it,
// but not its arguments. If no file descriptor is free, the guard is taken to be running.
func (n SocketNote) isGuarded() bool {
	name, noName := os.ReadFile(fmt.Sprintf("/proc/%d/comm", n.Guard))
	args, noArgs := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", n.Guard))
	if err := errors.Join(noName, noArgs); errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		return true
	}
	return strings.HasPrefix(string(name), "osproc-") && len(args) > 0
}

func (n SocketNote) path(stateDir string) string {
	return filepath.Join(stateDir, socketPrefix+n.Socket.Inode)
}

// Store needs no sync, since no socket outlasts its machine's crash.
func (n SocketNote) Store(stateDir string) error {
	if err := os.MkdirAll(stateDir, 0o700); err != nil {
		return err
	}
	text, err := json.Marshal(n)
	if err = errors.Join(err, CheckPrivate(stateDir)); err != nil {
		return err
	}
	return os.WriteFile(n.path(stateDir), text, 0o600)
}

// socketNotes returns the socket records in a directory.
func socketNotes(stateDir string) (notes []SocketNote) {
	if CheckPrivate(stateDir) != nil {
		return nil
	}
	files, _ := os.ReadDir(stateDir)
	for _, file := range files {
		if !strings.HasPrefix(file.Name(), socketPrefix) {
			continue
		}
		var note SocketNote
		text, err := os.ReadFile(filepath.Join(stateDir, file.Name()))
		if err == nil && json.Unmarshal(text, &note) == nil { // else an instance is writing it
			notes = append(notes, note)
		}
	}
	return notes
}

// ListeningNotes returns the socket records whose sockets still listen, and removes the others.
func ListeningNotes(stateDir string) (notes []SocketNote) {
	all := socketNotes(stateDir)
	listening := listener.All()
	for _, note := range all {
		if slices.Contains(listening, note.Socket) {
			notes = append(notes, note)
		} else {
			_ = os.Remove(note.path(stateDir))
		}
	}
	return notes
}

package procguard

import (
	"cmp"
	"slices"
	"strings"
	"sync"
)

const (
	maxSaid   = 256  // of what a command writes, told when it fails
	maxReport = 4096 // of what a probe prints
)

// SelfExe is the running program. As a command, its first argument says what it is.
const SelfExe = "/proc/self/exe"

// NameOf is what logs and errors call a command.
func NameOf(command []string) string {
	if command[0] == SelfExe && len(command) > 1 {
		return command[1]
	}
	return command[0]
}

// Last keeps the end of what is written to it.
type Last struct {
	mu    sync.Mutex
	limit int // zero: maxSaid
	text  []byte
}

func (l *Last) Write(text []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, text...)
	if over := len(l.text) - cmp.Or(l.limit, maxSaid); over > 0 {
		l.text = slices.Delete(l.text, 0, over)
	}
	return len(text), nil
}

func (l *Last) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(strings.Fields(strings.ToValidUTF8(string(l.text), "")), " ")
}

// First keeps the beginning of what is written to it: one byte more than a report may have.
type First struct {
	mu   sync.Mutex
	text []byte
}

func (f *First) Write(text []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.text = append(f.text, text[:min(len(text), maxReport+1-len(f.text))]...)
	return len(text), nil
}

func (f *First) String() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return string(f.text)
}

package redis

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// note reads one of the notes. One that is not there is empty.
func (s site) note(name string) (string, error) {
	text, err := os.ReadFile(s.path("run", name))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(text), err
}

// lock keeps the probe and the hooks, which run at the same time, from seeing each other's half-made changes to the server and the notes.
func (s site) lock() (unlock func(), err error) {
	dir, err := os.Open(s.path("run"))
	if errors.Is(err, fs.ErrNotExist) {
		return func() {}, nil // there are no notes
	} else if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return func() { dir.Close() }, nil
}

// write leaves a note alone that already has the text.
func (s site) write(name, text string) error {
	if was, err := s.note(name); err == nil && was == text {
		return nil
	}
	return recipe.Write(s.path("run", name), []byte(text))
}

func key(a recipe.Activation) string { return a.Member + " " + a.Epoch + " " + a.Host }

// The values of the note origin.
const (
	sealed   = "sealed"
	restored = "restored"
)

// notes are what the driver knows of the data.
type notes struct {
	heard, joined, origin string
	saved                 *position // nil: not known
}

func (s site) recall() (notes, error) {
	heard, err1 := s.note("heard")
	joined, err2 := s.note("joined")
	origin, err3 := s.note("origin")
	offset, err4 := s.note("offset")
	n := notes{heard: heard, joined: joined, origin: origin}
	if at, err := strconv.ParseUint(offset, 10, 64); err == nil {
		n.saved = &position{Offset: at}
	} else if json.Unmarshal([]byte(offset), &n.saved) != nil {
		n.saved = nil
	}
	return n, errors.Join(err1, err2, err3, err4)
}

// inspect adds to the notes what was done to the files while no server ran.
func (s site) inspect(n notes) (notes, error) {
	if !s.hasManifest() {
		return notes{heard: n.heard}, nil
	}
	isCopy, err := recipe.IsCopy(s.path(logDir), n.origin != "")
	if end, _ := s.logEnd(); isCopy || (n.saved != nil && end.before(n.saved.Log)) {
		return notes{heard: n.heard, origin: restored}, err
	}
	return n, err
}

// review stores what inspect finds, and seals the files that a server is about to run on.
func (s site) review() error {
	n, err := s.recall()
	if err == nil {
		n, err = s.inspect(n)
	}
	if err != nil {
		return err
	}
	if n.origin == restored {
		if err := s.write("origin", restored); err != nil {
			return err
		}
	}
	if n.joined == "" {
		if err := errors.Join(s.write("joined", ""), s.write("offset", "")); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(s.path(logDir), 0o700); err != nil {
		return err
	}
	if err := recipe.Seal(s.path(logDir)); err != nil || n.origin == restored {
		return err
	}
	return s.write("origin", sealed)
}

// join notes that the data is on the history of an activation, whatever it was before.
func (s site) join(n notes, activation string) error {
	if n.origin == restored {
		if err := s.write("origin", sealed); err != nil {
			return err
		}
	}
	return s.write("joined", activation)
}

// save notes a position once the disk has the log up to it.
func (s site) save(p position, was *position) error {
	var name string
	p.Log, name = s.logEnd()
	if was != nil && was.Run == p.Run && was.History == p.History && was.Log == p.Log {
		if was.Offset == p.Offset {
			return nil
		}
		p.QuietFrom = cmp.Or(was.QuietFrom, p.Offset)
	}
	log, err := os.Open(name)
	if err != nil {
		return err
	}
	defer log.Close()
	text, err := json.Marshal(p)
	if err := errors.Join(err, log.Sync()); err != nil {
		return err
	}
	return s.write("offset", string(text))
}

// logDir has the append-only files.
const logDir = "appendonlydir"

// logFiles returns the append-only files whose names end so.
func (s site) logFiles(suffix string) (files []fs.FileInfo) {
	entries, _ := os.ReadDir(s.path(logDir)) // no directory, no files
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && strings.HasSuffix(entry.Name(), suffix) && !strings.HasPrefix(entry.Name(), "temp-") {
			files = append(files, info)
		}
	}
	return files
}

func (s site) hasManifest() bool { return len(s.logFiles(".manifest")) > 0 }

// logEnd also returns the path of the latest file.
func (s site) logEnd() (end logEnd, path string) {
	const suffix = ".incr.aof"
	for _, file := range s.logFiles(suffix) {
		digits := strings.TrimPrefix(filepath.Ext(strings.TrimSuffix(file.Name(), suffix)), ".")
		if number, err := strconv.ParseInt(digits, 10, 64); err == nil && number > end.Number {
			end, path = logEnd{number, file.Size()}, s.path(logDir, file.Name())
		}
	}
	return end, path
}

// hasData says whether the append-only files are more than those of an empty server.
func (s site) hasData() bool {
	const emptyBase = 200 // bytes of a snapshot's header
	larger := func(size int64) func(fs.FileInfo) bool {
		return func(file fs.FileInfo) bool { return file.Size() > size }
	}
	return slices.ContainsFunc(s.logFiles(".rdb"), larger(emptyBase)) || slices.ContainsFunc(s.logFiles(".aof"), larger(0))
}

package postgres

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// A memory is what the keeper must know after a crash.
type memory struct {
	Heard    recipe.Activation // the last active that it knows of, which may be its own
	Joined   recipe.Activation // the last one whose history the data is known to be on
	Upstream string            // the host to stream from
	Source   string            // the member that has sent the end of the log; empty: this one wrote it
	Copied   bool              // cloned or rewound, and not yet caught up
	Sealed   bool              // the data has been given a seal
	Restored bool              // somebody has replaced the data by a copy, which has not yet caught up
	Strayed  bool              // somebody has run the standby as a primary, perhaps on the active's timeline
	Broken   string            // why the data must be cloned again, and may not be started
	Intact   bool              // Broken data is whole all the same, and may be promoted by force
	HasLed   bool              // the data may have replication slots from its time as a primary
	Sync     synchrony         // of its own last epoch
}

// recall distrusts the data if the memory is damaged, which may have said that the data is unfit.
func (s site) recall() (m memory, err error) {
	err = s.readJSON("memory.json", &m)
	if isTorn(err) {
		return memory{Broken: mustClone + "run/memory.json is damaged", Intact: true}, nil
	}
	return m, err
}

// readJSON leaves the value as it is if the file in run does not exist.
func (s site) readJSON(name string, value any) error {
	text, err := os.ReadFile(s.path("run", name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return json.Unmarshal(text, value)
}

// isTorn reports whether readJSON has found a file empty or cut short.
func isTorn(err error) bool { return errors.As(err, new(*json.SyntaxError)) }

// readDispensable is readJSON for a file that the keeper can do without. It removes a damaged one.
func (s site) readDispensable(name string, value any) error {
	if err := s.readJSON(name, value); !isTorn(err) {
		return err
	}
	logf("removing %s, which is incomplete", s.path("run", name))
	return os.RemoveAll(s.path("run", name))
}

func (s site) writeJSON(name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return recipe.Write(s.path("run", name), text)
}

// unfit says why the data may not be promoted, if so. A unit that has never had an active may begin with a copy.
func (m memory) unfit(begun bool) string {
	switch {
	case m.Broken != "":
		return m.Broken
	case m.Restored && begun:
		return recipe.Replaced
	case m.Strayed:
		return "it was run as a primary by hand"
	case m.Heard.Member != m.Joined.Member: // a primary that restarts may count on its standby before that has compared their logs
		return "it has not yet replicated from " + m.Heard.Member
	}
	return ""
}

// inspect adds to a memory what was done to the data while the keeper ran no server on it.
func (s site) inspect(m memory) (memory, error) {
	if !s.hasData() {
		return memory{Heard: m.Heard}, nil
	}
	if m.Broken != "" {
		return m, nil
	}
	isCopy, err := recipe.IsCopy(s.path("data"), m.Sealed)
	isBackup := s.has("backup_label")
	if isCopy || (isBackup && !m.Copied) {
		m.Restored, m.Source = true, ""
	}
	if m.Heard.Elsewhere() && !s.has("standby.signal") && !isBackup {
		m.Strayed, m.Joined, m.Upstream = true, recipe.Activation{}, ""
	}
	return m, err
}

// has says whether the data directory has a file.
func (s site) has(name string) bool { return recipe.Exists(s.path("data", name)) }

// errDamaged says that no server can start on the data.
var errDamaged = errors.New("its control file is damaged, or of another release: repair it, or give the data up with gendac reclone")

func (s site) control(ctx context.Context) (control, error) {
	if err := s.checkRelease(ctx); err != nil {
		return control{}, err
	}
	out, err := s.tool(ctx, "pg_controldata", s.path("data"))
	exit, ended := errors.AsType[*exec.ExitError](err)
	if unreadable := ended && exit.ExitCode() == 1; unreadable || strings.Contains(out, "CRC checksum does not match") {
		return control{}, errors.Join(errDamaged, err)
	}
	if err != nil {
		return control{}, err
	}
	return parseControl(out)
}

// atRest says whether the data is that of a primary after a clean shutdown, and can start without recovery.
func (s site) atRest(c control) bool {
	return c.shutDown && !slices.ContainsFunc([]string{"standby.signal", "recovery.signal", "backup_label"}, s.has)
}

// logEnd returns the end of the log of data at rest. A standby has that position only if it has every commit.
func (s site) logEnd(c control) (lsn, error) {
	segment, err := os.Open(s.path("data", "pg_wal", c.walFile))
	if err != nil {
		return 0, err
	}
	defer segment.Close()
	var length [4]byte
	if _, err := segment.ReadAt(length[:], int64(uint64(c.checkpoint)%c.segmentSize)); err != nil {
		return 0, err
	}
	return c.checkpointEnd(uint64(binary.NativeEndian.Uint32(length[:]))), nil
}

func (s site) historyFile(timeline uint32) string {
	return s.path("data", "pg_wal", fmt.Sprintf("%08X.history", timeline))
}

// latestTimeline returns the highest timeline that has a history file.
func (s site) latestTimeline() uint32 {
	latest := uint32(1)
	entries, _ := os.ReadDir(s.path("data", "pg_wal")) // without a log there is no history
	for _, entry := range entries {
		name, isHistory := strings.CutSuffix(entry.Name(), ".history")
		if timeline, err := strconv.ParseUint(name, 16, 32); isHistory && err == nil {
			latest = max(latest, uint32(timeline))
		}
	}
	return latest
}

func (s site) lineage(system string, timeline uint32, end lsn) (lineage, error) {
	text, err := os.ReadFile(s.historyFile(timeline))
	if err != nil && timeline > 1 {
		return lineage{}, err
	}
	forks, err := parseHistory(timeline, string(text))
	return lineage{system: system, forks: forks, end: end}, err
}

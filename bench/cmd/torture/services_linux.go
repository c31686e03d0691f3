package main

import (
	"fmt"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/internal/history"
)

const actEvery = 20 * time.Millisecond

// resources are what the services hold. Applies rename the application of db, rename the group of web, and move mail between the two groups.
var resources = []string{"db", "web", "mail"}

// tree starts three workers: one in another process group, one that has left its parent and its session, and one in place of the shell.
const tree = `timeout 1h "$0" worker "$@" $$ child & (setsid "$0" worker "$@" $$ daemon &); exec "$0" worker "$@" $$ root`

// runWorker acts until it is killed, or the run has ended. It knows nothing of leases. Arguments: file, pid of the run, resource, root, part.
func runWorker(args []string) error {
	a, run := history.Act{}, 0
	words := strings.Join(args[min(1, len(args)):], " ") + os.ExpandEnv(" $GENDAC_MEMBER $GENDAC_EPOCH")
	if _, err := fmt.Sscan(words, &run, &a.Resource, &a.Root, &a.Part, &a.Member, &a.Epoch); err != nil {
		return fmt.Errorf("worker %q: %w", words, err)
	}
	if a.Part == "daemon" || a.Resource == "db" { // slow to stop
		signal.Ignore(syscall.SIGTERM)
	}
	file, err := os.OpenFile(args[0], os.O_APPEND|os.O_WRONLY, 0)
	for ; err == nil && syscall.Kill(run, 0) == nil; time.Sleep(actEvery) {
		_, err = file.WriteString(a.Line())
	}
	return err
}

// A layout is what applies change about the services. Each number only rises.
type layout struct{ application, group, home, revision, copies int }

// services are the applications of a run with operations, and their judge.
type services struct {
	layout  layout
	program string
	file    *os.File
	acts    *history.Acts
}

func newServices(dir string) (*services, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	path, err := filepath.Abs(filepath.Join(dir, "acts"))
	if err != nil {
		return nil, err
	}
	file, err := os.Create(path)
	return &services{program: program, file: file, acts: history.NewActs(file)}, err
}

// yaml is their part of the specification: the last applications, and the first groups.
func (s *services) yaml(members int) string {
	l := s.layout
	names := map[string]string{"db": fmt.Sprint("db", l.application%3), "web": "web", "mail": "mail"}
	text := "  wallet: {}\n"
	for _, r := range resources {
		text += fmt.Sprintf("  %s: {command: [sh, -c, %q, %q, %q, \"%d\", %s], env: {REVISION: \"%d\"}, stop_timeout: 1s}\n",
			names[r], tree, s.program, s.file.Name(), os.Getpid(), r, l.revision)
	}
	run := []string{names["db"], "web"}
	run[l.home%2] += ", mail"
	text += fmt.Sprintf("groups:\n  - {name: pair, run: [%s], standby: %d}\n  - {name: single%d, run: [%s]}\n", run[0], min(1, members-1), l.group%3, run[1])
	return text + fmt.Sprintf("  - {name: %s, copies: %d, run: [wallet]}\n", walletGroup, 1+(3+2*l.copies)%5)
}

// silent returns a function that names a resource which has not been used since silent was called.
func (s *services) silent() func() string {
	s.acts.CatchUp()
	before := maps.Clone(s.acts.Count)
	return func() string {
		s.acts.CatchUp()
		for _, r := range resources {
			if s.acts.Count[r] == before[r] {
				return "acts of " + r
			}
		}
		return ""
	}
}

// verdict is for when all members have ended.
func (s *services) verdict() (summary string, problems []string) {
	s.acts.CatchUp()
	acts := total(s.acts.Count)
	time.Sleep(25 * actEvery)
	s.acts.CatchUp()
	if problems = s.acts.Problems; total(s.acts.Count) > acts {
		problems = append(problems, "processes still act after all members have ended")
	}
	return fmt.Sprintf("%d acts of %d process trees judged, in %s", acts, s.acts.Starts, s.file.Name()), problems
}

//go:build process && linux

package fence

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

var record = flag.String("record", "", "make testdata/57a5b9ba.tar.gz with the checkout of that release in this `directory`")

// The member has a loopback address of its own, because the address is part of the data.
const releaseCluster = `
cluster: kept
members: {a: {addr: "127.0.23.13:7231"}}
applications: {moved: {}, stayed: {}}
groups: [{name: moved, copies: 2, run: [moved]}, {name: stayed, copies: 2, run: [stayed]}]
`

// A site is testdata/release and the command line of one checkout, with a directory and a database.
type site struct {
	t                                   *testing.T
	program, gendac, dir, admin, source string
	member                              *rig.Process
}

func newSite(t *testing.T, checkout string) *site {
	program, err := rig.Build(checkout+"/bench/fence", rig.Must(filepath.Abs("testdata/release/main.go")), "-mod=mod")
	rig.Check(t, err)
	return &site{t: t, program: program, gendac: buildIn(t, checkout+"/cluster/cmd/gendac"), dir: t.TempDir(), admin: rig.Addr(t), source: startPostgres(t)}
}

func (s *site) command(argv ...string) *exec.Cmd {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir = s.dir
	return cmd
}

func (s *site) run(argv ...string) { rig.Output(s.t, s.command(argv...)) }

func (s *site) start(want string, env ...string) {
	cmd := s.command(s.program, "-f", "cluster.yaml", "--name", "a", "--data", "a", "--admin", s.admin)
	cmd.Env = append(os.Environ(), env...)
	s.member = rig.Talk(s.t, cmd)
	if got := s.member.Line(patience.Within); got != want {
		s.t.Fatalf("the replicated state says %q, want %q", got, want)
	}
}

func (s *site) stop() {
	s.member.Signal(syscall.SIGTERM)
	rig.Check(s.t, s.member.Wait())
}

// says repeats a command until it succeeds with matching output.
func (s *site) says(line, pattern string) {
	s.t.Helper()
	patience.Matches(s.t, pattern, func() (string, error) {
		out, err := s.command(append([]string{s.gendac, "--admin", s.admin}, strings.Fields(line)...)...).CombinedOutput()
		return string(out), err
	})
}

const firstCall = ` ann Add {"N":10,"Gift":7} --id first`

func (s *site) record(archive string) {
	rig.Write(s.t, s.dir, "cluster.yaml", releaseCluster, 0o600)
	s.start("start 1", "REFUSE=1")
	for _, group := range []string{"moved", "stayed"} {
		s.says("call "+group+firstCall, `^10\n`)
		s.says("messages list --parked "+group, "no gifts yet")
	}
	s.stop()
	s.start("start 2", "REFUSE=1", "DATABASE_URL="+s.source)
	s.says("migrate --to store moved", "done")
	for _, group := range []string{"moved", "stayed"} {
		s.says("call "+group+` ann Add {"N":5} --id second`, `^15\n`)
	}
	s.says("backup backup", "")
	s.stop()
	s.run("pg_dump", "-f", "store.sql", s.source)
	s.run("tar", "--owner=0", "--group=0", "-czf", archive, "cluster.yaml", "store.sql", "backup", "a")
}

// TestParkedMovedAndReplicatedDataOfARelease opens a group that was migrated to PostgreSQL and one that stayed in the dictionary, each
// with a reply and a parked message, and a user's Raft group.
func TestParkedMovedAndReplicatedDataOfARelease(t *testing.T) {
	t.Parallel()
	archive := rig.Must(filepath.Abs("testdata/57a5b9ba.tar.gz"))
	if *record != "" {
		newSite(t, *record).record(archive)
	}
	for _, from := range []string{"directory", "backup"} {
		t.Run(from, func(t *testing.T) {
			s := newSite(t, "../..")
			s.run("tar", "-xzf", archive)
			s.run("psql", "-v", "ON_ERROR_STOP=1", "-f", "store.sql", s.source)
			if from == "backup" {
				s.run("rm", "-r", "a")
				s.run(s.gendac, "restore", "backup", "--name", "a", "--data", "a")
			}
			s.start("start 3", "DATABASE_URL="+s.source)
			if from == "backup" {
				s.says("resume", "")
			}
			s.says("migrate", "done")
			for _, group := range []string{"moved", "stayed"} {
				s.says("call "+group+firstCall, `^10\n`)
				s.says("call "+group+" ann Add {}", `^15\n`)
				s.says("messages list --parked "+group, "no gifts yet")
				s.says("call "+group+" bob Add {}", `^0\n`)
				s.says("messages retry --parked --all "+group, "Gift")
				s.says("call "+group+" bob Add {}", `^7\n`)
			}
			s.stop()
		})
	}
}

//go:build process && linux

package fence

import (
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/bench/rig"
)

func TestPostgres(t *testing.T) {
	source := startPostgres(t)
	open := func(t testing.TB) fence.SQL { return prepare(t, fence.Postgres, "pgx", source) }
	testDatabase(t, open)
	t.Run("a former active that was paused within a transaction", func(t *testing.T) { paused(t, open(t)) })
	t.Run("paused in a large read", func(t *testing.T) { busy(t, open(t), `SELECT repeat('x', 10000) FROM generate_series(1, 10000)`) })
	t.Run("in a long statement", func(t *testing.T) { busy(t, open(t), `SELECT pg_sleep(600)`) })
	t.Run("only older epochs are terminated", func(t *testing.T) { onlyOlderEpochsAreTerminated(t, open(t)) })
	t.Run("the table is created by several at once", func(t *testing.T) { createAtOnce(t, open(t)) })
	t.Run("a serializable default", func(t *testing.T) { serializable(t, source) })
	t.Run("the program of the page", func(t *testing.T) { pageProgram(t, open(t), source) })
}

// paused has a former active say nothing more within a transaction, as if its process were stopped. The successor gets in all the same, and
// what the former one had begun is not done.
func paused(t *testing.T, s fence.SQL) {
	former := s
	former.IdleTimeout = time.Second // the other transactions must outlast a stall of this process
	stopped, goOn, ended := make(chan bool), make(chan bool), make(chan error)
	insert := func(epoch int) func(*sql.Tx) error {
		return func(tx *sql.Tx) error {
			_, err := tx.ExecContext(t.Context(), fmt.Sprintf(`INSERT INTO act (n, epoch) VALUES (1, %d)`, epoch))
			return err
		}
	}
	go func() {
		ended <- former.Tx(t.Context(), "billing/3", 7, func(tx *sql.Tx) error {
			err := insert(7)(tx)
			close(stopped)
			<-goOn
			return err
		})
	}()
	<-stopped
	if err := s.Tx(t.Context(), "billing/3", 8, insert(8)); err != nil {
		t.Error(err)
	}
	close(goOn)
	if err := <-ended; err == nil {
		t.Error("the former active has committed")
	}
	if err := s.Tx(t.Context(), "billing/3", 7, insert(7)); !errors.Is(err, fence.ErrStale) {
		t.Errorf("the former active tries again: %v", err)
	}
	var acts, epoch int
	if err := s.DB.QueryRowContext(t.Context(), `SELECT COUNT(*), MAX(epoch) FROM act`).Scan(&acts, &epoch); err != nil || acts != 1 || epoch != 8 {
		t.Errorf("%d acts, the last of epoch %d; %v", acts, epoch, err)
	}
}

// startPostgres runs a PostgreSQL with a new database until the test ends, and returns how to connect to it. It listens at a Unix
// socket only.
func startPostgres(t *testing.T) (source string) {
	t.Helper()
	source, _ = startCrashablePostgres(t)
	return source
}

// startCrashablePostgres also returns a function that ends the server at once, calls whileDown, and starts the server again. Call it in
// the goroutine of t.
func startCrashablePostgres(t *testing.T) (source string, crash func(whileDown func())) {
	t.Helper()
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if len(found) == 0 {
		rig.Need(t, "the package postgresql", fs.ErrNotExist)
	}
	dir := rig.Must(os.MkdirTemp("", "fence")) // that of the test would be too long for a socket
	t.Cleanup(func() { rig.Check(t, os.RemoveAll(dir)) })
	var owner *syscall.Credential
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		owner = unprivileged(t, dir)
	}
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(filepath.Dir(found[len(found)-1]), program), args...)
		cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Credential: owner}
		return cmd
	}
	rig.Output(t, command("initdb", "-D", "data", "-U", "fence", "-A", "trust", "-N", "--locale=C", "-E", "UTF8"))
	source = "host=" + dir + " user=fence dbname=postgres"
	var server *rig.Process
	stop := func() {
		_ = server.Process.Signal(syscall.SIGQUIT) // ends at once
		_ = server.Wait()
	}
	start := func() {
		server = rig.Start(t, command("postgres", "-D", "data", "-k", dir, "-c", "listen_addresses=", "-F"))
		t.Cleanup(stop) // before the rig's SIGKILL, which would leave shared memory behind
		patience.Succeeds(t, "PostgreSQL answers", func() error { return command("pg_isready", "-d", source).Run() })
	}
	start()
	return source, func(whileDown func()) {
		stop()
		whileDown()
		start()
	}
}

// unprivileged gives dir to a user who may run PostgreSQL.
func unprivileged(t *testing.T, dir string) *syscall.Credential {
	t.Helper()
	who, err := user.Lookup("postgres")
	rig.Check(t, err)
	uid, gid := rig.Must(strconv.Atoi(who.Uid)), rig.Must(strconv.Atoi(who.Gid))
	rig.Check(t, os.Chown(dir, uid, gid))
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

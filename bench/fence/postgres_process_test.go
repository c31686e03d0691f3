//go:build process && linux

package fence

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/gendac/gendac/actors/app/fence"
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
	s.IdleTimeout = 100 * time.Millisecond
	stopped, goOn, ended := make(chan bool), make(chan bool), make(chan error)
	insert := func(epoch int) func(*sql.Tx) error {
		return func(tx *sql.Tx) error {
			_, err := tx.ExecContext(t.Context(), fmt.Sprintf(`INSERT INTO act (n, epoch) VALUES (1, %d)`, epoch))
			return err
		}
	}
	go func() {
		ended <- s.Tx(t.Context(), "billing/3", 7, func(tx *sql.Tx) error {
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
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if err != nil || len(found) == 0 {
		const missing = "no PostgreSQL in /usr/lib/postgresql; Debian: apt-get install postgresql"
		if os.Getenv("CI") == "true" {
			t.Fatal(missing)
		}
		t.Skip(missing)
	}
	postgres := found[len(found)-1]
	dir, err := os.MkdirTemp("", "fence") // that of the test would be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	process := &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // nothing outlives a test that was killed
	if os.Getuid() == 0 {                                       // PostgreSQL refuses to run as root
		process.Credential = unprivileged(t, dir)
	}
	data := filepath.Join(dir, "data")
	// Linux ties the life of a child to the thread that started it.
	runtime.LockOSThread()
	t.Cleanup(runtime.UnlockOSThread)
	initdb := exec.Command(filepath.Join(filepath.Dir(postgres), "initdb"), "-D", data, "-U", "fence", "-A", "trust", "-N", "--locale=C", "-E", "UTF8")
	initdb.Dir, initdb.SysProcAttr = dir, process
	if out, err := initdb.CombinedOutput(); err != nil {
		t.Fatalf("initdb: %v\n%s", err, out)
	}
	var output strings.Builder // read after the end only
	var server *exec.Cmd
	source = "host=" + dir + " user=fence dbname=postgres"
	start := func() {
		server = exec.Command(postgres, "-D", data, "-k", dir, "-c", "listen_addresses=", "-F")
		server.Dir, server.SysProcAttr, server.Stdout, server.Stderr = dir, process, &output, &output
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
		await(t, source)
	}
	stop := func() {
		if server.Process != nil {
			_ = server.Process.Signal(syscall.SIGQUIT) // ends at once
			_ = server.Wait()
		}
	}
	t.Cleanup(func() {
		stop()
		if t.Failed() {
			t.Log(output.String())
		}
	})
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
	if err != nil {
		t.Fatal(err)
	}
	uid, err1 := strconv.Atoi(who.Uid)
	gid, err2 := strconv.Atoi(who.Gid)
	if err := errors.Join(err1, err2, os.Chown(dir, uid, gid)); err != nil {
		t.Fatal(err)
	}
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

// await returns when the server answers.
func await(t *testing.T, source string) {
	t.Helper()
	db, err := sql.Open("pgx", source)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		err := db.PingContext(t.Context())
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("PostgreSQL does not answer: %v", err)
		}
	}
}

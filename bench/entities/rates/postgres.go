package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A postgres is a server with a new database. It listens at a Unix socket only.
type postgres struct {
	dir, source string
	server      *exec.Cmd
	db          *sql.DB
}

func startPostgres(settings ...string) (*postgres, error) {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin") // the pattern is valid
	if len(found) == 0 {
		return nil, errors.New("no PostgreSQL in /usr/lib/postgresql; Debian: apt-get install postgresql")
	}
	dir, err := os.MkdirTemp("", "rates")
	if err != nil {
		return nil, err
	}
	pg := &postgres{dir: dir, source: "host=" + dir + " user=bench dbname=postgres"}
	if err := pg.start(found[len(found)-1], settings); err != nil {
		return nil, errors.Join(err, pg.stop())
	}
	return pg, nil
}

func (pg *postgres) start(bin string, settings []string) (err error) {
	process := &syscall.SysProcAttr{Pdeathsig: syscall.SIGQUIT}
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		if process.Credential, err = unprivileged(pg.dir); err != nil {
			return err
		}
	}
	initdb := exec.Command(filepath.Join(bin, "initdb"), "-D", "data", "-U", "bench", "-A", "trust", "-N", "--locale=C", "-E", "UTF8")
	initdb.Dir, initdb.SysProcAttr = pg.dir, process
	if out, err := initdb.CombinedOutput(); err != nil {
		return fmt.Errorf("initdb: %w\n%s", err, out)
	}
	server := exec.Command(filepath.Join(bin, "postgres"), "-D", "data", "-k", pg.dir, "-c", "listen_addresses=")
	for _, setting := range settings {
		server.Args = append(server.Args, "-c", setting)
	}
	server.Dir, server.SysProcAttr = pg.dir, process
	if err := server.Start(); err != nil {
		return err
	}
	pg.server = server
	if pg.db, err = sql.Open("pgx", pg.source); err != nil {
		return err
	}
	for giveUp := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if err := pg.execute("SELECT"); err == nil || time.Now().After(giveUp) {
			return err
		}
	}
}

// unprivileged gives dir to a user who may run PostgreSQL.
func unprivileged(dir string) (*syscall.Credential, error) {
	who, err := user.Lookup("postgres")
	if err != nil {
		return nil, err
	}
	uid, err1 := strconv.Atoi(who.Uid)
	gid, err2 := strconv.Atoi(who.Gid)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, errors.Join(err1, err2, os.Chown(dir, uid, gid))
}

func (pg *postgres) execute(statement string, args ...any) error {
	_, err := pg.db.ExecContext(context.Background(), statement, args...)
	return err
}

func (pg *postgres) stop() error {
	if pg.server != nil {
		_ = pg.server.Process.Signal(syscall.SIGQUIT) // ends at once
		_ = pg.server.Wait()
	}
	return os.RemoveAll(pg.dir)
}

// startMeter measures the time, and the CPU of the server and of some other processes, until the result is called.
func (pg *postgres) startMeter(pids ...int) func(operations int64) sample {
	used := func() (clients, server time.Duration) {
		files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
		for _, file := range files {
			pid, parent, cpu := readStat(file)
			if pid == pg.server.Process.Pid || parent == pg.server.Process.Pid {
				server += cpu
			}
			for _, wanted := range pids {
				if pid == wanted {
					clients += cpu
				}
			}
		}
		return clients, server
	}
	clientsBefore, serverBefore := used()
	began := time.Now()
	return func(operations int64) sample {
		took := time.Since(began)
		clients, server := used()
		server -= serverBefore
		return sample{operations: operations, took: took, cpu: clients - clientsBefore + server, server: server}
	}
}

// readStat returns the CPU of a process with that of its ended children. All is zero for one that has ended.
func readStat(file string) (pid, parent int, cpu time.Duration) {
	const tick, parentField, firstCPUField, cpuFields = 10 * time.Millisecond, 1, 11, 4
	text, _ := os.ReadFile(file)
	fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	if len(fields) < firstCPUField+cpuFields {
		return 0, 0, 0
	}
	pid, _ = strconv.Atoi(filepath.Base(filepath.Dir(file)))
	parent, _ = strconv.Atoi(fields[parentField])
	for _, field := range fields[firstCPUField : firstCPUField+cpuFields] {
		ticks, _ := strconv.Atoi(field)
		cpu += time.Duration(ticks) * tick
	}
	return pid, parent, cpu
}

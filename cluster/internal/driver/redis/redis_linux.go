package redis

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/spec"
)

func init() { driver.Serve("redis", run) }

// A replica of nobody has a primary at which nothing can listen: Redis has no other way to refuse writes.
const nobodyHost, nobodyPort = "127.0.0.1", "0"

// errStopped says that no server listens.
var errStopped = errors.New("the server does not run")

// A site is the database's directory on this member.
type site struct{ spec.Redis }

// run does one action. The member bounds each by killing it.
func run(action string, a spec.Application) error {
	if a.Redis == nil {
		return errors.New("the application has no field redis")
	}
	s := site{*a.Redis}
	s.Directory, s.Port = recipe.Expand(s.Directory), cmp.Or(s.Port, 6379)
	switch action {
	case "run":
		return s.become()
	case "promote":
		return s.promote()
	case "demote":
		if _, err := s.ask("REPLICAOF", nobodyHost, nobodyPort); !errors.Is(err, errStopped) { // its replicas still get what it has
			return err
		}
		if recipe.Exists(s.path("run", "socket")) {
			return nil
		}
		return recipe.ConfirmEnded("redis-server", s.Directory)
	case "follow":
		return s.follow(recipe.Active())
	case "check":
		return s.check(a.StartTimeout.Std())
	case "probe":
		report, err := s.probe()
		if err == nil {
			report.Diverged = recipe.Diverged(s.path(logDir))
			fmt.Println(report)
		}
		return err
	}
	return fmt.Errorf("unknown action %q", action)
}

func (s site) path(names ...string) string {
	return filepath.Join(append([]string{s.Directory}, names...)...)
}

// become writes the configuration, and replaces this process by the server.
func (s site) become() error {
	program, err := exec.LookPath(filepath.Join(s.Bin, "redis-server"))
	if err != nil {
		return fmt.Errorf("install the package redis-server, or set bin: %w", err)
	}
	password, err := recipe.Password()
	if err != nil {
		return err
	}
	if len(s.path("run", "socket")) >= len(syscall.RawSockaddrUnix{}.Path) {
		return fmt.Errorf("the directory %s is too long for a socket in it", s.Directory)
	}
	if err := os.MkdirAll(s.path("run"), 0o700); err != nil {
		return fmt.Errorf("give the directory to the server's user: %w", err)
	}
	if !s.hasManifest() && recipe.Exists(s.path("dump.rdb")) {
		return fmt.Errorf("%s would be ignored and overwritten: start Redis on it once, and CONFIG SET appendonly yes", s.path("dump.rdb"))
	}
	if err := errors.Join(s.review(), s.write("busy", "")); err != nil {
		return err
	}
	settings := map[string]string{"save": `""`, "repl-diskless-sync-delay": "0", "repl-backlog-size": "64mb", "repl-timeout": "10", "repl-ping-replica-period": "1"}
	for name, value := range s.Settings {
		settings[name] = recipe.Expand(value)
	}
	var text string
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		text += name + " " + settings[name] + "\n"
	}
	quote := func(word string) string { return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(word) + `"` }
	text += fmt.Sprintf("port %d\ndir %s\nunixsocket %s\nrequirepass %s\nmasterauth %[4]s\nappendonly yes\nrepl-backlog-ttl 0\nreplicaof %s %s\n",
		s.Port, quote(s.Directory), quote(s.path("run", "socket")), quote(password), nobodyHost, nobodyPort)
	if err := errors.Join(s.write("redis.conf", text), s.write("password", password)); err != nil {
		return err
	}
	return syscall.Exec(program, []string{program, s.path("run", "redis.conf")}, os.Environ())
}

// ask sends one command, with the password that the server was started with.
func (s site) ask(command ...string) (string, error) {
	conn, err := net.Dial("unix", s.path("run", "socket"))
	if errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ECONNREFUSED) {
		return "", errStopped
	} else if err != nil {
		return "", err
	}
	defer conn.Close()
	return s.askOver(conn, command...)
}

func (s site) askOver(conn net.Conn, command ...string) (string, error) {
	password, err := s.note("password")
	if err != nil {
		return "", err
	}
	_, _ = io.WriteString(conn, encode("AUTH", password)+encode(command...)) // a server that has hung up has first said why
	in := bufio.NewReader(conn)
	if _, err := readReply(in); err != nil {
		return "", err
	}
	return readReply(in)
}

func (s site) info() (info, error) {
	text, err := s.ask("INFO", "server", "persistence", "replication", "keyspace")
	return parseInfo(text), err
}

// loaded waits until the server has read its files.
func (s site) loaded() (info, error) {
	for ; ; time.Sleep(20 * time.Millisecond) {
		if i, err := s.info(); err != nil || i["loading"] != "1" {
			return i, err
		}
	}
}

// promote refuses data that is not the unit's, unless an operator has accepted that: the replicas would give up their own for it.
func (s site) promote() error {
	i, err := s.loaded()
	if err != nil {
		return err
	}
	unlock, err := s.lock()
	if err != nil {
		return err
	}
	defer unlock()
	n, err := s.recall()
	if err != nil {
		return err
	}
	own := key(recipe.Own())
	hadData := recipe.Database() != "" || n.heard == own // a leader of an earlier release tells no database
	switch {
	case recipe.Forced() || !hadData:
	case n.origin == restored:
		return errors.New(recipe.Replaced)
	case n.joined == "" && !i.hasKeys():
		return fmt.Errorf("the data in %s is gone", s.Directory)
	}
	// The notes come first: a probe that finds a primary without them takes it for one that was promoted by hand.
	if err := errors.Join(s.join(n, own), s.write("heard", own)); err != nil {
		return err
	}
	if _, err = s.ask("REPLICAOF", "NO", "ONE"); err != nil {
		return err
	}
	if err := s.settleHistory(); err != nil { // the primary serves all the same
		fmt.Fprintf(os.Stderr, "redis: the first replica will begin another history: %v\n", err)
	}
	return nil
}

// follow makes the server a replica of the active, whose data then replaces its own. So it refuses data that was never the unit's.
func (s site) follow(active recipe.Activation) error {
	if !active.Elsewhere() {
		return nil
	}
	heard, err := s.note("heard")
	if err != nil {
		return err
	}
	if heard == "" {
		if i, err := s.loaded(); err != nil {
			return err
		} else if i.hasKeys() {
			return fmt.Errorf("the data of %s would replace other data in %s: move that away, or make this member active", active.Member, s.Directory)
		}
	}
	if err := s.keepDiverged(active); err != nil {
		return fmt.Errorf("keeping the writes that %s may lack: %w", active.Member, err)
	}
	unlock, err := s.lock()
	if err != nil {
		return err
	}
	defer unlock()
	if err := errors.Join(s.write("heard", key(active)), s.write("offset", "")); err != nil {
		return err
	}
	if _, err = s.ask("REPLICAOF", active.Host, strconv.Itoa(s.Port)); err != nil {
		return err
	}
	return s.noteDeparture(key(active))
}

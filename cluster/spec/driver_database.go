package spec

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// Postgres is a PostgreSQL server on each member of a unit: the primary on the active, and streaming replicas on the standbys. In
// Directory and the values of Settings, ${member}, ${host} and ${unit} are replaced.
type Postgres struct {
	Directory    string            `yaml:"directory" json:"directory"`                         // the data directory is "data" in it
	PasswordFile string            `yaml:"password_file" json:"password_file"`                 // with which members replicate; the same on all
	Port         int               `yaml:"port,omitempty" json:"port,omitempty"`               // the same on all members; 5432
	Synchronous  *bool             `yaml:"synchronous,omitempty" json:"synchronous,omitempty"` // a failover loses no acknowledged commit; true
	Settings     map[string]string `yaml:"settings,omitempty" json:"settings,omitempty"`       // of postgresql.conf
	HBA          []string          `yaml:"hba,omitempty" json:"hba,omitempty"`                 // lines of pg_hba.conf for clients; empty: all, by SCRAM
	Initdb       []string          `yaml:"initdb,omitempty,flow" json:"initdb,omitempty"`      // further arguments of initdb
	Bin          string            `yaml:"bin,omitempty" json:"bin,omitempty"`                 // where the programs are; empty: Debian's place, or PATH

	isStored bool `yaml:"-"` // the specification was stored without Synchronous
}

// Redis is a Redis server on each member of a unit: the primary on the active, and replicas on the standbys. In Directory and the values
// of Settings, ${member}, ${host} and ${unit} are replaced.
type Redis struct {
	Directory    string            `yaml:"directory" json:"directory"`                   // of its files
	PasswordFile string            `yaml:"password_file" json:"password_file"`           // of clients and replicas; the same on all members
	Port         int               `yaml:"port,omitempty" json:"port,omitempty"`         // the same on all members; 6379
	Settings     map[string]string `yaml:"settings,omitempty" json:"settings,omitempty"` // of redis.conf
	Bin          string            `yaml:"bin,omitempty" json:"bin,omitempty"`           // where redis-server is; empty: in PATH
}

// ownedByDatabases are the fields that postgres and redis stand for, or cannot honour.
var ownedByDatabases = []string{"promote", "demote", "follow", "probe", "ready", "stop", "reload_signal"}

func postgresDriver() builtin {
	return builtin{
		name: "postgres", owns: ownedByDatabases,
		fill: func(a *Application) {
			fillDatabase(a)
			a.Postgres.fill()
		},
		given: func(a Application) bool { return a.Postgres != nil },
		check: func(field string, a Application) error { return a.Postgres.check(field + ".postgres") },
		expand: func(a *Application) {
			a.expandDatabase("postgres", a.Postgres.PasswordFile)
			a.Postgres = nil
		},
	}
}

func redisDriver() builtin {
	return builtin{
		name: "redis", owns: ownedByDatabases, fill: fillDatabase,
		given: func(a Application) bool { return a.Redis != nil },
		check: func(field string, a Application) error {
			r := a.Redis
			return checkDatabase(field+".redis", r.Directory, r.PasswordFile, r.Bin, r.Port, r.Settings, ownedByRedis)
		},
		expand: func(a *Application) {
			a.expandDatabase("redis", a.Redis.PasswordFile)
			a.Redis = nil
		},
	}
}

// fillDatabase leaves time for crash recovery, and for the checkpoint of a shutdown.
func fillDatabase(a *Application) {
	fillZero(&a.StartTimeout, Duration(5*time.Minute))
	fillZero(&a.StopTimeout, Duration(time.Minute))
}

// expandDatabase runs the server as the user of Debian's package, which has the driver's name, if the member is root.
func (a *Application) expandDatabase(name, passwordFile string) {
	a.Command = driver.Command(name, "run")
	a.Promote, a.Demote, a.Follow = driver.Command(name, "promote"), driver.Command(name, "demote"), driver.Command(name, "follow")
	a.Probe = &Probe{Command: driver.Command(name, "probe")}
	a.Probe.fill()
	if a.Check == nil {
		a.Check = &Check{Command: driver.Command(name, "check"), Timeout: defaultCheckInterval}
		a.Check.fill()
	}
	files := map[string]string{driver.Password: passwordFile}
	maps.Copy(files, a.EnvFiles)
	a.EnvFiles = files
	if a.User == "" && os.Geteuid() == 0 {
		a.User = name
	}
}

// The settings that the drivers make, or that would break them.
var (
	ownedByPostgres = regexp.MustCompile(`^(port|data_directory|(config|hba|ident)_file|hot_standby|wal_log_hints|primary_(conninfo|slot_name)|` +
		`synchronous_standby_names|recovery_target.*|promote_trigger_file|include.*)$`)
	ownedByRedis = regexp.MustCompile(`^(port|dir|unixsocket|requirepass|masterauth|append(only|dirname)|dbfilename|repl-backlog-ttl|replicaof|slaveof|` +
		`(replica|slave)-read-only|daemonize|cluster-enabled)$`)
	settingName = regexp.MustCompile(`^[a-z][a-z0-9_.-]*$`)
)

func (p *Postgres) check(field string) error {
	if err := checkDatabase(field, p.Directory, p.PasswordFile, p.Bin, p.Port, p.Settings, ownedByPostgres); err != nil {
		return err
	}
	if p.IsSynchronous() && p.lowersCommit() {
		v := p.Settings["synchronous_commit"]
		return &Error{Field: field + ".settings.synchronous_commit", Value: v, Problem: "does not go with synchronous: write on or remote_apply"}
	}
	for i, line := range p.HBA {
		if !oneLine(line) || len(strings.Fields(line)) < 4 {
			return &Error{Field: fmt.Sprintf("%s.hba[%d]", field, i), Value: line, Problem: "not a line of pg_hba.conf, such as: host all all 10.0.0.0/8 scram-sha-256"}
		}
	}
	for i, arg := range p.Initdb {
		owned := slices.ContainsFunc([]string{"--pgdata", "--username", "--waldir"}, func(o string) bool { return strings.HasPrefix(arg, o) })
		if owned || !oneLine(arg) || !strings.HasPrefix(arg, "--") {
			return &Error{Field: fmt.Sprintf("%s.initdb[%d]", field, i), Value: arg, Problem: "want a long option such as --locale=C, but not --pgdata, --username or --waldir"}
		}
	}
	return nil
}

func checkDatabase(field, directory, passwordFile, bin string, port int, settings map[string]string, owned *regexp.Regexp) error {
	for _, path := range [][2]string{{"directory", directory}, {"password_file", passwordFile}, {"bin", bin}} {
		if name, value := path[0], path[1]; (value != "" || name != "bin") && (!strings.HasPrefix(value, "/") || !oneLine(value)) {
			return &Error{Field: field + "." + name, Value: value, Problem: "want an absolute path"}
		}
	}
	if err := checkPlaceholders(field+".directory", directory); err != nil {
		return err
	}
	if port < 0 || port > 65535 {
		return &Error{Field: field + ".port", Value: strconv.Itoa(port), Problem: "want 1 to 65535"}
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		at := join(field+".settings", name)
		switch {
		case !settingName.MatchString(name):
			return &Error{Field: at, Problem: "not the name of a setting, in lower case"}
		case owned.MatchString(name):
			return &Error{Field: at, Problem: "is not for you to set: the roles depend on it"}
		case !oneLine(settings[name]):
			return &Error{Field: at, Value: settings[name], Problem: "must be one line"}
		}
		if err := checkPlaceholders(at, settings[name]); err != nil {
			return err
		}
	}
	return nil
}

func oneLine(text string) bool { return !strings.ContainsAny(text, "\x00\r\n") }

func checkPlaceholders(field, text string) error {
	if strings.Contains(strings.NewReplacer("${member}", "", "${host}", "", "${unit}", "").Replace(text), "${") {
		return &Error{Field: field, Value: text, Problem: "only ${member}, ${host} and ${unit} are replaced"}
	}
	return nil
}

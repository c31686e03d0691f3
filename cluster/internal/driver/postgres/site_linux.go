package postgres

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/spec"
)

// peerRole is the database user with which members replicate and rewind. It is no superuser.
const peerRole = "gendac"

// A site is the database's directory on this member.
type site struct {
	spec.Postgres

	user string // of this process, and so the superuser
}

func newSite(p spec.Postgres) (site, error) {
	p.Directory, p.Port = recipe.Expand(p.Directory), cmp.Or(p.Port, 5432)
	who, err := user.Current()
	if err != nil {
		return site{}, err
	}
	return site{p, who.Username}, nil
}

func (s site) path(names ...string) string {
	return filepath.Join(append([]string{s.Directory}, names...)...)
}

func (s site) socket() string { return s.path(".s.PGSQL." + strconv.Itoa(s.Port)) }

func (s site) ask(ctx context.Context, statements ...string) ([][]string, error) {
	return ask(ctx, s.socket(), s.user, statements...)
}

func (s site) hasData() bool { return recipe.Exists(s.path("data", "PG_VERSION")) }

// program finds one of PostgreSQL's programs: under bin, else in Debian's directory of the data's version or of the newest, else in PATH.
func (s site) program(name string) string {
	if s.Bin != "" {
		return filepath.Join(s.Bin, name)
	}
	version := "*"
	if text, err := os.ReadFile(s.path("data", "PG_VERSION")); err == nil {
		version = strings.TrimSpace(string(text))
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/" + version + "/bin/postgres") // a bad pattern finds nothing
	if len(found) == 0 {
		return name
	}
	newest := slices.MaxFunc(found, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	return filepath.Join(filepath.Dir(newest), name)
}

// tool runs a program to its end, and returns what it has printed, in English. An error has the end of that.
func (s site) tool(ctx context.Context, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, s.program(name), args...)
	cmd.Dir, cmd.Env = "/", append(os.Environ(), "LANGUAGE=C", "PGPASSFILE="+s.path("run", "pgpass"))
	killGroup(cmd)
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", name, err, strings.Join(strings.Fields(string(out[max(0, len(out)-300):])), " "))
	}
	return string(out), err
}

// conninfo is how to reach the server on another member. A silent peer ends the connection within seconds.
func (s site) conninfo(host string) string {
	escape := strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace
	return fmt.Sprintf("host='%s' port=%d user=%s dbname=postgres passfile='%s' connect_timeout=3 keepalives_idle=3 keepalives_interval=1 tcp_user_timeout=10000",
		escape(host), s.Port, peerRole, escape(s.path("run", "pgpass")))
}

// configure writes the server's configuration: the data directory's own, the driver's defaults, the user's settings, and what the roles need.
func (s site) configure(upstream, awaited string) error {
	settings := map[string]string{
		"listen_addresses": "*", "wal_keep_size": "1GB",
		"wal_sender_timeout": "5s", "wal_receiver_timeout": "5s", "wal_retrieve_retry_interval": "500ms",
	}
	for name, value := range s.Settings {
		settings[name] = recipe.Expand(value)
	}
	maps.Copy(settings, map[string]string{
		"port": strconv.Itoa(s.Port), "data_directory": s.path("data"), "hba_file": s.path("run", "pg_hba.conf"), "ident_file": s.path("data", "pg_ident.conf"),
		"unix_socket_directories": strings.TrimSuffix(`"`+s.Directory+`",`+settings["unix_socket_directories"], ","),
		"hot_standby":             "on", "wal_log_hints": "on", "recovery_target_timeline": "latest",
		"primary_conninfo": "", "primary_slot_name": "", "synchronous_standby_names": "",
	})
	if upstream != "" {
		settings["primary_conninfo"] = s.conninfo(upstream) + " application_name=" + recipe.Own().Member
	}
	if awaited != nobody {
		settings["synchronous_standby_names"] = `"` + awaited + `"`
	}
	if s.Synchronous {
		settings["synchronous_commit"] = cmp.Or(settings["synchronous_commit"], "on")
	}
	escape := strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace
	text := fmt.Sprintf("# Written by gendac. Change the specification instead.\ninclude_if_exists '%s'\n", escape(s.path("data", "postgresql.conf")))
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		text += fmt.Sprintf("%s = '%s'\n", name, escape(settings[name]))
	}
	return recipe.Write(s.path("run", "postgresql.conf"), []byte(text))
}

// admit writes who may connect to this server, and how it connects to others.
func (s site) admit(password string) error {
	rules := s.HBA
	if len(rules) == 0 {
		rules = []string{"host all all all scram-sha-256"}
	}
	rules = slices.Concat([]string{
		`local all "` + s.user + `" peer`,
		"host replication,postgres " + peerRole + " all scram-sha-256",
		"host all " + peerRole + " all reject",
	}, rules, []string{"local all all peer\n"})
	return errors.Join(
		recipe.Write(s.path("run", "pg_hba.conf"), []byte(strings.Join(rules, "\n"))),
		recipe.Write(s.path("run", "pgpass"), []byte("*:*:*:"+peerRole+":"+strings.NewReplacer(`\`, `\\`, `:`, `\:`).Replace(password)+"\n")),
	)
}

// A memory is what the keeper must know after a crash.
type memory struct {
	Heard    recipe.Activation // the last active that it knows of, which may be its own
	Joined   recipe.Activation // the last one whose history the data is known to be on
	Upstream string            // the host to stream from
	Copied   bool              // cloned or rewound, and not yet seen consistent
	Strayed  bool              // somebody has run the standby as a primary, perhaps on the active's timeline
	Broken   string            // why the data must be cloned again, and may not be started
	Sync     synchrony         // of its own last epoch, which goes on after a restart in place
}

func (s site) recall() (m memory, err error) {
	text, err := os.ReadFile(s.path("run", "memory.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	return m, err
}

// unfit says why the data may not be promoted, if so.
func (m memory) unfit() string {
	switch {
	case m.Broken != "":
		return m.Broken
	case m.Strayed:
		return "it was run as a primary by hand"
	case m.Heard != m.Joined:
		return "it has not yet replicated from " + m.Heard.Member
	}
	return ""
}

// strayed says whether data that the keeper has left as a standby's is no longer that.
func (s site) strayed(m memory) bool {
	return m.Heard.Elsewhere() && s.hasData() && !recipe.Exists(s.path("data", "standby.signal")) && !recipe.Exists(s.path("data", "backup_label"))
}

// stored returns a position that the stopped data has at least. After a clean shutdown of a primary, a standby has that position only if
// it has every commit.
func (s site) stored(ctx context.Context) (position *uint64, clean bool, err error) {
	out, err := s.tool(ctx, "pg_controldata", s.path("data"))
	if err != nil {
		return nil, false, err
	}
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); name {
		case "Database cluster state":
			clean = value == "shut down"
		case "Latest checkpoint location":
			at, err := parseLSN(value)
			return new(uint64(at) + 1), clean, err
		}
	}
	return nil, false, errors.New("pg_controldata names no checkpoint")
}

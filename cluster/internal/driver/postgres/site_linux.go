package postgres

import (
	"cmp"
	"context"
	"fmt"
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

func (s site) hasData() bool { return recipe.Exists(s.path("data", "PG_VERSION")) }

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
	return fmt.Sprintf("host='%s' port=%d user=%s dbname=postgres passfile='%s' options=--local_preload_libraries= "+
		"connect_timeout=3 keepalives_idle=3 keepalives_interval=1 tcp_user_timeout=10000",
		escape(host), s.Port, peerRole, escape(s.path("run", "pgpass")))
}

// admit writes who may connect to this server.
func (s site) admit(rules []string) error {
	if len(rules) == 0 {
		rules = []string{"host all all all scram-sha-256"}
	}
	rules = slices.Concat([]string{
		`local all,replication "` + s.user + `" peer`,
		"host replication,postgres " + peerRole + " all scram-sha-256",
		"host all " + peerRole + " all reject",
	}, rules, []string{"local all all peer\n"})
	return recipe.Write(s.path("run", "pg_hba.conf"), []byte(strings.Join(rules, "\n")))
}

// storePassword writes the password with which this server connects to others.
func (s site) storePassword(password string) error {
	escaped := strings.NewReplacer(`\`, `\\`, `:`, `\:`).Replace(password)
	return recipe.Write(s.path("run", "pgpass"), []byte("*:*:*:"+peerRole+":"+escaped+"\n"))
}

// lastLine returns a program's result. Its warnings come first.
func lastLine(out string) string {
	out = strings.TrimSpace(out)
	return out[strings.LastIndexByte(out, '\n')+1:]
}

// logf writes a line to the member's log.
func logf(format string, args ...any) { fmt.Fprintf(os.Stderr, "postgres: "+format+"\n", args...) }

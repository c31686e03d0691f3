package postgres

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A release is a major version of PostgreSQL, such as 15. Data, server and primary must have the same one.

// dataRelease is empty if there is no data.
func (s site) dataRelease() string {
	text, _ := os.ReadFile(s.path("data", "PG_VERSION")) // no file, no data
	return strings.TrimSpace(string(text))
}

// program finds one of PostgreSQL's programs: under bin, else in Debian's directory of the data's release or of the newest, else in PATH.
func (s site) program(name string) string {
	return filepath.Join(s.programsOf(s.dataRelease()), name)
}

// programsOf returns the directory with the programs of a release, or of any if that is empty. An empty result means PATH.
func (s site) programsOf(release string) string {
	if s.Bin != "" {
		return s.Bin
	}
	if dir := newestOfDebian(cmp.Or(release, "*")); dir != "" {
		return dir
	}
	if _, err := exec.LookPath("pg_controldata"); err == nil {
		return ""
	}
	return newestOfDebian("*") // they can clone anew in place of data whose release has been removed
}

func newestOfDebian(pattern string) string {
	found, _ := filepath.Glob("/usr/lib/postgresql/" + pattern + "/bin/postgres") // a bad pattern finds nothing
	if len(found) == 0 {
		return ""
	}
	return filepath.Dir(slices.MaxFunc(found, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }))
}

var versionLine = regexp.MustCompile(`\(PostgreSQL\) (\d+)`)

// programRelease is empty if the programs do not tell. Their next use then says what is wrong.
func (s site) programRelease(ctx context.Context) string {
	out, _ := s.tool(ctx, "pg_controldata", "--version")
	if match := versionLine.FindStringSubmatch(out); match != nil {
		return match[1]
	}
	return ""
}

// checkRelease refuses data of another release than the programs. Some releases can read each other's control files.
func (s site) checkRelease(ctx context.Context) error {
	data, programs := s.dataRelease(), s.programRelease(ctx)
	if data == "" || programs == "" || data == programs {
		return nil
	}
	return fmt.Errorf("%w (the data is of PostgreSQL %s, and the programs are of %s)", errDamaged, data, programs)
}

// matching returns the site with the programs of a primary's release, which the data here may not have.
func (s site) matching(ctx context.Context, host string) (site, error) {
	theirs, err := s.askPeer(ctx, host, "select current_setting('server_version_num')::int / 10000")
	if err != nil {
		return s, err
	}
	server, err := exec.LookPath(filepath.Join(s.programsOf(theirs), "postgres"))
	if err != nil {
		return s, fmt.Errorf("the primary runs PostgreSQL %s: install that, or set bin: %w", theirs, err)
	}
	s.Bin = filepath.Dir(server)
	if mine := s.programRelease(ctx); mine != "" && mine != theirs {
		return s, fmt.Errorf("the primary runs PostgreSQL %s, and %s is of %s: install %[1]s, or set bin", theirs, server, mine)
	}
	return s, nil
}

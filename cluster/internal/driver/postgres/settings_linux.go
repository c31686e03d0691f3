package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// The server reads, each overruling the former: the data directory's postgresql.conf, the driver's defaults, the user's settings, what the
// roles need, postgresql.auto.conf, and its command line. So what the roles need is taken out of postgresql.auto.conf before each start,
// and reset when a running server is found to have it from there.

const standbyNames = "synchronous_standby_names"

// roleSettings returns what the roles need.
func (s site) roleSettings(upstream, awaited string) map[string]string {
	settings := map[string]string{
		"port": strconv.Itoa(s.Port), "data_directory": s.path("data"), "hba_file": s.path("run", "pg_hba.conf"), "ident_file": s.path("data", "pg_ident.conf"),
		"hot_standby": "on", "wal_log_hints": "on", "recovery_target_timeline": "latest",
		"recovery_target": "", "recovery_target_lsn": "", "recovery_target_name": "", "recovery_target_time": "", "recovery_target_xid": "",
		"primary_conninfo": "", "primary_slot_name": "", standbyNames: quoteStandby(awaited),
	}
	if upstream != "" {
		settings["primary_conninfo"] = s.conninfo(upstream) + " application_name=" + recipe.Own().Member
	}
	if s.IsSynchronous() {
		settings["synchronous_commit"] = cmp.Or(s.Settings["synchronous_commit"], "on")
	}
	return settings
}

// owns says whether ALTER SYSTEM may not change a setting.
func (s site) owns(name string) bool {
	_, needed := s.roleSettings("", nobody)[name]
	return needed || name == "unix_socket_directories" || name == "promote_trigger_file"
}

// quoteStandby returns the value of synchronous_standby_names.
func quoteStandby(member string) string {
	if member == nobody || member == "" {
		return ""
	}
	return `"` + member + `"`
}

// configuration returns the text of the server's configuration file.
func (s site) configuration(users map[string]string, upstream, awaited string) []byte {
	settings := map[string]string{
		"listen_addresses": "*", "wal_keep_size": "1GB",
		"wal_sender_timeout": "5s", "wal_receiver_timeout": "5s", "wal_retrieve_retry_interval": "500ms",
	}
	for name, value := range users {
		settings[name] = recipe.Expand(value)
	}
	settings["unix_socket_directories"] = strings.TrimSuffix(`"`+s.Directory+`",`+settings["unix_socket_directories"], ",")
	maps.Copy(settings, s.roleSettings(upstream, awaited))
	escape := strings.NewReplacer(`\`, `\\`, `'`, `''`).Replace
	text := []byte("# Written by gendac. Change the specification instead.\n")
	if s.has("postgresql.conf") { // Debian keeps it elsewhere
		text = fmt.Appendf(text, "include_if_exists '%s'\n", escape(s.path("data", "postgresql.conf")))
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		text = fmt.Appendf(text, "%s = '%s'\n", name, escape(settings[name]))
	}
	return text
}

func (k *keeper) configure(upstream, awaited string) error {
	return recipe.Write(k.path("run", "postgresql.conf"), k.configuration(k.userSettings(k.accepted.Settings), upstream, awaited))
}

// setting returns the value that a server would start with. It fails if the file has a setting that the server refuses.
func (s site) setting(ctx context.Context, name string) (string, error) {
	out, err := s.tool(ctx, "postgres", "-C", name, "-D", s.path("data"), "-c", "config_file="+s.path("run", "postgresql.conf"))
	return lastLine(out), err
}

// raisedLimits returns the limits that are configured too low for a standby on this log, with the values that it needs.
func (s site) raisedLimits(ctx context.Context, c control) (map[string]uint64, error) {
	raised := map[string]uint64{}
	for name, needed := range c.limits {
		if needed == 0 {
			continue
		}
		text, err := s.setting(ctx, name)
		if err != nil {
			return nil, err
		}
		configured, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if configured < needed {
			raised[name] = needed
		}
	}
	return raised, nil
}

var leadingName = regexp.MustCompile(`^\s*([\w.]*)`)

// settingOf returns the name that a line of a configuration file sets; empty if none.
func settingOf(line string) string { return strings.ToLower(leadingName.FindStringSubmatch(line)[1]) }

const autoFile = "postgresql.auto.conf"

// overrides returns the lines that ALTER SYSTEM has written.
func (s site) overrides() ([]string, error) {
	text, err := os.ReadFile(s.path("data", autoFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return slices.Collect(strings.Lines(string(text))), err
}

// dropOverrides takes what the roles need out of the postgresql.auto.conf of a stopped server.
func (s site) dropOverrides() error {
	lines, err := s.overrides()
	if err != nil {
		return err
	}
	var kept []string
	for _, line := range lines {
		if name := settingOf(line); s.owns(name) {
			logf("removing %s from %s: the roles depend on it", name, autoFile)
		} else {
			kept = append(kept, line)
		}
	}
	if len(kept) == len(lines) {
		return nil
	}
	return recipe.Write(s.path("data", autoFile), []byte(strings.Join(kept, "")))
}

// lowersCommit matches a row of pg_db_role_setting with which commits do not wait for the standby's disk.
const lowersCommit = `exists (select from unnest(setconfig) c where c ~* '^synchronous_commit=' and c !~* '=(on|true|yes|1|remote_apply)$')`

// auditQuery returns a kind of finding, a name, and for an override the value in effect. NAMES are those in postgresql.auto.conf.
const auditQuery = `select 'override', name, setting from pg_settings where sourcefile like '%/postgresql.auto.conf'
	or lower(name) in ('NAMES')
union all select 'pending', name, '' from pg_settings where pending_restart
union all select 'lowered', coalesce('role ' || (select rolname from pg_roles where oid = setrole),
		'database ' || (select datname from pg_database where oid = setdatabase), 'all roles'), ''
	from pg_db_role_setting where setrole is distinct from to_regrole('` + peerRole + `')::oid and ` + lowersCommit + `
order by 1, 2 limit 200`

// audit reads back the settings that are in effect. It resets those that override the roles' needs, and notes other differences.
func (k *keeper) audit(ctx context.Context) error {
	lines, err := k.overrides()
	if err != nil {
		return err
	}
	var names []string
	for _, line := range lines {
		names = append(names, settingOf(line))
	}
	rows, err := k.ask(ctx, strings.Replace(auditQuery, "NAMES", strings.Join(names, "', '"), 1))
	if err != nil {
		return err
	}
	f, users := k.view(), k.userSettings(k.accepted.Settings)
	pending := slices.Sorted(maps.Keys(k.server.raised))
	var overridden, lowered, resets []string
	for _, row := range rows {
		if err := shaped([][]string{row}, 3); err != nil {
			return err
		}
		kind, name, value := row[0], row[1], row[2]
		_, given := users[strings.ToLower(name)]
		switch {
		case kind == "pending" && !slices.Contains(pending, name):
			pending = append(pending, name)
		case kind == "lowered" && k.IsSynchronous() && f.primary:
			lowered = append(lowered, name)
		case kind != "override":
		case name == standbyNames && f.primary && f.Sync.Claimed != nobody && value != quoteStandby(f.Sync.Claimed):
			// Commits have not waited for the claimed standby. The reset follows when the claim is withdrawn.
		case k.owns(name):
			logf("resetting %s, which ALTER SYSTEM has set: the roles depend on it", name)
			resets = append(resets, "alter system reset "+name)
		case given:
			overridden = append(overridden, name)
		}
	}
	var notes []string
	note := func(text string, names []string) {
		if len(names) > 0 {
			notes = append(notes, text+strings.Join(names, ", "))
		}
	}
	note("synchronous_commit is lowered for ", lowered)
	note("restart pending for ", pending)
	note("ALTER SYSTEM overrides ", overridden)
	if err := k.change(func(f *facts) { f.notes = notes }); err != nil || len(resets) == 0 {
		return err
	}
	k.remark = true
	_, err = k.ask(ctx, append(resets, "select pg_reload_conf()")...)
	return err
}

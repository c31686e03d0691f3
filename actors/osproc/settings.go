package osproc

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// settings looks the user up now: who that is may have changed since the last start.
func (c Config) settings() (procguard.Settings, error) {
	s := procguard.Settings{Umask: c.Umask, Limits: procguard.Limits(c.Limits)}
	if c.User == "" {
		return s, nil
	}
	found, err := user.Lookup(c.User)
	if err != nil {
		if _, numeric := strconv.Atoi(c.User); numeric == nil {
			found, err = user.LookupId(c.User)
		}
	}
	if err != nil {
		return s, &ConfigError{"User", fmt.Sprintf("%q: %v", c.User, err)}
	}
	groups, err := found.GroupIds()
	if err != nil {
		return s, &ConfigError{"User", fmt.Sprintf("%q: its groups: %v", c.User, err)}
	}
	who := &procguard.Identity{Name: found.Username, Home: found.HomeDir}
	for _, id := range append([]string{found.Uid, found.Gid}, groups...) {
		n, err := strconv.Atoi(id)
		if err != nil {
			return s, &ConfigError{"User", fmt.Sprintf("%q has the id %q, which is no number", c.User, id)}
		}
		who.Groups = append(who.Groups, n)
	}
	who.UID, who.GID, who.Groups = who.Groups[0], who.Groups[1], who.Groups[2:]
	s.User = who
	return s, nil
}

// inherited are the variables that a command has from its member unless told otherwise. A member's environment may hold
// secrets that are not the command's.
var inherited = []string{"PATH", "HOME", "TZ", "LANG"}

// environment is what the command finds: what it inherits, who it is, what was given, why it runs. Later ones win.
func (c Config) environment(e entry, become procguard.Settings) []string {
	env := c.givenEnvironment(become, e.secrets)
	if e.file != nil {
		env = append(env, "GENDAC_CONFIG_FILE="+e.file.path())
	}
	if c.hasRoles() || len(c.Probe) > 0 {
		env = append(env, siteEnvironment(siteOf(e.ctx))...)
	} else {
		env = append(env, instanceEnvironment(siteOf(e.ctx))...)
	}
	return append(env, startEnvironment(e.start)...)
}

func (c Config) givenEnvironment(become procguard.Settings, secrets []string) []string {
	var env []string
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); c.inherits(name) {
			env = append(env, variable)
		}
	}
	if who := become.User; who != nil {
		env = append(env, "HOME="+who.Home, "USER="+who.Name, "LOGNAME="+who.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Env)) {
		env = append(env, name+"="+c.Env[name])
	}
	return append(env, secrets...)
}

func startEnvironment(s app.Start) []string {
	return []string{"GENDAC_START=" + s.Kind.String(), "GENDAC_FROM=" + s.From, "GENDAC_EPOCH=" + strconv.FormatUint(s.Epoch, 10), "GENDAC_ROLE=" + s.Role.String()}
}

func instanceEnvironment(at app.Site) []string {
	return []string{"GENDAC_INSTANCE=" + at.Instance, "GENDAC_MEMBER=" + at.Member, "GENDAC_CONFIG=" + at.Config.String()}
}

// unnamed is the name of a database that has none.
const unnamed = "-"

// siteEnvironment is what a service with roles or a probe is told.
func siteEnvironment(at app.Site) []string {
	sync := ""
	if at.HasSync {
		sync = cmp.Or(strings.Join(at.Sync, ","), procguard.Nobody)
	}
	database, forced := "", ""
	if at.Record.HasData {
		database = cmp.Or(at.Record.Database, unnamed)
	}
	if at.Record.Forced {
		forced = "1"
	}
	return append(instanceEnvironment(at),
		"GENDAC_UNIT="+at.Instance[:max(strings.LastIndexByte(at.Instance, '/'), 0)],
		"GENDAC_ADDR="+at.Host,
		"GENDAC_EPOCH="+strconv.FormatUint(at.Epoch, 10),
		"GENDAC_ACTIVE="+at.Active.Member,
		"GENDAC_ACTIVE_ADDR="+at.Active.Host,
		"GENDAC_SYNC="+sync,
		"GENDAC_DATABASE="+database,
		"GENDAC_FORCED="+forced,
	)
}

func siteOf(ctx *app.Context) app.Site {
	return app.Site{
		Instance: ctx.Instance(), Member: ctx.Member(), Host: ctx.Host(), Epoch: ctx.Epoch(), Active: ctx.Peer(), Record: ctx.Record(), Config: ctx.Config(),
	}
}

func (c Config) inherits(name string) bool {
	if name == "GENDAC_SECRET" { // the cluster's secret would make the command an admin
		return false
	}
	return slices.Contains(inherited, name) || slices.ContainsFunc(c.EnvFrom, func(from string) bool {
		prefix, all := strings.CutSuffix(from, "*")
		return from == name || all && strings.HasPrefix(name, prefix)
	})
}

package spec

import (
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// unitName leaves room within systemd's 255 bytes for a name that is derived from it.
var unitName = lazyPattern(`^\w[\w:.@\\-]{0,199}$`)

func systemdDriver() builtin {
	return builtin{
		name:  "systemd",
		given: func(a Application) bool { return a.Systemd != "" },
		owns:  []string{"user", "umask", "limits", "reload_signal", "stop", "on_start", "on_stop", "on_lost"},
		fill:  fillSystemd, check: checkSystemd, expand: expandSystemd,
	}
}

func fillSystemd(a *Application) {
	fillZero(&a.StartTimeout, defaultServiceTimeout)
	fillZero(&a.StopTimeout, defaultServiceTimeout)
	if p := a.Probe; p != nil && len(p.Command) == 0 {
		fillZero(&p.Interval, defaultCheckInterval)
		fillZero(&p.Timeout, defaultServiceTimeout)
	}
}

func checkSystemd(field string, a Application) error {
	if !unitName().MatchString(a.Systemd) || strings.HasSuffix(strings.TrimSuffix(a.Systemd, ".service"), "@") {
		return &Error{Field: field + ".systemd", Value: a.Systemd, Problem: "not the name of a unit, such as nginx.service or postgresql@15-main"}
	}
	for _, kind := range []string{".target", ".slice", ".scope", ".device"} {
		if strings.HasSuffix(a.Systemd, kind) {
			return &Error{Field: field + ".systemd", Value: a.Systemd, Problem: "is no unit that can be started and killed: name a service"}
		}
	}
	return nil
}

// expandSystemd leaves roles to the user. The unit's state cannot tell a standby from an active, so it is the probe only without them.
func expandSystemd(a *Application) {
	action := func(name string) []string { return driver.Command("systemd", name) }
	a.Command, a.OnStop = action("run"), action("stop")
	fillZero(&a.Ready, &Ready{Command: action("ready")})
	if len(a.Promote) == 0 && (a.Probe == nil || len(a.Probe.Command) == 0) {
		probe := Probe{Interval: defaultCheckInterval, Timeout: defaultServiceTimeout}
		if a.Probe != nil {
			probe = *a.Probe
		}
		probe.Command = action("probe")
		a.Probe = &probe
	}
	a.Systemd = ""
}

package spec

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
)

const (
	defaultServiceTimeout  = Duration(20 * time.Second) // what agents are written for
	defaultMonitorInterval = Duration(10 * time.Second)
)

var (
	agentName     = lazyPattern(`^\w[\w.+-]{0,99}:\w[\w.+-]{0,99}$`)
	parameterName = regexp.MustCompile(`^\w+$`)
)

func ocfDriver() builtin {
	return builtin{
		name:  "ocf",
		given: func(a Application) bool { return a.OCF != "" },
		owns:  []string{"user", "umask", "limits", "reload_signal", "stop", "on_start", "on_stop", "on_lost", "promote", "demote", "follow"},
		fill:  fillOCF, check: checkOCF, expand: expandOCF,
	}
}

func fillOCF(a *Application) {
	fillZero(&a.StartTimeout, defaultServiceTimeout)
	fillZero(&a.StopTimeout, defaultServiceTimeout)
	fillZero(&a.Check, &Check{})
	fillZero(&a.Check.Interval, defaultMonitorInterval)
	fillZero(&a.Check.Timeout, a.Check.Interval)
	fillZero(&a.Check.Failures, 2) // one slow monitor is no reason for an outage
	fillZero(&a.Probe, &Probe{})
	fillZero(&a.Probe.Interval, a.Check.Interval)
	fillZero(&a.Probe.Timeout, defaultServiceTimeout)
}

func checkOCF(field string, a Application) error {
	if !agentName().MatchString(a.OCF) {
		return &Error{Field: field + ".ocf", Value: a.OCF, Problem: "not provider:agent, such as heartbeat:IPaddr2"}
	}
	const instead = "the agent's monitor action takes its place"
	if err := refuse("does not go with ocf",
		clash{"check.command", len(a.Check.Command) > 0, instead},
		clash{"check.connect", a.Check.Connect != "", instead},
		clash{"check.get", a.Check.Get != "", instead},
		clash{"probe.command", len(a.Probe.Command) > 0, instead},
	); err != nil {
		return within(field+".", err)
	}
	return a.checkParameters(field+".config", a.Config)
}

// checkParameters refuses a configuration that the application's agent, if it has one, could not get as variables.
func (a Application) checkParameters(field string, c Config) error {
	if a.OCF == "" {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		if !parameterName.MatchString(name) {
			return &Error{Field: join(field, name), Problem: "not the name of an agent's parameter: use letters, digits and '_'"}
		}
		switch value := c[name].(type) {
		case nil, []any, map[string]any:
			return &Error{Field: join(field, name), Problem: "an agent's parameter is one text, number or boolean"}
		case string:
			if strings.Contains(value, "\x00") {
				return &Error{Field: join(field, name), Value: value, Problem: "holds a zero byte, which no variable can"}
			}
		}
	}
	return nil
}

// expandOCF starts the resource in on_start, so that the guard keeps a daemon of the agent and kills it at the end of the lease.
// The command only stands for the resource.
func expandOCF(a *Application) {
	action := func(name string) []string { return driver.Command("ocf", name) }
	a.Command, a.OnStart, a.OnStop = action("hold"), action("start"), action("stop")
	check, probe := *a.Check, *a.Probe
	check.Command, probe.Command = action("check"), action("probe")
	a.Check, a.Probe = &check, &probe
	if a.Promotable {
		a.Promote, a.Demote = action("promote"), action("demote")
	}
	a.OCF, a.Promotable = "", false
}

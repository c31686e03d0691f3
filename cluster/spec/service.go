package spec

import (
	"cmp"
	"time"
)

// A Probe asks a candidate for the role and position of its service, also while no instance runs there. An OS process is asked by Command, and
// Go code by its method Probe.
type Probe struct {
	Command  []string `yaml:"command,omitempty,flow" json:"command,omitempty"` // prints one line of key=value
	Interval Duration `yaml:"interval,omitempty" json:"interval,omitempty"`    // between two probes; 1s
	Timeout  Duration `yaml:"timeout,omitempty" json:"timeout,omitempty"`      // for an answer; 5s
}

const (
	defaultProbeInterval = Duration(time.Second)
	defaultProbeTimeout  = Duration(5 * time.Second)
)

func (p *Probe) fill() {
	if p != nil {
		fillZero(&p.Interval, defaultProbeInterval)
		fillZero(&p.Timeout, defaultProbeTimeout)
	}
}

// HasRoles says whether the application is a process that runs on standbys too, and is promoted and demoted.
func (a Application) HasRoles() bool { return len(a.Expanded().Promote) > 0 }

// checkService checks the roles and the probe.
func (a Application) checkService(field string) error {
	switch {
	case len(a.Promote) > 0 && len(a.Demote) == 0:
		return &Error{Field: field + ".demote", Problem: "is missing: promote needs it"}
	case len(a.Demote) > 0 && len(a.Promote) == 0:
		return &Error{Field: field + ".promote", Problem: "is missing: demote needs it"}
	case len(a.Follow) > 0 && len(a.Promote) == 0:
		return &Error{Field: field + ".follow", Problem: "needs promote and demote"}
	case len(a.Promote) > 0 && a.Failover == Fast:
		return &Error{Field: field + ".failover", Value: string(Fast), Problem: "does not go with promote and demote: the successor would be promoted before demote has run"}
	}
	err := cmp.Or(checkCommand(field+".promote", a.Promote), checkCommand(field+".demote", a.Demote), checkCommand(field+".follow", a.Follow))
	p := a.Probe
	switch {
	case err != nil || p == nil:
		return err
	case len(a.Command) > 0 && len(p.Command) == 0:
		return &Error{Field: field + ".probe.command", Problem: "is missing"}
	case len(a.Command) == 0 && a.VIP != nil && len(p.Command) == 0:
		return &Error{Field: field + ".probe", Problem: "a vip alone cannot be probed: give a command too"}
	}
	return cmp.Or(checkCommand(field+".probe.command", p.Command), checkDuration(field+".probe.interval", p.Interval), checkDuration(field+".probe.timeout", p.Timeout))
}

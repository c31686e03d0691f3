package spec

import (
	"slices"
	"strings"
)

// Ready is the readiness check of an OS process. Set one field; they mean the same as in a Check.
type Ready struct {
	Command []string `yaml:"command,omitempty,flow" json:"command,omitempty"`
	Connect string   `yaml:"connect,omitempty" json:"connect,omitempty"`
	Get     string   `yaml:"get,omitempty" json:"get,omitempty"`
}

// A Stop says how an OS process is asked to end.
type Stop struct {
	Signal  string   `yaml:"signal,omitempty" json:"signal,omitempty"`        // TERM by default
	Command []string `yaml:"command,omitempty,flow" json:"command,omitempty"` // runs instead of the signal, which is the fallback
}

var stopSignals = []string{"TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH"}

// checkAround checks what happens around the life of a process.
func (a Application) checkAround(field string) error {
	if r := a.Ready; r != nil {
		if err := (&Check{Command: r.Command, Connect: r.Connect, Get: r.Get}).checkMeans(field+".ready", true); err != nil {
			return err
		}
	}
	if s := a.Stop; s != nil {
		if s.Signal != "" && !slices.Contains(stopSignals, s.Signal) {
			return &Error{Field: field + ".stop.signal", Value: s.Signal, Problem: "none of " + strings.Join(stopSignals, ", ")}
		}
		if s.Signal == "" && len(s.Command) == 0 {
			return &Error{Field: field + ".stop", Problem: "does not say how: give signal or command"}
		}
		if err := checkCommand(field+".stop.command", s.Command); err != nil {
			return err
		}
	}
	if a.Failover == Fast && len(a.OnStop)+len(a.OnLost) > 0 {
		return &Error{Field: field + ".failover", Value: string(Fast), Problem: "does not go with on_stop and on_lost: the successor would start before they have run"}
	}
	for _, f := range []struct {
		name    string
		command []string
	}{{"on_start", a.OnStart}, {"on_stop", a.OnStop}, {"on_lost", a.OnLost}} {
		if err := checkCommand(field+"."+f.name, f.command); err != nil {
			return err
		}
	}
	return nil
}

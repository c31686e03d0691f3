package unit

import (
	"cmp"
	"fmt"
	"os/exec"
	"strings"
)

// A unit is the name of one, as systemctl takes it.
type unit string

func systemctl(args ...string) (string, error) { return command("systemctl", args...) }

func command(name string, args ...string) (string, error) {
	var complaint strings.Builder
	cmd := exec.Command(name, append([]string{"--no-ask-password"}, args...)...)
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		first, _, _ := strings.Cut(complaint.String(), "\n")
		return "", fmt.Errorf("%s: %s", name, cmp.Or(first, err.Error()))
	}
	return string(out), nil
}

// A status has the properties of a unit.
type status map[string]string

const properties = "Id,LoadState,ActiveState,SubState,Result,NRestarts,Job,UnitFileState,ControlGroup,Type,ConsistsOf,TriggeredBy,ExecStop,ExecStopPost," +
	"InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic,ExecMainExitTimestampMonotonic"

func (u unit) show() (status, error) {
	out, err := systemctl("show", "--property="+properties, "--", string(u))
	s := status{}
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		s[name] += value // each command has a line
	}
	if err == nil && s["ActiveState"] == "" { // as in a chroot, where systemctl ignores commands
		err = fmt.Errorf("systemctl does not tell the state of %s", u)
	}
	return s, err
}

func (s status) stopped() bool { return s["ActiveState"] == "inactive" || s["ActiveState"] == "failed" }

func (s status) running() bool {
	return s["ActiveState"] == "active" || s["ActiveState"] == "reloading"
}

// hasProcesses relies on systemd removing a control group once it is empty.
func (s status) hasProcesses() bool { return s["ControlGroup"] != "" }

// unusable says why the unit cannot be started; empty if it can.
func (s status) unusable() string {
	if s["LoadState"] == "loaded" {
		return ""
	}
	return fmt.Sprintf("%s cannot be started: its load state is %s", s["Id"], s["LoadState"])
}

func (s status) String() string {
	text := s["Id"] + " is " + s["ActiveState"]
	if result := s["Result"]; result != "" && result != "success" {
		text += " (" + result + ")"
	}
	return text
}

// isDaemon says whether systemd may restart the unit's process. A mount has none, and a oneshot service is not restarted.
func (s status) isDaemon() bool {
	return !strings.HasSuffix(s["Id"], ".mount") && !strings.HasSuffix(s["Id"], ".swap") && s["Type"] != "oneshot"
}

// escape is for a name within a property of systemd-run.
func escape(name string) string { return strings.ReplaceAll(name, `\`, `\\`) }

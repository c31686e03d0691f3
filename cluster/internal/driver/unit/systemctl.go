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

const properties = "Id,LoadState,ActiveState,SubState,Result,NRestarts,Job,UnitFileState,ControlGroup,Type,TriggeredBy,ExecStop,ExecStopPost," +
	"ConsistsOf,BoundBy,RequiredBy,RequisiteOf,PropagatesStopTo,Requires,Wants,BindsTo,Upholds,StopWhenUnneeded,TimeoutStopUSec," +
	"RefuseManualStop,Restart," +
	"InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic,ActiveExitTimestampMonotonic,ExecMainExitTimestampMonotonic,ExecMainCode,ExecMainStatus"

func (u unit) show() (status, error) {
	all, err := show(u)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// show returns the status of each unit.
func show(units ...unit) (all []status, err error) {
	if len(units) == 0 {
		return nil, nil
	}
	args := []string{"show", "--property=" + properties, "--"}
	for _, u := range units {
		args = append(args, string(u))
	}
	out, err := systemctl(args...)
	if err != nil {
		return nil, err
	}
	for block := range strings.SplitSeq(out, "\n\n") {
		s := status{}
		for line := range strings.Lines(block) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
			s[name] += value // each command has a line
		}
		if s["ActiveState"] != "" {
			all = append(all, s)
		}
	}
	if len(all) != len(units) { // as in a chroot, where systemctl ignores commands
		return nil, fmt.Errorf("systemctl does not tell the state of %s", strings.Join(args[3:], ", "))
	}
	return all, nil
}

// stopping says whether a unit that runs is being stopped, or has a job that waits for its turn.
func (s status) stopping() bool {
	return s["ActiveState"] == "deactivating" || (s["ActiveState"] == "active" && s["Job"] != "")
}

func (s status) stopped() bool { return s["ActiveState"] == "inactive" || s["ActiveState"] == "failed" }

func (s status) running() bool {
	return s["ActiveState"] == "active" || s["ActiveState"] == "reloading"
}

// hasProcesses relies on systemd removing a control group once it is empty.
func (s status) hasProcesses() bool { return s["ControlGroup"] != "" }

// unusable says why the unit cannot be started; empty if it can.
func (s status) unusable() string {
	switch restart := s["Restart"]; {
	case s["LoadState"] != "loaded":
		return fmt.Sprintf("%s cannot be started: its load state is %s", s["Id"], s["LoadState"])
	case s["RefuseManualStop"] == "yes" && restart != "" && restart != "no":
		return fmt.Sprintf("%s is not started: with RefuseManualStop=yes and Restart=%s, it would run on without a lease", s["Id"], restart)
	}
	return ""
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

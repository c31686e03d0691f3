package unit

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// maxFamily bounds the units that one unit stands for.
const maxFamily = 64

// A family is the status of a unit, and then those of the units that are PartOf= it. Debian's postgresql.service, for one, runs nothing itself.
type family []status

func (u unit) family() (family, error) {
	var all family
	for next := []unit{u}; len(next) > 0; next = next[1:] {
		if slices.Contains(all.names(), string(next[0])) {
			continue
		}
		if len(all) == maxFamily {
			return nil, fmt.Errorf("more than %d units are part of %s", maxFamily, u)
		}
		s, err := next[0].show()
		if err != nil {
			return nil, err
		}
		all = append(all, s)
		for name := range strings.FieldsSeq(s["ConsistsOf"]) {
			next = append(next, unit(unquote(name)))
		}
	}
	return all, nil
}

// unquote undoes what systemctl does to a name with a backslash in a list.
func unquote(name string) string {
	if plain, err := strconv.Unquote(name); err == nil {
		return plain
	}
	return name
}

func (f family) names() (names []string) {
	for _, s := range f {
		names = append(names, s["Id"])
	}
	return names
}

// find returns the first status that has a property; nil if there is none.
func (f family) find(has func(status) bool) status {
	if at := slices.IndexFunc(f, has); at >= 0 {
		return f[at]
	}
	return nil
}

// unstopped returns a unit that runs, or is on its way.
func (f family) unstopped() status { return f.find(func(s status) bool { return !s.stopped() }) }

// brokenPart returns the error of a part that has failed.
func (f family) brokenPart() error {
	if s := f[1:].find(func(s status) bool { return s["ActiveState"] == "failed" }); s != nil {
		return errors.New(s.String())
	}
	return nil
}

// systemctl runs a verb on all units. A shutdown has queued their stops behind that of the member, which would wait for them in turn.
func (f family) systemctl(args ...string) error {
	if args[0] == "stop" && shuttingDown() {
		args = append(args, "--job-mode=ignore-dependencies")
	}
	_, err := systemctl(slices.Concat(args, []string{"--"}, f.names())...)
	return err
}

func shuttingDown() bool {
	out, _ := systemctl("show", "--property=SystemState", "--value")
	return strings.TrimSpace(out) == "stopping"
}

// report is the line of a probe.
func (f family) report() string {
	switch {
	case f.unstopped() != nil:
		return "role=active"
	case f[0].unusable() != "":
		return "role=stopped promotable=false reason=" + f[0].unusable()
	}
	return "role=stopped promotable=true"
}

// commandEnd finds how the commands of a property have ended whose failure systemd does not ignore.
var commandEnd = regexp.MustCompile(`; ignore_errors=no ; start_time=[^;]*; stop_time=[^;]*; pid=\d+ ; code=(\S+) ; status=(\S+) }`)

// failedStop says which stop command of a stopped unit has failed, so that the unit may still hold a mount or the like; empty if none has.
// ExecStop= does not count after the main process has ended by itself or by the kill: it usually asks that process to end.
func (s status) failedStop() string {
	if s["ActiveState"] != "failed" {
		return ""
	}
	began, entered, left := s.moment("InactiveExit"), s.moment("ActiveEnter"), s.moment("ActiveExit")
	mainEnded := s.moment("ExecMainExit")
	wasAsked := entered >= began && entered > 0 && (mainEnded <= entered || mainEnded > left)
	for _, property := range []string{"ExecStop", "ExecStopPost"} {
		if property == "ExecStop" && !wasAsked {
			continue
		}
		for _, end := range commandEnd.FindAllStringSubmatch(s[property], -1) {
			switch code, status := end[1], end[2]; {
			case code == "(null)" && wasAsked: // a daemon-reload forgets how commands have ended
				return property + "= has not succeeded"
			case code != "(null)" && (code != "exited" || status != "0"):
				return fmt.Sprintf("%s= has %s with status %s", property, code, status)
			}
		}
	}
	return ""
}

func (s status) moment(name string) uint64 {
	at, _ := strconv.ParseUint(s[name+"TimestampMonotonic"], 10, 64) // zero is never
	return at
}

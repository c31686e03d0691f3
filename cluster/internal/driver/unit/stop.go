package unit

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// stop stops the unit in order, and returns when the stops that this has caused are over too. The family then shows what has come of them.
func (u unit) stop() (family, error) {
	f, err := u.family()
	if err != nil {
		return nil, err
	}
	if f.unstopped() == nil && f[0]["Job"] == "" {
		return f, nil
	}
	if shuttingDown() { // the stops are queued behind that of the member, which would wait for them in turn
		for _, s := range slices.Backward(f) {
			_ = family{s}.systemctl("stop", "--job-mode=ignore-dependencies") // the state tells whether it has worked
		}
	} else {
		parts, _ := f.split()
		_ = parts.systemctl("stop") // likewise; it waits only for the units that it names
	}
	return u.awaitNone(status.stopping)
}

// awaitNone returns the family once no unit of it meets the condition.
func (u unit) awaitNone(condition func(status) bool) (f family, err error) {
	poll(func() bool {
		f, err = u.family()
		return err != nil || f.find(condition) == nil
	})
	return f, err
}

// finish succeeds when nothing is left of a family, or of the units that stop once it no longer needs them. Seen are those already finished.
func (u unit) finish(seen map[string]bool) error {
	f, err := u.stop()
	if err != nil {
		return err
	}
	if s := f.unstopped(); s != nil {
		return errors.New(s.String())
	}
	if f.find(status.hasProcesses) != nil { // as with KillMode=process
		_ = f.systemctl("kill", "--signal=KILL")
		if f, err = u.awaitNone(status.hasProcesses); err != nil {
			return err
		}
	}
	for _, s := range f {
		seen[s["Id"]] = true
		if why := s.failedStop(); why != "" {
			return fmt.Errorf("%s: %s: clean up, then run systemctl reset-failed", s["Id"], why)
		}
		if why := s.excusedStop(); why != "" {
			fmt.Fprintf(os.Stderr, "%s may have left something behind: %s\n", s["Id"], why)
		}
	}
	return f.finishUnneeded(seen)
}

// finishUnneeded waits for the units with StopWhenUnneeded= that a stopped family has needed. One that another unit needs keeps running.
func (f family) finishUnneeded(seen map[string]bool) error {
	needed, err := show(f.related("Requires", "Wants", "BindsTo", "Upholds")...)
	if err != nil {
		return err
	}
	for _, s := range needed {
		u := unit(s["Id"])
		if s["StopWhenUnneeded"] != "yes" || seen[s["Id"]] {
			continue
		}
		poll(func() bool {
			s, err = u.show()
			return err != nil || !s.stopping() || shuttingDown()
		})
		if err != nil {
			return err
		}
		if s.running() && s["Result"] != "success" { // a mount stays active when its unmount fails
			return errors.New(s.String())
		}
		if !s.stopped() && !s.stopping() {
			continue
		}
		seen[s["Id"]] = true
		if err := u.finish(seen); err != nil {
			return err
		}
	}
	return nil
}

// commandEnd finds how the commands of a property have ended whose failure systemd does not ignore.
var commandEnd = regexp.MustCompile(`; ignore_errors=no ; start_time=[^;]*; stop_time=[^;]*; pid=\d+ ; code=(\S+) ; status=(\S+) }`)

// failedStop says which stop command of a stopped unit has failed, so that the unit may still hold a mount or the like; empty if none has.
func (s status) failedStop() string {
	if s.hasCrashedOrHung() {
		return s.failedCommand("ExecStopPost")
	}
	return cmp.Or(s.failedCommand("ExecStop"), s.failedCommand("ExecStopPost"))
}

// excusedStop describes a failure of ExecStop= after the main process has crashed or hung; empty if there was none. That command usually
// asks the process to end, so its failure holds up no successor. But it may also have had to release something.
func (s status) excusedStop() string {
	if why := s.failedCommand("ExecStop"); why != "" && s.hasCrashedOrHung() {
		return why + " after the main process had crashed or hung"
	}
	return ""
}

func (s status) hasCrashedOrHung() bool { return !s.wasAsked() || s.hasHung() }

// wasAsked says whether the unit was running when its stop began.
func (s status) wasAsked() bool {
	began, entered, left := s.moment("InactiveExit"), s.moment("ActiveEnter"), s.moment("ActiveExit")
	mainEnded := s.moment("ExecMainExit")
	hasStarted := entered > 0 && entered >= began
	hasEndedItself := entered < mainEnded && mainEnded <= left
	return hasStarted && !hasEndedItself
}

// failedCommand says how a command of a property has failed; empty if none has, or the unit is not in the state failed.
func (s status) failedCommand(property string) string {
	if s["ActiveState"] != "failed" {
		return ""
	}
	for _, end := range commandEnd.FindAllStringSubmatch(s[property], -1) {
		switch code, status := end[1], end[2]; {
		case code == "(null)" && s.wasAsked(): // a daemon-reload forgets how commands have ended
			return property + "= has not succeeded"
		case code != "(null)" && (code != "exited" || status != "0"):
			return fmt.Sprintf("%s= has %s with status %s", property, code, status)
		}
	}
	return ""
}

// timerLead is how much earlier than ActiveExit the stop's timeout may have begun: systemd sets the timer, starts ExecStop=, and only then
// notes the time.
const timerLead = time.Second

// hasHung says whether the main process has not ended when it was asked to, so that systemd or the tether had to end it.
func (s status) hasHung() bool {
	left, mainEnded := s.moment("ActiveExit"), s.moment("ExecMainExit")
	if s["Type"] == "oneshot" || mainEnded <= left {
		return false
	}
	timeout, err := time.ParseDuration(strings.NewReplacer("min", "m", " ", "").Replace(s["TimeoutStopUSec"]))
	if s["Result"] == "timeout" {
		timeout -= min(timerLead, timeout/2)
	}
	outlasted := err == nil && mainEnded-left >= uint64(timeout.Microseconds())
	killed := s["ExecMainCode"] == "2" && s["ExecMainStatus"] == "9" // CLD_KILLED, SIGKILL
	// Result names the first failure. If that is the kill, and ExecStop= has survived it, then ExecStop= may have sent it and gone on.
	killedByOthers := killed && (s["Result"] != "signal" || strings.Contains(s["ExecStop"], "status=9/KILL"))
	return s["Result"] == "watchdog" || outlasted || killedByOthers
}

func (s status) moment(name string) uint64 {
	at, _ := strconv.ParseUint(s[name+"TimestampMonotonic"], 10, 64) // zero is never
	return at
}

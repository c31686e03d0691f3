// Package unit is the driver for units of systemd.
//
// A unit is no descendant of the guard, so the guard cannot kill it. The driver's command stands for it instead, and systemd kills the
// unit when that process ends in any way:
//
//	guard --- kills ---> command --- holds a FIFO open ---> tether, a transient unit --- at its end, kills ---> the unit
//
// This works even if member and guard are killed together. Asked to stop, the command stops the unit in order first.
package unit

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/spec"
)

func init() { driver.Serve("systemd", run) }

// watchEvery is how soon the end of a unit is noticed.
const watchEvery = time.Second

// run needs no timeouts: the guard ends every action at its deadline.
func run(action string, a spec.Application) error {
	u := unit(a.Systemd)
	switch action {
	case "run":
		return u.run()
	case "ready":
		return u.ready()
	case "stop":
		return u.end()
	case "probe":
		s, err := u.show()
		if err == nil {
			_, err = fmt.Println(s.report())
		}
		return err
	}
	return fmt.Errorf("unknown action %q", action)
}

// run returns when the unit has ended.
func (u unit) run() error {
	asked, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	s, err := u.show()
	if err != nil {
		return err
	}
	if why := s.unusable(); why != "" {
		return errors.New(why)
	}
	if s["UnitFileState"] == "enabled" {
		fmt.Fprintf(os.Stderr, "%s is enabled, so it starts at boot without a lease: run systemctl disable %[1]s\n", u)
	}
	tether, err := u.tie(asked)
	if err != nil {
		return err
	}
	defer tether.Close()
	_, _ = systemctl("reset-failed", "--", string(u)) // gendac counts the restarts; this fails for a unit that is not loaded
	if _, err = systemctl("start", "--", string(u)); err == nil {
		err = u.watch(asked)
	} else if s, unknown := u.show(); unknown == nil && s.stopped() {
		err = fmt.Errorf("%v: see journalctl -u %s", s, u)
	}
	if asked.Err() != nil {
		_, err = systemctl("stop", "--", string(u))
	}
	return err
}

// watch returns nil if the unit has finished in order. A restart by Restart= counts as a crash, so a crash loop moves the unit. One by
// systemctl restart, as after the upgrade of a package, does not.
func (u unit) watch(asked context.Context) error {
	for {
		if s, err := u.show(); err == nil { // systemd does not answer during daemon-reexec, and that is no failure of the unit
			switch {
			case s["SubState"] == "auto-restart" || s["NRestarts"] != "" && s["NRestarts"] != "0":
				return fmt.Errorf("%s has ended, and systemd has restarted it", u)
			case !s.stopped() || s["Job"] != "":
			case s["Result"] != "success":
				return errors.New(s.String())
			default:
				fmt.Fprintln(os.Stderr, s)
				return nil
			}
		}
		select {
		case <-asked.Done():
			return nil
		case <-time.After(watchEvery):
		}
	}
}

// ready waits a little for the unit to run, which is cheaper than being started again.
func (u unit) ready() error {
	for end := time.Now().Add(time.Second / 2); ; time.Sleep(25 * time.Millisecond) {
		if err := u.runs(); err == nil || time.Now().After(end) {
			return err
		}
	}
}

func (u unit) runs() error {
	s, err := u.show()
	if err == nil && !s.running() {
		err = errors.New(s.String())
	}
	return err
}

// end succeeds when nothing of the unit runs. After a stop in order there is nothing left to do.
func (u unit) end() error {
	if err := u.untie(); err != nil {
		return err
	}
	s, err := u.show()
	if err == nil && !s.stopped() {
		_, _ = systemctl("stop", "--", string(u)) // the state tells whether it has worked
		s, err = u.show()
	}
	switch {
	case err != nil:
		return err
	case !s.stopped():
		return errors.New(s.String())
	case s.hasProcesses(): // as with KillMode=process
		_, _ = systemctl("kill", "--signal=KILL", "--", string(u))
		for s.hasProcesses() && err == nil {
			time.Sleep(25 * time.Millisecond)
			s, err = u.show()
		}
	}
	return err
}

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
		f, err := u.family()
		if err == nil {
			_, err = fmt.Println(f.report())
		}
		return err
	}
	return fmt.Errorf("unknown action %q", action)
}

// run returns when the unit has ended.
func (u unit) run() error {
	asked, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	f, err := u.family()
	if err != nil {
		return err
	}
	_ = f.systemctl("reset-failed") // gendac counts the restarts; this fails for a unit that is not loaded
	s := f[0]
	if why := s.unusable(); why != "" {
		return errors.New(why)
	}
	if s["UnitFileState"] == "enabled" {
		fmt.Fprintf(os.Stderr, "%s is enabled, so it starts at boot without a lease: run systemctl disable %[1]s\n", u)
	}
	if s["TriggeredBy"] != "" {
		fmt.Fprintf(os.Stderr, "%s can start %s without a lease: disable it\n", s["TriggeredBy"], u)
	}
	tether, err := u.tie(asked, f)
	if err != nil {
		return err
	}
	defer tether.Close()
	parts, _ := f.split()
	if err := u.orderShutdown(parts); err != nil {
		fmt.Fprintf(os.Stderr, "a shutdown may stop %s before it is handed over: %v\n", u, err)
	}
	if _, err = systemctl("start", "--", string(u)); err == nil {
		err = u.watch(asked)
	} else if s, unknown := u.show(); unknown == nil && s.stopped() {
		err = fmt.Errorf("%v: see journalctl -u %s", s, u)
	}
	if asked.Err() != nil {
		_, err = u.stop() // end judges what has come of it
	}
	return err
}

// watch returns nil if the unit has finished in order. A restart by Restart= counts as a crash, so a crash loop moves the unit. One by
// systemctl restart, as after the upgrade of a package, does not.
func (u unit) watch(asked context.Context) error {
	for {
		if f, err := u.parts(); err == nil { // systemd does not answer during daemon-reexec, and that is no failure of the unit
			switch s := f[0]; {
			case f.brokenPart() != nil:
				return f.brokenPart()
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
func (u unit) ready() (err error) {
	end := time.Now().Add(time.Second / 2)
	poll(func() bool {
		if err != nil && time.Now().After(end) { // ready gives up only after a pause, because it is soon run again
			return true
		}
		err = u.runs()
		return err == nil
	})
	return err
}

func (u unit) runs() error {
	f, err := u.parts()
	if err != nil {
		return err
	}
	if !f[0].running() {
		return errors.New(f[0].String())
	}
	if s := f.find(func(s status) bool { return s["ActiveState"] == "activating" || (s.stopped() && s["Job"] != "") }); s != nil {
		return errors.New(s.String())
	}
	return f.brokenPart()
}

// end succeeds when nothing runs that stops with the unit, and all their stop commands have succeeded.
func (u unit) end() error {
	if err := u.untie(); err != nil {
		return err
	}
	return u.finish(map[string]bool{})
}

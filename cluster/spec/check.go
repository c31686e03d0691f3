package spec

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
)

// A Check is a health check, which detects an application that runs but does not work. An OS process is checked by one of Command,
// Connect and Get, and Go code by its Health method. A zero duration or number means the default at the end of its comment.
type Check struct {
	Command  []string `yaml:"command,omitempty,flow" json:"command,omitempty"` // succeeds if the process is well
	Connect  string   `yaml:"connect,omitempty" json:"connect,omitempty"`      // host:port takes a connection
	Get      string   `yaml:"get,omitempty" json:"get,omitempty"`              // a URL that must answer with 200 to 399
	Interval Duration `yaml:"interval,omitempty" json:"interval,omitempty"`    // between two checks; 5s
	Timeout  Duration `yaml:"timeout,omitempty" json:"timeout,omitempty"`      // for an answer; 2s, or Interval if that is shorter
	Failures int      `yaml:"failures,omitempty" json:"failures,omitempty"`    // consecutive failures that count as a crash; 3
	Grace    Duration `yaml:"grace,omitempty" json:"grace,omitempty"`          // time after a start in which failures are ignored, until the first success; 10s
}

const (
	defaultCheckInterval = Duration(5 * time.Second)
	defaultCheckTimeout  = Duration(2 * time.Second)
	defaultCheckFailures = 3
	defaultCheckGrace    = Duration(10 * time.Second)

	maxCheckFailures = 1000
)

func (c *Check) fill() {
	if c == nil {
		return
	}
	fillZero(&c.Interval, defaultCheckInterval)
	fillZero(&c.Timeout, min(defaultCheckTimeout, c.Interval))
	fillZero(&c.Failures, defaultCheckFailures)
	fillZero(&c.Grace, defaultCheckGrace)
}

// checkCheck checks how an application is checked.
func (a Application) checkCheck(field string) error {
	c := a.Check
	if c == nil {
		return nil
	}
	for _, f := range []struct {
		name  string
		value Duration
	}{{"interval", c.Interval}, {"timeout", c.Timeout}, {"grace", c.Grace}} {
		if err := checkDuration(field+"."+f.name, f.value); err != nil {
			return err
		}
	}
	if c.Timeout > c.Interval && !slices.Equal(c.Command, driver.Command("ocf", "check")) { // agents advertise such monitors
		return &Error{Field: field + ".timeout", Value: c.Timeout.String(), Problem: fmt.Sprintf("may be at most interval (%s)", c.Interval)}
	}
	if c.Failures < 1 || c.Failures > maxCheckFailures {
		return &Error{Field: field + ".failures", Value: strconv.Itoa(c.Failures), Problem: fmt.Sprintf("want 1 to %d", maxCheckFailures)}
	}
	return c.checkMeans(field, a.Guarded())
}

// checkMeans checks by which means an application is asked.
func (c *Check) checkMeans(field string, process bool) error {
	means := 0
	for _, given := range []bool{len(c.Command) > 0, c.Connect != "", c.Get != ""} {
		if given {
			means++
		}
	}
	switch {
	case !process && means > 0:
		return &Error{Field: field, Problem: "command, connect and get belong to an OS process: give the application a method Health in their place"}
	case process && means == 0:
		return &Error{Field: field, Problem: "does not say how to ask the process: give command, connect or get"}
	case process && means > 1:
		return &Error{Field: field, Problem: "asks the process in more than one way: give one of command, connect and get"}
	}
	if err := checkCommand(field+".command", c.Command); err != nil {
		return err
	}
	if c.Connect != "" {
		if _, port, err := net.SplitHostPort(c.Connect); err != nil || port == "" || port == "0" {
			return &Error{Field: field + ".connect", Value: c.Connect, Problem: "not host:port"}
		}
	}
	if c.Get != "" {
		if u, err := url.Parse(c.Get); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return &Error{Field: field + ".get", Value: c.Get, Problem: "not an address such as http://127.0.0.1:8080/health"}
		}
	}
	return nil
}

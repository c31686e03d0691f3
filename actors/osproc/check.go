package osproc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"

	"github.com/gendac/gendac/actors/app"
)

// A Check is a health check of a running process. Set one of its fields.
type Check struct {
	// Command exits with status 0 if the process is healthy. It runs with the directory, environment, user and limits of the process,
	// under its own guard, which enforces the timeout. So each check costs two processes.
	Command []string
	// Connect is a host:port that must accept a TCP connection. The kernel accepts connections for a hung process until its queue is
	// full, so use Get to detect a hang.
	Connect string
	// Get is the URL of a page that is answered with a status from 200 to 399. Redirects are not followed.
	Get string
}

// checked is an application that may have a Check.
type checked struct {
	application
	entered atomic.Pointer[entry] // with a process; nil: nothing runs
}

type entry struct {
	ctx     *app.Context
	start   app.Start
	file    *configFile
	secrets []string
	sockets *socketWatch
}

var _ app.Checked = (*checked)(nil)

func (c *checked) Start(ctx *app.Context, s app.Start) error {
	c.entered.Store(nil)
	err := c.application.Start(ctx, s)
	if err == nil && c.running != nil {
		c.entered.Store(&entry{ctx, s, c.file, c.secrets, c.sockets})
	}
	return err
}

func (c *checked) Stop(ctx *app.Context) ([]byte, error) {
	c.entered.Store(nil)
	return c.application.Stop(ctx)
}

// Health asks the process, if one runs.
func (c *checked) Health(ctx context.Context) error {
	e := c.entered.Load()
	if e == nil || c.cfg.Check == nil {
		return nil
	}
	err := c.cfg.ask(ctx, *c.cfg.Check, *e)
	if err == nil {
		e.sockets.answered(c.cfg.Check)
	}
	return err
}

// ask puts one question to the process.
func (c Config) ask(ctx context.Context, check Check, e entry) error {
	switch {
	case check.Get != "":
		return get(ctx, check.Get)
	case check.Connect != "":
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", check.Connect)
		if err != nil {
			return err
		}
		return conn.Close()
	default:
		become, err := c.settings()
		if err != nil {
			return err
		}
		return c.run(ctx, check.Command, become, c.environment(e, become))
	}
}

// pages is no client that the process shares with others: what it has set up for its own requests is not for these.
var pages = http.Client{
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// get keeps credentials and the query of the address out of its errors, which viewers can read.
func get(ctx context.Context, address string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return errors.New("osproc: the address of the check is not a URL")
	}
	shown := (&url.URL{Scheme: request.URL.Scheme, Host: request.URL.Host, Path: request.URL.Path}).String()
	answer, err := pages.Do(request)
	if failed, is := errors.AsType[*url.Error](err); is {
		failed.URL = shown
	}
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode < http.StatusOK || answer.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("osproc: %s answers %s", shown, answer.Status)
	}
	return nil
}

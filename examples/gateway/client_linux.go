package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/rig/netnstest"
)

const (
	askEvery    = 5 * time.Millisecond
	giveUpAfter = 200 * time.Millisecond
	steadyAfter = 50 // answers in a row
	patience    = 30 * time.Second
)

// A route names the members whose HAProxy and whose shop have answered a request.
type route struct{ front, shop string }

// A client is a fourth machine at the switch. It opens a connection for each request.
type client struct {
	http  http.Client
	epoch uint64 // the highest so far
}

func newClient(network *netnstest.Network) *client {
	dial := func(_ context.Context, kind, addr string) (conn net.Conn, err error) {
		err = network.AtJudge(func() error {
			conn, err = net.DialTimeout(kind, addr, giveUpAfter)
			return err
		})
		return conn, err
	}
	return &client{http: http.Client{Timeout: giveUpAfter, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}}
}

// An observation is what the client has seen of one scene.
type observation struct {
	outage   time.Duration
	failures map[string]int // by kind
}

// String lists the failures.
func (o observation) String() string {
	if len(o.failures) == 0 {
		return "none"
	}
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(o.failures)) {
		parts = append(parts, fmt.Sprint(o.failures[kind], " ", kind))
	}
	return strings.Join(parts, ", ")
}

// observe sends requests while act runs, and until they steadily take the wanted route.
func (c *client) observe(ctx context.Context, want route, act func() error) (seen observation, err error) {
	acted := make(chan error, 1)
	go func() { acted <- act() }()
	defer func() { err = errors.Join(<-acted, err) }()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	seen.failures = map[string]int{}
	for row, answered := 0, time.Now(); row < steadyAfter; time.Sleep(askEvery) {
		got, epoch, failure := c.ask()
		switch {
		case ctx.Err() != nil:
			return seen, fmt.Errorf("requests take the route %v, not %v (failed: %v): %w", got, want, seen, ctx.Err())
		case failure != "":
			seen.failures[failure]++
		case epoch < c.epoch:
			return seen, fmt.Errorf("the shop on %s answered with epoch %d after one with epoch %d", got.shop, epoch, c.epoch)
		default:
			c.epoch, seen.outage, answered = epoch, max(seen.outage, time.Since(answered)), time.Now()
		}
		if row++; got != want {
			row = 0
		}
	}
	return seen, nil
}

func (c *client) ask() (got route, epoch uint64, failure string) {
	resp, err := c.http.Get("http://10.77.0.7/")
	switch {
	case os.IsTimeout(err):
		return route{}, 0, "timed out"
	case errors.Is(err, syscall.ECONNREFUSED):
		return route{}, 0, "refused"
	case err != nil:
		return route{}, 0, "broken"
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return route{}, 0, fmt.Sprint("with status ", resp.StatusCode)
	}
	if _, err := fmt.Fscan(resp.Body, &got.shop, &epoch); err != nil {
		return route{}, 0, "broken"
	}
	got.front = resp.Header.Get("Via")
	return got, epoch, ""
}

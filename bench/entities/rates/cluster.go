package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/gendac/gendac/bench/internal/piped"
	"github.com/gendac/gendac/bench/rig/porttest"
)

// A cluster is the members of one version.
type cluster struct {
	version
	pg      *postgres
	schema  string
	members []*member
	callers []*member // the thin workers, or else all members
	settled time.Time // when the units had their places
}

type member struct{ *piped.Member }

// launch returns a cluster to stop, also with an error. It has so many named members, and so many thin workers.
func launch(dir string, v version, pg *postgres, named, workers int, groups []string) (*cluster, error) {
	c := &cluster{version: v, pg: pg, schema: fmt.Sprint("s", time.Now().UnixNano())}
	ports, err := porttest.Free(named + workers)
	if err := errors.Join(err, pg.execute("CREATE SCHEMA "+c.schema)); err != nil {
		return c, err
	}
	for i := range ports {
		name := fmt.Sprint("m", i+1)
		s, _ := json.Marshal(settings{ // texts and numbers cannot fail
			Name: name, Dir: filepath.Join(dir, c.schema+name), Source: pg.source + " search_path=" + c.schema, Ports: ports[:named], Groups: groups,
			Port: ports[i], HasWorkers: workers > 0,
		})
		m, err := piped.Start(v.program, "-member", string(s))
		if err != nil {
			return c, err
		}
		c.members = append(c.members, &member{m})
	}
	c.callers = c.members
	_, err = c.all(order{})
	switch {
	case err != nil:
	case workers > 0:
		c.callers = c.members[named:]
		err = c.awaitShares()
	default:
		_, err = c.members[0].ask(order{Spread: true})
	}
	c.settled = time.Now()
	return c, err
}

func (c *cluster) stop() {
	for _, m := range c.members {
		m.Kill()
	}
}

func (m *member) ask(o order) (r report, err error) {
	err = m.Ask(o, &r)
	return r, err
}

// all gives each calling member its share of an order, and returns the sum of their reports.
func (c *cluster) all(o order) (sum report, err error) {
	var (
		asking sync.WaitGroup
		mu     sync.Mutex
	)
	if o.Profile != "" {
		for _, server := range c.members[:len(c.members)-len(c.callers)] {
			asking.Go(func() { _, _ = server.ask(order{Profile: o.Profile, For: o.For}) }) // the callers report a server that is gone
		}
	}
	for i, m := range c.callers {
		o := o
		o.Share, o.Shares = i, len(c.callers)
		asking.Go(func() {
			r, failure := m.ask(o)
			mu.Lock()
			defer mu.Unlock()
			sum = report{Done: sum.Done + r.Done, Failed: sum.Failed + r.Failed, Credits: sum.Credits + r.Credits, Err: cmp.Or(sum.Err, r.Err)}
			err = errors.Join(err, failure)
		})
	}
	asking.Wait()
	return sum, err
}

// run carries out an order, and waits until the credits that it has sent are handled. Its operations are those, or else the calls.
func (c *cluster) run(o order) (sample, error) {
	before, err := c.all(order{})
	if err != nil {
		return sample{}, err
	}
	var pids []int
	for _, m := range c.members {
		pids = append(pids, m.Process.Pid)
	}
	readBefore, endMeter := c.bytesRead(), c.pg.startMeter(pids...)
	end := func(operations int64) sample {
		s := endMeter(operations)
		s.bytes = c.bytesRead() - readBefore
		return s
	}
	r, err := c.all(o)
	if err != nil || r.Failed > 0 {
		return sample{failure: r.Err}, err
	}
	if o.Request.Send == 0 || o.Request.Remind {
		return end(r.Done), nil
	}
	sent := r.Done * int64(o.Request.Send)
	for giveUp := time.Now().Add(2 * time.Minute); err == nil && r.Credits < before.Credits+sent; r, err = c.all(order{}) {
		if time.Now().After(giveUp) {
			return sample{}, fmt.Errorf("%d of %d credits have arrived", r.Credits-before.Credits, sent)
		}
		time.Sleep(time.Duration(len(c.callers)) * 2 * time.Millisecond)
	}
	return end(sent), err
}

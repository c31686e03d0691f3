package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"sync"
	"time"
)

// The systems with thin workers, which have their entities in the dictionary of three servers.
const (
	fewWorkers  = "3 workers"
	manyWorkers = "12 workers"
)

const (
	servers        = 3
	callersEach    = 24   // of a worker
	keysOfWorkers  = 1200 // of all together
	entriesOfOneKB = 50
)

// The measures of workers.
const (
	storedCalls     = "stored calls of 1 kB"
	callsWithID     = "stored calls of 1 kB with ids"
	durableMessages = "durable messages to 1 kB"
)

func workerMeasures(workers int) []measure {
	load := func(r request, hasIDs bool) order {
		return order{Callers: callersEach * workers, For: *lasts, Keys: keysOfWorkers, Request: r, HasIDs: hasIDs}
	}
	return append([]measure{
		{name: storedCalls, order: load(request{Add: 1}, false)},
		{name: durableMessages, order: order{Callers: 24, Calls: 120, Keys: 120, Request: request{Send: 10, Among: keysOfWorkers}}},
		{name: callsWithID, order: load(request{Add: 1}, true), setUp: order{Callers: 64, Calls: keysOfWorkers, Keys: keysOfWorkers, HasIDs: true}},
	}, coldMeasures()...)
}

// measureWorkers runs one cluster at a time, since so many idle processes would slow another one down.
func measureWorkers(dir string, v version, pg *postgres, workers int, wanted *regexp.Regexp) (table, error) {
	system, measures := fmt.Sprint(workers, " workers", v.suffix), workerMeasures(workers)
	measures = slices.DeleteFunc(measures, func(m measure) bool { return !wanted.MatchString(m.name + "/" + system) })
	if len(measures) == 0 {
		return nil, nil
	}
	c, err := launch(dir, v, pg, servers, workers, []string{onDictionary})
	defer c.stop()
	if err != nil {
		return nil, err
	}
	warmUp := sync.OnceValue(func() error {
		return c.prepare(order{Group: onDictionary, Callers: 48, Calls: keysOfWorkers, Keys: keysOfWorkers, Request: request{Grow: entriesOfOneKB}})
	})
	var all table
	for _, m := range measures {
		cell := c.cellOf(m, onDictionary, warmUp)
		cell.system = system
		all = append(all, cell)
		for range *rounds {
			err = errors.Join(err, cell.play())
		}
	}
	return all, err
}

// awaitShares returns when each worker runs its share of the units.
func (c *cluster) awaitShares() error {
	for giveUp := time.Now().Add(2 * time.Minute); time.Now().Before(giveUp); time.Sleep(250 * time.Millisecond) {
		r, err := c.members[0].ask(order{Spread: true})
		if err != nil || r.MostUnits <= copies/len(c.callers) {
			return err
		}
	}
	return errors.New("the units are not spread over the workers after two minutes")
}

// bytesRead returns how much the members have read so far, nearly all of it from sockets.
func (c *cluster) bytesRead() (sum int64) {
	for _, m := range c.members {
		var read int64
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", m.Process.Pid))
		_, _ = fmt.Sscanf(string(text), "rchar: %d", &read) // the column shows zero if the kernel does not count
		sum += read
	}
	return sum
}

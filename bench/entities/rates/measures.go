package main

import (
	"errors"
	"fmt"
	"log"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// The measures.
const (
	lone         = "a lone caller"
	callers64    = "64 callers"
	callers256   = "256 callers"
	hotKey       = "64 callers of one key"
	hotInbox     = "durable messages to one key"
	transfers    = "transfers by 64 callers"
	withoutState = "calls without state"
	largeReads   = "reads of a state of 100 KB"
	typedReads   = "handlers that read 100 KB"
	rejected     = "handlers that reject at 100 KB"
	withIDs      = "64 callers with ids"
	hotKeyIDs    = "64 callers of one key with ids"
	coldIDs      = "64 cold calls with ids"
	warmReads    = "a lone read of 1 kB"
	coldReads    = "a lone cold read of 1 kB"
	manyCold     = "64 cold reads of 1 kB"
	fewNamed     = "a message beside 1,000 named"
	manyNamed    = "a message beside 10,000 named"
	smallBurst   = "bursts of 1,000 to many keys"
	largeBurst   = "a burst of 10,000 to many keys"
	smallPile    = "bursts of 1,000 to one key"
	largePile    = "a burst of 10,000 to one key"
)

// callOrders are the measures that UPDATE statements have too.
func callOrders() []measure {
	add := request{Add: 1}
	return []measure{
		{name: lone, order: order{Callers: 1, For: *lasts, Keys: keys, Request: add}},
		{name: callers64, order: order{Callers: 64, For: *lasts, Keys: keys, Request: add}},
		{name: callers256, order: order{Callers: 256, For: *lasts, Keys: keys, Request: add}},
		{name: hotKey, order: order{Callers: 64, For: *lasts, Keys: 1, Request: add}},
	}
}

// A measure is an order, with one that prepares for it.
type measure struct {
	name         string
	order, setUp order
	bursts       int // it is so many bursts, each after a vacuum
}

// coldMeasures read keys whose actors end after each call, and for comparison keys whose actors stay.
func coldMeasures() []measure {
	const count = 600
	reads := func(name string, callers int, stops bool) measure {
		prefix := fmt.Sprint("stops-", stops)
		return measure{
			name:  name,
			order: order{Callers: callers, For: *lasts / 2, Prefix: prefix, Keys: count, Request: request{Stop: stops}},
			setUp: order{Callers: 32, Calls: count, Prefix: prefix, Keys: count, Request: request{Grow: entriesOfOneKB, Stop: stops}},
		}
	}
	return []measure{reads(warmReads, 1, false), reads(coldReads, 1, true), reads(manyCold, 64, true)}
}

func measures() []measure {
	const atOnce = 25 // named messages that fit into one turn of any version
	named := func(name string, count int) measure {
		to := fmt.Sprint("named", count)
		return measure{
			name:  name,
			order: order{Callers: 1, For: *lasts / 2, Keys: 1, Request: request{Send: 1, To: to}},
			setUp: order{Callers: 8, Calls: count / atOnce, Keys: 8, Request: request{Send: atOnce, To: to, Remind: true}},
		}
	}
	burst := func(name string, size int, to string) measure {
		return measure{name: name, order: order{Callers: 1, Calls: 1, Keys: 1, Request: request{Send: size, To: to}}, bursts: max(1, 3000/size)}
	}
	large := func(name string, r request) measure {
		return measure{
			name:  name,
			order: order{Callers: 8, For: *lasts / 2, Prefix: "large", Keys: 8, Request: r},
			setUp: order{Callers: 8, Calls: 8, Prefix: "large", Keys: 8, Request: request{Grow: 5000}},
		}
	}
	return append(append(callOrders(), coldMeasures()...),
		measure{
			name:  withIDs,
			order: order{Callers: 64, For: *lasts, Keys: keys, Request: request{Add: 1}, HasIDs: true},
			setUp: order{Callers: 64, Calls: keys, Keys: keys, HasIDs: true},
		},
		measure{
			name:  hotKeyIDs,
			order: order{Callers: 64, For: *lasts, Prefix: "ids", Keys: 1, Request: request{Add: 1}, HasIDs: true},
			setUp: order{Callers: 64, Calls: 20_000, Prefix: "ids", Keys: 1, HasIDs: true}, // more ids than a key keeps in memory
		},
		measure{
			name:  coldIDs,
			order: order{Callers: 64, For: *lasts, Keys: keys, Request: request{Add: 1, Stop: true}, HasIDs: true},
			setUp: order{Callers: 64, Calls: keys, Keys: keys, Request: request{Stop: true}, HasIDs: true},
		},
		measure{name: hotInbox, order: order{Callers: 8, Calls: 40, Keys: 40, Request: request{Send: atOnce, To: "inbox"}}},
		measure{name: transfers, order: order{Callers: 64, For: *lasts, Keys: keys, Request: request{Add: -1, Send: 1}}},
		measure{
			name:  withoutState,
			order: order{Callers: 64, For: *lasts, Prefix: stateless, Keys: keys, Request: request{Add: 1}},
			setUp: order{Callers: 64, Calls: keys, Prefix: stateless, Keys: keys},
		},
		large(largeReads, request{}), large(typedReads, request{}), large(rejected, request{Reject: true}),
		named(fewNamed, 1000), named(manyNamed, 10_000),
		burst(smallBurst, 1000, ""), burst(largeBurst, 10_000, ""), burst(smallPile, 1000, "inbox"), burst(largePile, 10_000, "inbox"),
	)
}

func (m measure) appliesTo(group string) bool {
	switch {
	case m.name == typedReads || m.name == rejected:
		return group == withHandlers
	case group == withHandlers:
		return false
	case group == onBarePool:
		return m.name == callers64
	case m.name == withoutState || m.name == largeReads:
		return group == onDictionary
	}
	return true
}

func (c *cluster) cells() (all table) {
	for _, group := range []string{onDictionary, onPostgres, onBarePool, withHandlers} {
		warmUp := sync.OnceValue(func() error {
			_, err := c.all(order{Group: group, Callers: 32, Calls: keys, Keys: keys, Request: request{Add: 1}}) // a failed call only leaves a key cold
			return errors.Join(err, c.storeOldIDs(group))
		})
		for _, m := range measures() {
			if m.appliesTo(group) {
				all = append(all, c.cellOf(m, group, warmUp))
			}
		}
	}
	return all
}

// storeOldIDs gives the keys of the present version on PostgreSQL the replies of -ids requests, from the last 23 hours.
func (c *cluster) storeOldIDs(group string) error {
	if *oldIDs == 0 || group != onPostgres || c.suffix != "" {
		return nil
	}
	const span = 23 * time.Hour
	perKey := *oldIDs / keys
	swap := fmt.Sprintf(`SET LOCAL search_path = %s; SET LOCAL maintenance_work_mem = '1GB';
		CREATE TABLE filled (LIKE gendac_entity_reply);
		INSERT INTO filled SELECT '%s', k, n, '\x00', %d + (i::bigint * %d + j) * %d
			FROM (SELECT i, convert_to(i::text, 'UTF8') k FROM generate_series(0, %d) i OFFSET 0) keys,
				(SELECT j, convert_to(left(md5(j::text), 13), 'UTF8') n FROM generate_series(1, %[4]d) j OFFSET 0) ids;
		ALTER TABLE filled ADD PRIMARY KEY (grp, key, id); CREATE INDEX ON filled (grp, at);
		DROP TABLE gendac_entity_reply; ALTER TABLE filled RENAME TO gendac_entity_reply`, // much faster than to insert into the indexes
		c.schema, group, time.Now().Add(-span).UnixMicro(), perKey, span.Microseconds()/int64(*oldIDs), keys-1)
	log.Printf("storing %d ids", *oldIDs)
	defer log.Print("the ids are stored")
	return errors.Join(c.pg.execute(swap), c.pg.execute("VACUUM ANALYZE "+c.schema+".gendac_entity_reply"), c.pg.execute("CHECKPOINT"))
}

func (c *cluster) prepare(o order) error {
	if o.HasIDs || o.Group == onPostgres || o.Group == onBarePool { // a new unit reads its store for each call until the timeout is over
		time.Sleep(time.Until(c.settled.Add(timeout)))
	}
	s, err := c.run(o)
	if s.failure != "" {
		return errors.New(s.failure)
	}
	return err
}

func (c *cluster) cellOf(m measure, group string, warmUp func() error) *cell {
	m.order.Group, m.setUp.Group = group, group
	setUp := sync.OnceValue(func() error { return errors.Join(warmUp(), c.prepare(m.setUp)) })
	result := &cell{measure: m.name, system: group + c.suffix, rounds: *rounds}
	switch {
	case m.bursts > 0 && c.suffix != "": // it takes too long
		result.rounds = 1
	case m.bursts > 0:
		result.rounds = min(*rounds, 3)
	}
	result.run = func() (sample, error) {
		if err := setUp(); err != nil {
			return sample{}, err
		}
		if *profile != "" {
			m.order.Profile = filepath.Join(*profile, strings.ReplaceAll(fmt.Sprint(m.name, " ", result.system, " ", len(result.samples)), " ", "-"))
		}
		if m.bursts > 0 {
			return c.runBursts(m)
		}
		return c.run(m.order)
	}
	return result
}

// runBursts has PostgreSQL make its plans for a table that the vacuum has left without due messages.
func (c *cluster) runBursts(m measure) (sum sample, err error) {
	quiet := order{Group: m.order.Group, Callers: 8, Calls: 200, Keys: keys, Request: request{Send: 1}}
	for range m.bursts {
		if err := errors.Join(c.pg.execute("VACUUM ANALYZE "+c.schema+".gendac_entity_message"), c.prepare(quiet)); err != nil {
			return sum, err
		}
		s, err := c.run(m.order)
		if err != nil || s.failure != "" {
			return s, err
		}
		sum.operations, sum.took, sum.cpu, sum.server = sum.operations+s.operations, sum.took+s.took, sum.cpu+s.cpu, sum.server+s.server
		sum.bytes += s.bytes
		time.Sleep(50 * time.Millisecond) // for the last commits
	}
	return sum, nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// storedState is the state of the records that fill makes. Each entity that is started must answer with it.
const storedState = 7

func (c cluster) measureMemory(schema string) error {
	if _, err := c.all(order{Prefix: "first", Keys: *copies}); err != nil { // the tables exist afterwards
		return err
	}
	have := 0
	for text := range strings.SplitSeq(*stored, ",") {
		keys, err := strconv.Atoi(text)
		if err != nil || keys <= have || keys < *live {
			return fmt.Errorf("-stored %q: give rising numbers, none below -live", *stored)
		}
		if err := fill(schema, have, keys); err != nil {
			return err
		}
		have = keys
		if err := c.startStored(fmt.Sprint(keys, " stored keys"), have); err != nil {
			return err
		}
	}
	if err := c[2].Process.Kill(); err != nil {
		return err
	}
	if err := c[:2].startStored("after kill -9", have); err != nil {
		return err
	}
	return printReads(schema)
}

// fill stores the keys from one number up to another, in the order of the index.
func fill(schema string, from, to int) error {
	return execute(schema, fmt.Sprintf(`INSERT INTO gendac_entity
		SELECT '%s', convert_to('stored' || lpad(n::text, %d, '0'), 'UTF8'), '%d', '', nextval('gendac_entity_number')
		FROM generate_series(%d, %d) n`, group, keyDigits, storedState, from, to-1))
}

// startStored starts -live of so many stored entities, prints the heaps, and waits until the entities are passivated.
func (c cluster) startStored(when string, keys int) error {
	if _, err := c.all(order{Prefix: "stored", Keys: *live, Stride: keys / *live, Want: storedState}); err != nil {
		return err
	}
	busy, err := c.all(order{Heap: true})
	if err != nil {
		return err
	}
	time.Sleep(idleWithStored * 5 / 4)
	passivated, err := c.all(order{Heap: true})
	if err != nil {
		return err
	}
	for _, reports := range [][]report{busy, passivated} {
		fmt.Printf("%s: live entities %s; heap %s\n", when, each(reports, func(_ int, r report) string { return fmt.Sprint(r.Live) }), heaps(reports))
	}
	return nil
}

// printReads shows whether anything has scanned the stored keys.
func printReads(schema string) error {
	db, err := open(schema)
	if err != nil {
		return err
	}
	var scanned, fetched int64
	err = db.QueryRowContext(context.Background(), `SELECT seq_tup_read, pg_stat_get_tuples_returned('gendac_entity_pkey'::regclass)
		FROM pg_stat_user_tables WHERE relid = 'gendac_entity'::regclass`).Scan(&scanned, &fetched)
	if err == nil {
		fmt.Printf("records read in the whole run: %d by index, %d by scans of the table\n", fetched, scanned)
	}
	return errors.Join(err, db.Close())
}

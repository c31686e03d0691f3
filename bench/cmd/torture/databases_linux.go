package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/bench/internal/history"
)

// The databases of a run with -services. Each name is that of an application and of its group.
const (
	synchronous  = "ledger"
	asynchronous = "cache"
)

var databaseNames = []string{synchronous, asynchronous}

const eventPrefix = "event " // begins the status that tells of an event, as JSON

// databases is what the run knows of them.
type databases struct {
	tampered map[string]bool // a log was changed or a promotion forced since all copies were last in step

	mu     sync.Mutex
	events map[string][]event
}

// databasesYAML is their part of the specification. Crashes are frequent here, and must not use up the restarts.
func databasesYAML(members int) (applications, groups string) {
	for _, name := range databaseNames {
		applications += fmt.Sprintf("  %s: {probe: {interval: 250ms}, restarts: 100}\n", name)
		groups += fmt.Sprintf("  - {name: %s, run: [%[1]s], standby: %d, max_lag: 1s}\n", name, members-1)
	}
	return applications, groups
}

func (m *tortured) tell(e event) {
	text, _ := json.Marshal(e) // it is made of strings and numbers
	m.write(history.Record{Kind: history.Status, Problem: eventPrefix + string(text)})
}

// takeEvent returns false for a status of another kind.
func (c *cluster) takeEvent(status string) bool {
	text, is := strings.CutPrefix(status, eventPrefix)
	if !is {
		return false
	}
	var e event
	if err := json.Unmarshal([]byte(text), &e); err != nil {
		c.note(fmt.Sprintf("the event %q: %v", text, err))
	}
	c.databases.add(e)
	return true
}

func (d *databases) add(e event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.events[e.Database] = append(d.events[e.Database], e)
}

// tamper notes what the run does to a database.
func (d *databases) tamper(kind eventKind, database, member string) {
	d.tampered[database] = true
	d.add(event{Kind: kind, At: clock(), Database: database, Member: member})
}

// latestWrite is zero before the first one.
func (d *databases) latestWrite(database string) event {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, e := range slices.Backward(d.events[database]) {
		if e.Kind == wrote {
			return e
		}
	}
	return event{}
}

// entriesAt reads a member's log. One that cannot be read has none.
func (c *cluster) entriesAt(database, member string) []string {
	text, _ := os.ReadFile(logOf(c.dir, database, member))
	return strings.Fields(string(text))
}

// lacking returns a function that says what is missing until a database has acknowledged a new write, and every copy has that.
func (c *cluster) lacking(database string) func() string {
	since, write := clock(), event{}
	return func() string {
		latest := c.databases.latestWrite(database)
		if write.At < since || write.History != latest.History {
			write = latest
		}
		if write.At < since || latest.Acknowledged < write.Position {
			return "an acknowledged write of " + database
		}
		for _, member := range c.names {
			if log := c.entriesAt(database, member); len(log) < write.Position || log[write.Position-1] != write.History {
				return fmt.Sprintf("a new write of %s at %s", database, member)
			}
		}
		return ""
	}
}

// judgeDatabases prints a summary, and returns what was wrong. Times count from the beginning of the run.
func (c *cluster) judgeDatabases(out io.Writer) (problems []string) {
	d, began := c.databases, clock()-time.Since(c.began)
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range databaseNames {
		events := slices.Clone(d.events[name])
		for i := range events {
			events[i].At -= began
		}
		slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.At, b.At) })
		a := auditOf(events, name == synchronous)
		fmt.Fprintf(out, "%s: %d acknowledged writes of %d writers judged; %d lost within the rules, %d by force\n",
			name, a.acknowledged, a.writers, a.lost, a.lostByForce)
		for _, p := range a.problems {
			problems = append(problems, name+": "+p)
		}
	}
	return problems
}

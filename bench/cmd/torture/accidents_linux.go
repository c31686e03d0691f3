package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
)

const (
	allEntries  = math.MaxInt32
	rescueAfter = 8 * time.Second // for which an operator waits before acting on an alarm
)

// accidents are the faults and operations that concern the databases.
var accidents = []fault{
	{"crash in place", func(f *faults) (string, func() error, error) { return f.crashed(0) }},
	{"empty a log", func(f *faults) (string, func() error, error) { return f.crashed(allEntries) }},
	{"restore an older log", func(f *faults) (string, func() error, error) { return f.crashed(f.age()) }},
	{"maintain", func(f *faults) (string, func() error, error) { return f.ordered(model.Maintain) }},
	{"force", func(f *faults) (string, func() error, error) { return f.ordered(model.Move) }},
}

// powerLoss is an accident that only members with data survive.
var powerLoss = fault{"restore during a power loss", (*faults).restoredInTheDark}

// An order is a request about a database. Without a Wish or Alarms, its server crashes and its log loses so many entries.
type order struct {
	Name    string
	Entries int         `json:",omitempty"`
	Wish    model.Asked `json:",omitempty"` // Maintain, or Move by force
	Member  string      `json:",omitempty"` // of the Move
	Alarms  bool        `json:",omitempty"` // the request is declined with the alarms not-promotable, if the database has any
}

func (o order) do(ctx context.Context, n *node.Node, rs replicas) error {
	switch {
	case o.Alarms:
		var alarms []error
		for _, line := range n.Status().Alarms {
			if strings.Contains(line, model.AlarmNotPromotable) && strings.Contains(line, o.Name) {
				alarms = append(alarms, errors.New(line))
			}
		}
		return errors.Join(alarms...)
	case o.Wish != model.NothingAsked:
		w := model.Wish{What: o.Wish, Unit: model.Unit{Group: o.Name}, Member: o.Member, Force: o.Wish == model.Move, Until: time.Now().Add(wishLasts)}
		_, err := n.Control().As("torture", "at random").Ask(ctx, w)
		return err
	default:
		return rs[o.Name].crash(o.Entries)
	}
}

// age is how many entries an older copy lacks: fewer than a report shows, about as many, or far more.
func (f *faults) age() int { return []int{2, 10, 150}[f.dice.IntN(3)] }

// victim chooses a database, and mostly its active.
func (f *faults) victim() (database, member string) {
	database, member = databaseNames[f.dice.IntN(len(databaseNames))], f.somebody()
	if f.dice.IntN(3) > 0 {
		member = cmp.Or(f.c.databases.latestWrite(database).Member, member)
	}
	return database, member
}

func (c *cluster) answers(member string) bool {
	return c.running[member] != nil && !c.running[member].paused
}

func nothingToUndo() error { return nil }

func (f *faults) crashed(entries int) (string, func() error, error) {
	database, member := f.victim()
	if !f.c.answers(member) {
		return member + " is not running", nil, nil
	}
	what := fmt.Sprintf("%s crashed at %s, its log %s", database, member, damage(entries))
	return what, nothingToUndo, f.c.crash(database, member, entries)
}

func damage(entries int) string {
	switch entries {
	case 0:
		return "intact"
	case allEntries:
		return "emptied"
	default:
		return fmt.Sprint("older by ", entries, " entries")
	}
}

func (c *cluster) crash(database, member string, entries int) error {
	did, err := c.request(member, request{Database: &order{Name: database, Entries: entries}})
	if err == nil && did != accepted {
		err = fmt.Errorf("a crash of %s at %s: %s", database, member, did)
	}
	if entries > 0 {
		c.databases.tamper(restored, database, member)
	}
	return err
}

// restoredInTheDark kills all members and shortens one log. Its member returns first, with just enough others for a majority.
func (f *faults) restoredInTheDark() (string, func() error, error) {
	c := f.c
	if !f.alone {
		return "another fault lasts", nil, nil
	}
	database, member := f.victim()
	entries := f.age()
	others := slices.DeleteFunc(slices.Clone(c.names), func(name string) bool { return name == member })
	f.dice.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	c.kill(c.names...)
	c.databases.tamper(restored, database, member)
	length := max(len(c.entriesAt(database, member))-entries, 0)
	err := os.Truncate(logOf(c.dir, database, member), int64(length*entrySize))
	return fmt.Sprintf("all killed, and the log of %s at %s %s", database, member, damage(entries)), func() error {
		for i, name := range append([]string{member}, others...) {
			if i == len(c.names)/2+1 {
				f.hold(8000)
			}
			c.say("%s started", name)
			if err := c.start(name); err != nil {
				return err
			}
		}
		return nil
	}, err
}

// ordered forces a promotion, or begins a maintenance in which a member restarts. Under faults the cluster may decline.
func (f *faults) ordered(wish model.Asked) (string, func() error, error) {
	at := f.somebody()
	database, member := f.victim()
	if !f.c.answers(at) {
		return at + " is not running", nil, nil
	}
	if wish == model.Move {
		what, err := f.c.force(at, database, f.somebody())
		return what, nothingToUndo, err
	}
	did, err := f.c.request(at, request{Database: &order{Name: database, Wish: wish}})
	if err != nil || did != accepted {
		return did, nil, cmp.Or(err, mistake(did))
	}
	f.c.say("%s is in maintenance", database)
	what, undo, err := f.lost("stopped in order", member, func(names ...string) { f.c.leave(names[0]) })
	if undo == nil {
		undo = nothingToUndo
	}
	return what, undo, err
}

// mistake is an error if an answer blames this program.
func mistake(did string) error {
	if strings.HasPrefix(did, invalid) {
		return errors.New(did)
	}
	return nil
}

func (c *cluster) force(at, database, member string) (string, error) {
	c.databases.tamper(forced, database, member)
	did, err := c.request(at, request{Database: &order{Name: database, Wish: model.Move, Member: member}})
	return fmt.Sprintf("%s forced to %s: %s", database, member, did), cmp.Or(err, mistake(did))
}

// recoverDatabases waits until all copies are in step. Without a changed log or a forced promotion the cluster has to get there by itself.
func (c *cluster) recoverDatabases() error {
	for _, database := range databaseNames {
		lacking, waiting := c.lacking(database), time.Now()
		var failed error
		err := c.await("in step again", func() string {
			missing := lacking()
			if missing != "" && time.Since(waiting) > rescueAfter {
				failed, waiting = errors.Join(failed, c.rescue(database)), time.Now()
			}
			return missing
		})
		if err = errors.Join(err, failed); err != nil {
			return err
		}
		c.databases.tampered[database] = false
	}
	return nil
}

// rescue does what the alarm not-promotable asks for: it forces the longest copy, or empties the standbys that may not follow.
func (c *cluster) rescue(database string) error {
	alarms, err := c.request(c.names[0], request{Database: &order{Name: database, Alarms: true}})
	if err != nil || alarms == accepted {
		return err
	}
	c.say("%s has the alarm %s", database, strings.TrimPrefix(alarms, declined))
	if !c.databases.tampered[database] {
		return nil
	}
	latest := c.databases.latestWrite(database)
	if down := clock()-latest.At > time.Second; down {
		longest := slices.MaxFunc(c.names, func(a, b string) int { return len(c.entriesAt(database, a)) - len(c.entriesAt(database, b)) })
		what, err := c.force(c.names[0], database, longest)
		c.say("%s", what)
		return err
	}
	for _, member := range c.names {
		if member != latest.Member && strings.Contains(alarms, " at "+member+" ") {
			c.say("the log of %s at %s is emptied", database, member)
			err = errors.Join(err, c.crash(database, member, allEntries))
		}
	}
	return err
}

package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
)

var migrated = flag.Int("migrate", 0, "keys to move to the dictionary and back, under calls that store; needs -postgres")

// A bump changes the state of its key, and returns it.
type bump struct{ entity.Returns[int] }

func init() { entity.Register[bump]("bump") }

// A migration is what one member has seen of a move.
type migration struct {
	Status        entity.MoveStatus
	Took, Longest time.Duration // the move, and a call
	Calls         int
}

func (c cluster) measureMigration(schema string) error {
	if _, err := c.all(order{Prefix: "first", Keys: *copies * 10}); err != nil { // all units are open afterwards
		return err
	}
	if err := fill(schema, 0, *migrated); err != nil {
		return err
	}
	for _, to := range []string{"dictionary", "store"} {
		reports, err := c.all(order{MigrateTo: to})
		if err != nil {
			return err
		}
		all := reports[0].Migration
		for _, r := range reports[1:] {
			all.Calls, all.Longest = all.Calls+r.Migration.Calls, max(all.Longest, r.Migration.Longest)
		}
		fmt.Printf("to the %s: %d items in %v, with a pause of %v; the longest of %d calls took %v, and none failed\n",
			to, all.Status.Items, all.Took.Round(time.Millisecond), all.Status.Pause.Round(time.Millisecond), all.Calls, all.Longest.Round(time.Millisecond))
	}
	return nil
}

// warmUp is for how long the callers start entities before a move begins.
const warmUp = 3 * time.Second

// migrate calls random keys until a move has ended. The first member starts that move.
func migrate(n *node.Node, clocks *entity.Group, o order) (m migration, err error) {
	var (
		calling sync.WaitGroup
		mine    [callers]migration
		errs    [callers]error
	)
	load, stop := context.WithCancel(context.Background())
	for c := range mine {
		calling.Go(func() {
			for load.Err() == nil && errs[c] == nil {
				began := time.Now()
				_, errs[c] = entity.Ask(context.Background(), clocks, fmt.Sprintf("stored%0*d", keyDigits, rand.IntN(*migrated)), bump{})
				mine[c].Calls, mine[c].Longest = mine[c].Calls+1, max(mine[c].Longest, time.Since(began))
			}
		})
	}
	earlier := entity.LatestMove(n.Dict().View()).Began
	time.Sleep(warmUp)
	began := time.Now()
	if o.Share == 0 {
		_, err = entity.StartMove(load, n.Dict(), entity.Move{Groups: []string{group}, ToStore: o.MigrateTo == "store"})
	}
	for err == nil && time.Since(began) < time.Hour && (m.Status.Began.Compare(earlier) <= 0 || !m.Status.Ended) {
		time.Sleep(10 * time.Millisecond)
		m.Status = entity.LatestMove(n.Dict().View())
	}
	m.Took = time.Since(began)
	stop()
	calling.Wait()
	for _, one := range mine {
		m.Calls, m.Longest = m.Calls+one.Calls, max(m.Longest, one.Longest)
	}
	if m.Status.Phase != "done" {
		err = errors.Join(err, fmt.Errorf("the move: %+v", m.Status))
	}
	return m, cmp.Or(slices.Insert(errs[:], 0, err)...)
}

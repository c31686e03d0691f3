package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// wishes are those that end by themselves, or at a given time.
var wishes = []model.Asked{model.Move, model.Move, model.Restart, model.Halt, model.Block, model.Bar, model.Pause, model.Lock, model.Rebalance, model.Clear}

// operate has some member apply, roll back, wish or withdraw something, and does not wait for the effect. Under faults it may decline.
func (f *faults) operate() error {
	s := f.c.services
	if s == nil {
		return nil
	}
	at := f.somebody()
	what, r := f.chooseOperation(s)
	if p := f.c.running[at]; p == nil || p.paused {
		return nil
	}
	did, err := f.c.request(at, r)
	f.c.say("%s at %s: %s", what, at, did)
	if did == accepted {
		f.done[what]++
	}
	if strings.HasPrefix(did, invalid) {
		return errors.New(what + ": " + did)
	}
	f.hold(500)
	return err
}

func (f *faults) chooseOperation(s *services) (string, request) {
	apply := func(what string, number *int) (string, request) {
		*number++
		return what, request{Apply: f.c.specOf(f.c.names)}
	}
	switch f.dice.IntN(12) {
	case 0:
		return apply("rename an application", &s.layout.application)
	case 1:
		return apply("rename a group", &s.layout.group)
	case 2:
		return apply("move an application", &s.layout.home)
	case 3:
		return apply("change the environment", &s.layout.revision)
	case 4:
		return "roll back", request{Rollback: true}
	case 5:
		return "withdraw", request{Withdraw: true}
	case 6:
		return apply("change the copies of the wallets", &s.layout.copies)
	default:
		r := request{Wish: wishes[f.dice.IntN(len(wishes))], Unit: f.dice.IntN(3), Member: f.somebody()}
		return "wish " + r.Wish.String(), r
	}
}

// membership are the changes of who belongs to the cluster.
var membership = []fault{
	undisturbed("remove and add a member", func(f *faults) error { return f.replace(0) }),
	undisturbed("remove a member while others are down", func(f *faults) error { return f.replace((len(f.c.names) - 1) / 2) }),
	undisturbed("start with an old file and no state", (*faults).refound),
}

// undisturbed is a fault that begins and ends with all members well.
func undisturbed(name string, do func(*faults) error) fault {
	return fault{name, func(f *faults) (string, func() error, error) {
		if !f.alone {
			return "another fault lasts", nil, nil
		}
		for _, step := range []func(*faults) error{(*faults).recover, do, (*faults).recover} {
			if err := step(f); err != nil {
				return "", nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		return name + ": done", func() error { return nil }, nil
	}}
}

// refound starts the first member as it would have been started in a cluster of one.
func (f *faults) refound() error {
	name, file := f.c.names[0], filepath.Join(f.c.dir, "first.yaml")
	f.c.kill(name)
	f.c.say("%s killed, its data lost, and started with a file that names nobody else", name)
	if err := cmp.Or(os.RemoveAll(f.c.dataOf(name)), os.WriteFile(file, []byte(f.c.specOf([]string{name})), 0o600)); err != nil {
		return err
	}
	return f.c.startWith(name, file)
}

// removalShows is how long a removal is given to take the majority away.
const removalShows = 13 * time.Second

// replace kills so many members and asks to remove another. Whether that is refused or not, the services have to run. Then it brings all back.
func (f *faults) replace(down int) error {
	c, names := f.c, slices.Clone(f.c.names)
	f.dice.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	removed, at, killed := names[0], names[1], names[2:2+down]
	c.kill(killed...)
	f.hold(500)
	c.ending(removed)
	without := request{Apply: c.specOf(names[1:])}
	did, err := c.request(at, without)
	if err != nil {
		return err
	}
	c.say("%v killed, and %s removed at %s: %s", killed, removed, at, did)
	if did == accepted && down > 0 {
		time.Sleep(removalShows)
	}
	if err := c.await("running", c.services.silent()); err != nil {
		return err
	}
	for _, name := range killed {
		if err := c.start(name); err != nil {
			return err
		}
	}
	if err := c.insist(at, without); err != nil {
		return err
	}
	select {
	case <-c.running[removed].exited:
	case <-time.After(patience):
		return fmt.Errorf("%s is removed, and has not ended after %v; the members' logs are in %s", removed, patience, c.dir)
	}
	c.say("%s has ended, and is added again", removed)
	if err := cmp.Or(os.RemoveAll(c.dataOf(removed)), c.insist(at, request{Apply: c.specOf(names)})); err != nil {
		return err
	}
	return c.start(removed)
}

// insist repeats a request until it is accepted.
func (c *cluster) insist(at string, r request) error {
	return c.await(accepted, func() string {
		did, err := c.request(at, r)
		if err != nil {
			return err.Error()
		}
		return strings.TrimPrefix(did, accepted)
	})
}

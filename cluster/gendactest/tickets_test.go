package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

// ticketSite is the site of TestOperations with a user's group on open members.
const ticketSite = `
cluster: tickets
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
electorate: {max_voters: 3}
member_types: {worker: {open: true, max: 7, forget_after: 7s}}
applications: {db: {}}
groups:
  - {name: db, run: [db]}
`

// playTickets plays the seed of TestOperations on ticketSite too, if it is one in eight.
func playTickets(t *testing.T, seed uint64, total tally) {
	if seed%8 != 2 {
		return
	}
	o := &boxOffice{}
	c := defaults([]Option{
		Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond),
		Before(o.begin), Load(500*time.Millisecond, o.sell), Invariant("tickets", o.audit),
	})
	c.total = total
	what := parse(t, ticketSite)
	s := drawOperations(seed, c, what)
	for i := range s.faults {
		s.faults[i].at += formsWithin
	}
	playScript(t, s, c, what, services())
}

// formsWithin is the time that the group gets to seat three voters. Like the cluster's own, it begins with one, and gets no fault before.
const formsWithin = 4 * time.Second

// A ticketRoll has the buyer of each number.
type ticketRoll = replicated.State[[]int, int, int]

func sellTicket(buyers *[]int, buyer int) (int, error) {
	*buyers = append(*buyers, buyer)
	return len(*buyers) - 1, nil
}

// A boxOffice opens a group on every process, sells tickets there, and audits each run.
type boxOffice struct {
	mu     sync.Mutex
	rolls  map[*Member]*ticketRoll // nil while it is being opened
	buyers int
	sold   map[int]int // acknowledged numbers, by buyer
}

func (o *boxOffice) begin() { o.rolls, o.buyers, o.sold = map[*Member]*ticketRoll{}, 0, map[int]int{} }

// rollOf returns nil while the group is not open on a process.
func (o *boxOffice) rollOf(m *Member) *ticketRoll {
	o.mu.Lock()
	roll, begun := o.rolls[m]
	o.rolls[m] = roll
	o.mu.Unlock()
	if begun {
		return roll
	}
	roll, err := replicated.Open(func(name string, cfg genleader.Config) (*genleader.Group, error) {
		return m.core.OpenGroup(name, cfg, func(*genleader.Group) {})
	}, "tickets", sellTicket)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.rolls[m] = roll
	if err != nil { // the process stops, or is paused
		delete(o.rolls, m)
	}
	return roll
}

// openEverywhere opens the group soon after the start of each process, as a program would.
func (o *boxOffice) openEverywhere(c *Cluster) {
	for _, m := range c.Members() {
		o.rollOf(m)
	}
}

func (o *boxOffice) sell(ctx context.Context, m *Member) {
	o.openEverywhere(&Cluster{run: m.run})
	roll := o.rollOf(m)
	if roll == nil {
		return
	}
	o.mu.Lock()
	o.buyers++
	buyer := o.buyers
	o.mu.Unlock()
	if number, err := roll.Call(ctx, buyer); err == nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.sold[buyer] = number
	}
}

// audit wants every acknowledged ticket on every member, and no buyer twice.
func (o *boxOffice) audit(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	o.openEverywhere(c)
	for _, m := range c.Members() {
		err := o.auditMember(m)
		if errors.Is(err, genleader.ErrNoLeader) && o.hasLostMajority(c) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", m.Name(), err)
		}
	}
	return nil
}

// hasLostMajority says whether half of the group's voters have lost their disks. Faults spare only the majority of the cluster's own group.
func (o *boxOffice) hasLostMajority(c *Cluster) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	hasDisk := map[genleader.Member]bool{}
	for opener, roll := range o.rolls {
		if roll != nil {
			hasDisk[roll.Group().Member()] = slices.ContainsFunc(c.Members(), func(m *Member) bool { return m.drive == opener.drive })
		}
	}
	for _, m := range c.Members() {
		if o.rolls[m] == nil {
			continue
		}
		voters := o.rolls[m].Group().View().Voters
		left := slices.DeleteFunc(slices.Clone(voters), func(v genleader.Member) bool { return !hasDisk[v] })
		if len(voters) > 0 && 2*len(left) <= len(voters) {
			return true
		}
	}
	return false
}

func (o *boxOffice) auditMember(m *Member) error {
	roll := o.rollOf(m)
	if roll == nil {
		return errors.New("the group does not open")
	}
	o.mu.Lock()
	sold := maps.Clone(o.sold)
	o.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := roll.Call(ctx, -1); err != nil {
		return fmt.Errorf("all is well, and no ticket is sold: %w: %v", err, roll.Group().View())
	}
	var buyers []int
	if err := roll.Read(ctx, func(state *[]int) { buyers = slices.Clone(*state) }); err != nil {
		return err
	}
	for buyer, number := range sold {
		if slices.Index(buyers, buyer) != number || slices.Contains(buyers[number+1:], buyer) {
			return fmt.Errorf("buyer %d was sold number %d, and the roll is %v", buyer, number, buyers)
		}
	}
	return nil
}

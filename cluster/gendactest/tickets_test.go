package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

// ticketSite is the site of TestOperations with declared groups, one of which makes callers wait. Its variants take turns.
const ticketSite = `
cluster: tickets
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
electorate: {max_voters: 3}
MEMBERS
applications: {db: {}}
groups:
  - {name: db, run: [db]}
`

var ticketMembers = []string{
	"member_types: {server: {open: true, votes: true, forget_after: 7s}, worker: {open: true, thin: true, max: 3, forget_after: 7s}}",
	"member_types: {worker: {open: true, max: 7, forget_after: 7s}}",
	"members: {a1: {}, b1: {}, c1: {}}",
}

// playTickets plays the seed of TestOperations on ticketSite too, if it is one in eight. A second version is rolled out amid the faults.
func playTickets(t *testing.T, seed uint64, total tally) {
	if *onlySite != "tickets" && (*onlySite != "" || seed%8 != 2) {
		return
	}
	const within = 12 * time.Second
	o, a := &boxOffice{}, &jobAudit{}
	c := defaults([]Option{
		Operations(), Within(within), Every(1500 * time.Millisecond), Leaders(tickets, jobs), Upgrade(services()), UpgradeLeaders(dearerTickets, jobs),
		Before(func() { o.begin(); a.begin() }), Load(500*time.Millisecond, o.sell), Invariant("tickets", o.audit),
		Load(700*time.Millisecond, a.work), Invariant("jobs", a.audit),
	})
	c.total = total
	c.serves = func(ctx context.Context, m *Member) error {
		_, err := o.sellOne(ctx, m)
		if isThin := m.links != nil; isThin && errors.Is(err, genleader.ErrUncertain) { // its first call goes to the leader that it knew
			_, err = o.sellOne(ctx, m)
		}
		return err
	}
	what := parse(t, strings.Replace(ticketSite, "MEMBERS", ticketMembers[seed%uint64(len(ticketMembers))], 1))
	s, names := drawOperations(seed, c, what), slices.Sorted(maps.Keys(staffed(what).Members))
	for i, name := range names {
		s.faults = append(s.faults, fault{at: time.Duration(1+2*i) * time.Second, what: upgrade, on: []string{name}, last: restartTime})
	}
	slices.SortStableFunc(s.faults, byTime)
	playScript(t, s, c, what, services())
}

type (
	ticket struct{ Buyer, Number, Price int }
	// A purchase without a Buyer says that its Office is gone.
	purchase struct {
		Buyer  int
		Office genleader.Member
	}
	ticketRoll struct {
		Sold    []ticket
		Offices []genleader.Member // that have sold, and are not gone
	}
)

func sellFor(price int) func(*ticketRoll, purchase) (ticket, error) {
	return func(roll *ticketRoll, p purchase) (ticket, error) {
		roll.Offices = slices.DeleteFunc(roll.Offices, func(office genleader.Member) bool { return office == p.Office })
		if p.Buyer == 0 {
			return ticket{}, nil
		}
		sold := ticket{p.Buyer, len(roll.Sold), price}
		roll.Sold, roll.Offices = append(roll.Sold, sold), append(roll.Offices, p.Office)
		return sold, nil
	}
}

func closeOffice(who genleader.Member) purchase { return purchase{Office: who} }

var (
	tickets       = replicated.Of("tickets", sellFor(1)).OnDown(closeOffice)
	dearerTickets = replicated.Of("tickets", sellFor(1), sellFor(2)).OnDown(closeOffice)
)

func buy(ctx context.Context, m *Member, buyer int) (ticket, error) {
	return tickets.Call(ctx, m.System(), purchase{buyer, genleader.Self(m.System())})
}

func readRoll(ctx context.Context, m *Member) (copied ticketRoll, err error) {
	err = tickets.Read(ctx, m.System(), func(roll *ticketRoll) { copied = ticketRoll{slices.Clone(roll.Sold), slices.Clone(roll.Offices)} })
	return copied, err
}

// A boxOffice sells tickets on every process, and audits each run.
type boxOffice struct {
	mu     sync.Mutex
	buyers int
	sold   []ticket // acknowledged
}

func (o *boxOffice) begin() { o.buyers, o.sold = 0, nil }

func (o *boxOffice) sell(ctx context.Context, m *Member) { _, _ = o.sellOne(ctx, m) }

func (o *boxOffice) sellOne(ctx context.Context, m *Member) (ticket, error) {
	o.mu.Lock()
	o.buyers++
	buyer := o.buyers
	o.mu.Unlock()
	sold, err := buy(ctx, m, buyer)
	if err == nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.sold = append(o.sold, sold)
	}
	return sold, err
}

// audit wants the second version in effect, and on every member each acknowledged ticket, no buyer twice, and only the living offices.
func (o *boxOffice) audit(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var living []genleader.Member
	for _, m := range c.Members() {
		if sold, err := o.sellOne(ctx, m); sold.Price != 2 {
			return fmt.Errorf("all is well, and %s sells %+v: %w", m.Name(), sold, err)
		}
		living = append(living, m.core.Self())
	}
	time.Sleep(2 * time.Second) // for the leader's next look at the processes
	for _, m := range c.Members() {
		roll, err := readRoll(ctx, m)
		if err == nil {
			err = o.check(roll, living)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", m.Name(), err)
		}
	}
	return nil
}

func (o *boxOffice) check(roll ticketRoll, living []genleader.Member) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, sold := range o.sold {
		if slices.Index(roll.Sold, sold) != sold.Number {
			return fmt.Errorf("%+v was sold, and the roll is %v", sold, roll.Sold)
		}
	}
	for i, sold := range roll.Sold {
		if slices.ContainsFunc(roll.Sold[:i], func(earlier ticket) bool { return earlier.Buyer == sold.Buyer || earlier.Price > sold.Price }) {
			return fmt.Errorf("%+v is the buyer's second, or of a former version: %v", sold, roll.Sold)
		}
	}
	slices.SortFunc(roll.Offices, func(a, b genleader.Member) int { return strings.Compare(a.Name, b.Name) })
	if !slices.Equal(roll.Offices, living) {
		return fmt.Errorf("the offices are %v, and %v live", roll.Offices, living)
	}
	return nil
}

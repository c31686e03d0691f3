package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// thinSites take turns in TestOperations: thin workers beside servers, and beside named voters that run units too.
var thinSites = []string{`
cluster: thin
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
member_types: {server: {open: true, votes: true, forget_after: 7s}, worker: {open: true, thin: true, max: 7, forget_after: 7s}}
applications: {db: {}, web: {}}
groups:
  - {name: db, types: [worker], copies: 2, run: [db], standby: 1, spread: zone}
  - {name: web, each_member: [web]}
`, `
cluster: thin
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {}, b1: {}, c1: {}}
member_types: {worker: {open: true, thin: true, max: 2, forget_after: 7s}}
applications: {db: {}, cache: {failover: fast}}
groups:
  - {name: db, on: [worker, b1], run: [db], standby: 1}
  - {name: cache, on: [worker, c1], run: [cache]}
`}

const thinWalletSite = `
cluster: thin
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {}, b1: {}, c1: {}}
member_types: {worker: {open: true, thin: true, max: 4, forget_after: 7s}}
applications: {wallet: {}}
groups:
  - {name: wallets, on: [worker], copies: 3, run: [wallet]}
`

// playThin plays one seed in eight of TestOperations with thin members too, and with -site thin every seed. A third of them have entities.
func playThin(t *testing.T, seed uint64, k *teller, total tally) {
	if *onlySite != "thin" && (*onlySite != "" || seed%8 != 3) {
		return
	}
	options, l := []Option{Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond), Logs(followedOnly{t})}, &ledger{}
	if site := seed % 3; site < 2 {
		calls := &chatter{}
		options = append(options, calls.options()...)
		c := defaults(append(options, Before(func() { l.begin(); calls.begin() }), Load(2*time.Second, l.store), Invariant("dictionaries", l.holds), outsideRaft))
		c.inMemory, c.total = seed%7 == 1, total
		playSeed(t, seed, c, parse(t, thinSites[site]), services())
		return
	}
	k.isMovable, k.hasStore = seed%5 == 1, seed%5 < 2
	c := defaults(append(k.options(), append(options, outsideRaft)...))
	c.total = total
	k.playMishapsOn(t, thinWalletSite, seed, c)
}

// followedOnly is a log that fails a test if a thin member reads keys that it does not follow with a method that cannot fail.
type followedOnly struct{ t *testing.T }

func (f followedOnly) Write(line []byte) (int, error) {
	if text := string(line); strings.Contains(text, "call Follow first") {
		f.t.Error(text)
	}
	return len(line), nil
}

// outsideRaft fails if a member of a thin type is in the electorate.
var outsideRaft = Invariant("thin", func(c *Cluster) error {
	leader := c.run.leader()
	if leader == nil {
		return nil
	}
	for _, m := range slices.Concat(leader.view().Voters, leader.view().Learners) {
		if c.run.spec.MemberTypes[c.run.fleet[m.Name].Type].Thin {
			return fmt.Errorf("%v has the log", m)
		}
	}
	return nil
})

const thinShop = slowTiming + `
cluster: shop
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true, max: 3}, web: {open: true, thin: true}}
applications: {till: {}}
groups:
  - {name: till, types: [worker], run: [till]}
  - {name: lanes, types: [worker], copies: 6, run: [till]}
`

func TestThinMembersServeThroughFaults(t *testing.T) {
	long.Test(t)
	for _, script := range []string{
		"1s isolate active:till for 12s",
		"1s kill active:till for 3s\n1s kill leader: for 3s",
		"1s kill worker1 for 9s\n1s kill worker2 for 9s\n1s kill worker3 for 9s",
		"1s kill server1 for 9s\n1s kill server2 for 9s\n1s kill server3 for 9s",
	} {
		passes(t, thinShop, script, Operations(), sales(), outsideRaft, voting("server1 server2 server3"))
	}
}

func TestANewProcessGetsTheAddressOfALostThinMember(t *testing.T) {
	long.Test(t)
	site := strings.Replace(thinShop, "max: 3", "max: 6, forget_after: 20s", 1)
	if out := passes(t, site, "1s vanish worker1\n3s join joined1", Operations(), sales()); out.tally.struck[reusedAddress] != 1 {
		t.Errorf("no address was used again: %v", out.tally)
	}
}

func TestAThinMemberHasOnlyItsOwnOrdersAndItsRoutes(t *testing.T) {
	passes(t, thinShop, "", atRest(func(c *Cluster) error {
		c.run.judge.mu.Lock()
		stays := slices.Concat(c.run.judge.stays, c.run.judge.stopped)
		c.run.judge.mu.Unlock()
		ran := map[string]map[model.Unit]bool{} // the first worker to be admitted may begin with all units, and keeps their orders
		for _, s := range stays {
			if ran[s.member.Name()] == nil {
				ran[s.member.Name()] = map[model.Unit]bool{}
			}
			ran[s.member.Name()][s.name.Unit] = true
		}
		for _, worker := range []string{"worker1", "worker2", "worker3"} {
			records := c.named(worker).core.Records().View()
			areItsOwn := maps.EqualFunc(records.Orders, ran[worker], func(store.Order, bool) bool { return true })
			if !areItsOwn || len(records.Orders) == 0 || len(records.Reports) > 0 {
				return fmt.Errorf("%s has run %v, and has the orders %v and %d reports", worker, ran[worker], records.Orders, len(records.Reports))
			}
		}
		web := c.named("web1")
		till, err := web.Active("till")
		if orders := web.core.Records().View().Orders; err != nil || len(orders) != 1 || till.Activation().Member == "" {
			return fmt.Errorf("after its first look at till, web1 has the orders %v: %w", orders, err)
		}
		lane := model.Unit{Group: "lanes", Copy: "1"}
		if !store.MayAct(web.core.OwnDict(), lane, 1) {
			return errors.New("web1 takes an epoch for ended, and does not follow its order")
		}
		return nil
	}))
}

// TestAThinMemberAnswersLikeAServer asks each question first of all, in a run of its own.
func TestAThinMemberAnswersLikeAServer(t *testing.T) {
	long.Test(t)
	ctx, lane := context.Background(), model.Unit{Group: "lanes", Copy: "2"}
	for name, ask := range map[string]func(*assembly.Member) (any, error){
		"status": func(m *assembly.Member) (any, error) { s := m.Status(); return []any{s.Groups, s.Instances}, nil },
		"units": func(m *assembly.Member) (any, error) {
			page, err := m.Units(admin.Selection{}, "")
			return page.Units, err
		},
		"why": func(m *assembly.Member) (any, error) {
			why, err := m.Control().Why(ctx, lane)
			why.Member, why.AsOf = "", time.Time{}
			return why, err
		},
		"foresee": func(m *assembly.Member) (any, error) { return m.Control().Foresee(ctx, admin.Supposition{}) },
		"await": func(m *assembly.Member) (any, error) {
			within, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			return nil, m.Control().AwaitActive(within, lane)
		},
		"a removal of active units": func(m *assembly.Member) (any, error) {
			next := deep.Copy(m.Specification().Spec.Declared())
			next.Groups = next.Groups[:1]
			_, err := m.Control().Apply(ctx, next, admin.ApplyOptions{})
			return errors.Is(err, admin.ErrStopsActive), nil
		},
	} {
		passes(t, thinShop, "", atRest(func(c *Cluster) error {
			server := c.named("server1")
			if server == c.run.leader() {
				server = c.named("server2")
			}
			got, err := ask(c.named("web1").core)
			if want, _ := ask(server.core); err != nil || !reflect.DeepEqual(got, want) {
				return fmt.Errorf("%s: a thin member says\n%+v, and a server\n%+v: %w", name, got, want, err)
			}
			return nil
		}))
	}
}

func TestAThinMemberThatIsCutOffTellsNothingOfUnitsThatItLacks(t *testing.T) {
	passes(t, thinShop, "", atRest(func(c *Cluster) error {
		web := c.named("web1")
		var ways []way
		for _, m := range c.Members() {
			ways = append(ways, way{m.Name(), web.Name()})
		}
		defer c.run.net.impair(condition{stalls: 1}, ways...)()
		for _, g := range web.core.Status().Groups { // it still believes in its leader
			if g.Phase != record.Unreported.String() {
				return fmt.Errorf("%s is %s", g.Name, g.Phase)
			}
		}
		if _, err := web.core.Control().Why(context.Background(), model.Unit{Group: "till"}); !errors.Is(err, admin.ErrNoLeader) {
			return fmt.Errorf("why: %w", err)
		}
		return nil
	}))
}

func TestNamesAndMonitorsWorkBetweenThinMembers(t *testing.T) {
	passes(t, thinShop, "", atRest(func(c *Cluster) error {
		ctx, worker, web := context.Background(), c.named("worker1"), c.named("web1")
		pid := worker.system.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
		if err := worker.core.Names().Register(ctx, "ledger", pid); err != nil {
			return err
		}
		actorstest.Sleep(20 * time.Millisecond)
		found, known := web.core.Names().WhereIs("ledger")
		if !known {
			return errors.New("web1 does not find the name")
		}
		down := make(chan struct{})
		watcher := web.system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				process.Monitor(ctx, found)
			case *process.Down:
				close(down)
			}
		}))
		defer web.system.Root.Stop(watcher)
		if err := web.core.Names().Register(ctx, "ledger", watcher); !errors.Is(err, process.ErrNameTaken) {
			return fmt.Errorf("a second actor for the name: %w", err)
		}
		select {
		case <-down:
			return errors.New("the monitor has fired for a living actor")
		default:
		}
		worker.system.Root.Stop(pid)
		select {
		case <-down:
		case <-time.After(time.Second):
			return errors.New("the monitor has not fired")
		}
		if err := web.core.Names().Register(ctx, "ledger", watcher); err != nil {
			return err
		}
		actorstest.Sleep(20 * time.Millisecond)
		if err := worker.core.Names().Unregister(ctx, "ledger"); err != nil {
			return err
		}
		if _, known := worker.core.Names().WhereIs("ledger"); known {
			return errors.New("the name is still there")
		}
		return nil
	}))
}

func TestAThinMemberOpensNoDictionary(t *testing.T) {
	passes(t, thinShop, "", atRest(func(c *Cluster) error {
		_, err := c.named("worker1").core.Groups.Open("own", genleader.Config{Behaviour: gdict.New().Behaviour()}, func(*genleader.Group) {})
		if err == nil || !strings.Contains(err.Error(), "worker1 is a thin member") {
			return fmt.Errorf("opening a group: %w", err)
		}
		return nil
	}))
}

func TestAThinProcessOfATypeThatIsNotThinIsRefused(t *testing.T) {
	passes(t, strings.Replace(thinShop, "web: {open: true, thin: true}", "web: {open: true}", 1), "", atRest(func(c *Cluster) error {
		ctx, leader := context.Background(), c.run.leader()
		petition := func(openType string) string {
			request := fmt.Sprintf(`{"member": "new/1", "addr": "new:1", "type": %q, "thin": true}`, openType)
			answer, _ := leader.core.Petitioned(ctx, "new", []byte(request), func(string) bool { return true })
			return string(answer)
		}
		if answer := petition("web"); !strings.Contains(answer, "apply the file first") {
			return fmt.Errorf("a thin process of a type that is not thin: %s", answer)
		}
		return nil
	}))
}

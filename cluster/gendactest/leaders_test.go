package gendactest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

const (
	oneTill       = slowTiming + "cluster: shop\napplications: {till: {}}\ngroups: [{name: till, run: [till]}]\n"
	threeNamed    = oneTill + "members: {m1: {}, m2: {}, m3: {}}"
	serversAndOne = oneTill + "member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true, max: 1, forget_after: 6s}}"
)

// A scene drives a cluster at rest by hand.
type scene struct {
	*Cluster
	t   *testing.T
	ctx context.Context
}

func inScene(t *testing.T, text string, do func(scene), options ...Option) {
	t.Helper()
	passes(t, text, "", append(options, atRest(func(c *Cluster) error {
		do(scene{c, t, context.Background()})
		return nil
	}))...)
}

// wants checks that the text of a value has a part. "<nil>" is that of no error.
func (s scene) wants(got any, part string) {
	s.t.Helper()
	if !strings.Contains(fmt.Sprint(got), part) {
		s.t.Errorf("got %v, want %s", got, part)
	}
}

func (s scene) is(err, want error) {
	s.t.Helper()
	if !errors.Is(err, want) {
		s.t.Errorf("got %v, want %v", err, want)
	}
}

// restart ends members, and starts them with a release that declares a group, or none.
func (s scene) restart(end func(*Member), release genleader.Declaration, names ...string) {
	for _, name := range names {
		end(s.named(name))
	}
	for _, name := range names {
		<-s.run.member(name).core.Done()
	}
	time.Sleep(restartTime)
	s.run.leaders = nil
	if release != nil {
		s.run.leaders = []genleader.Declaration{release}
	}
	for _, name := range names {
		s.run.begin(name, s.run.member(name).file)
	}
	time.Sleep(8 * time.Second)
}

func cutPower(m *Member) { m.die(poweredOff) }

func (s scene) ready(name string) error {
	return errors.Join(s.named(name).core.Ready(s.ctx), s.named(name).core.Groups.JudgeListed().Err)
}

func (s scene) losses(name string) string {
	return fmt.Sprint(s.named(name).core.Control().OkToStop(s.ctx, name))
}

const noLosses = "[] <nil>"

func opener(m *Member) func(string, genleader.Config) (*genleader.Group, error) {
	return func(name string, cfg genleader.Config) (*genleader.Group, error) {
		return m.core.Groups.Open(name, cfg, func(*genleader.Group) {})
	}
}

// A guestBook has the processes that have called and are not gone.
type guestBook struct {
	genleader.Defaults
	guests []string
}

var guests = genleader.Of("guests", func() genleader.Behaviour { return &guestBook{} })

func (*guestBook) HandleLeaderCall(e *genleader.Election, from genleader.From, request []byte) genleader.Answer {
	switch string(request) {
	case "panic":
		e.Broadcast([]byte("+nobody"))
		panic("boom")
	case "later":
		e.Reply(from, []byte(from.Member.String()))
		return genleader.NoReply()
	case "large":
		return genleader.Broadcast(make([]byte, 32<<20))
	}
	return genleader.Broadcast([]byte("+" + from.Member.String()))
}

func (*guestBook) HandleDown(_ *genleader.Election, who genleader.Member, _ error) genleader.Answer {
	return genleader.Broadcast([]byte("-" + who.String()))
}

func (b *guestBook) FromLeader(_ *genleader.Election, msg []byte) []byte {
	b.guests = slices.DeleteFunc(b.guests, func(guest string) bool { return guest == string(msg[1:]) })
	if msg[0] == '+' {
		b.guests = append(b.guests, string(msg[1:]))
	}
	return nil
}

func (b *guestBook) HandleCall(*genleader.Election, any) (any, error) {
	return fmt.Sprint(len(b.guests), " guests"), nil
}

// HandleCast hangs until a channel is closed.
func (*guestBook) HandleCast(_ *genleader.Election, over any) { <-over.(chan struct{}) }

func (b *guestBook) Snapshot() (genleader.Image, error) {
	data, err := json.Marshal(b.guests)
	return bytes.NewReader(data), err
}

func (b *guestBook) Restore(r io.Reader) (func(), error) {
	var read []string
	err := json.NewDecoder(r).Decode(&read)
	return func() { b.guests = read }, err
}

func (s scene) signAll() {
	s.t.Helper()
	for _, m := range s.Members() {
		_, err := guests.Call(s.ctx, m.System(), nil)
		s.is(err, nil)
	}
}

func (s scene) guestsAt(name string) string {
	return fmt.Sprint(guests.Read(s.ctx, s.named(name).System(), nil))
}

func TestADeclaredGroupOutlastsPanicsAndReportsNoLivingProcess(t *testing.T) {
	for _, options := range [][]Option{{Leaders(guests)}, {Leaders(guests), InMemory()}} {
		inScene(t, serversAndOne, func(s scene) {
			s.signAll()
			for range 3 {
				_, err := guests.Call(s.ctx, s.named("worker1").System(), []byte("panic"))
				s.is(err, genleader.ErrLeaderStopped)
			}
			time.Sleep(5 * time.Second)
			for _, m := range s.Members() {
				s.wants(s.guestsAt(m.Name()), "4 guests")
				reply, _ := guests.Call(s.ctx, m.System(), []byte("later"))
				s.wants(string(reply), m.core.Self().String())
				s.is(s.ready(m.Name()), nil)
			}
		}, options...)
	}
}

func TestEveryProcessThatIsGoneIsReported(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		s.signAll()
		s.restart((*Member).leave, guests, "server1", "server2", "server3")
		s.wants(s.guestsAt("worker1"), "1 guests")
		s.signAll()
		s.restart(cutPower, guests, "server1", "server2", "server3")
		s.wants(s.guestsAt("worker1"), "1 guests")
		cutPower(s.named("worker1"))
		time.Sleep(4 * time.Second)
		s.wants(s.guestsAt("server1"), "1 guests") // it is only silent
		time.Sleep(12 * time.Second)
		s.wants(s.guestsAt("server1"), "0 guests")
	}, Leaders(guests))
}

func TestAnActorSpawnsAGroupAgainAndAgain(t *testing.T) {
	inScene(t, oneTill+"members: {m1: {}}", func(s scene) {
		system := s.named("m1").System()
		for _, want := range []string{"0 guests", "1 guests"} {
			pid := system.Root.Spawn(guests.Props())
			time.Sleep(5 * time.Second)
			s.wants(fmt.Sprint(process.Call[string](s.ctx, system, pid, "count")), want)
			s.wants(fmt.Sprint(guests.PID(system)), pid.GetId())
			s.signAll()
			for _, request := range [][]byte{[]byte("large"), make([]byte, 40<<20)} {
				_, err := process.Call[[]byte](s.ctx, system, pid, request)
				s.is(err, genleader.ErrTooLarge)
			}
			s.is(system.Root.StopFuture(pid).Wait(), nil)
		}
		_, err := guests.Call(s.ctx, system, nil)
		s.is(err, genleader.ErrStopped)
	})
}

// A doorman keeps a group as its child, and crashes over any call.
type doorman struct{ genserver.Defaults }

func (doorman) Init(ctx *genserver.Context) error {
	ctx.Spawn(guests.Props())
	return nil
}

func (doorman) HandleCall(*genserver.Context, genserver.From, any) genserver.Return { panic("boom") }

func TestAServerThatSpawnsAGroupRestarts(t *testing.T) {
	inScene(t, oneTill+"members: {m1: {}}", func(s scene) {
		system := s.named("m1").System()
		props := genserver.Props(func() genserver.Server { return doorman{} }, genserver.WithName("doorman"))
		tree := system.Root.Spawn(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "doorman", Props: props}}}))
		time.Sleep(5 * time.Second)
		s.signAll()
		pid, _ := process.WhereIs(system, "doorman")
		s.wants(fmt.Sprint(process.Call[any](s.ctx, system, pid, 0)), "boom")
		time.Sleep(5 * time.Second)
		s.wants(s.guestsAt("m1"), "1 guests")
		s.is(system.Root.StopFuture(tree).Wait(), nil)
	})
}

func TestAGroupThatIsNotDeclaredHearsOfAForgottenMachine(t *testing.T) {
	inScene(t, oneTill+"member_types: {worker: {open: true, forget_after: 6s}}", func(s scene) {
		var group *genleader.Group
		for _, m := range s.Members() {
			group, _ = opener(m)("guests", genleader.Config{Behaviour: &guestBook{}})
			_, err := group.LeaderCall(s.ctx, nil)
			s.is(err, nil)
		}
		time.Sleep(20 * time.Second)
		cutPower(s.named("worker1"))
		time.Sleep(25 * time.Second)
		s.wants(fmt.Sprint(group.Call(s.ctx, nil)), "4 guests")
	})
}

// A logCount counts the lines of a log that have a part.
type logCount struct {
	atomic.Int32
	part string
}

func (w *logCount) Write(line []byte) (int, error) {
	w.Add(int32(bytes.Count(line, []byte(w.part))))
	return len(line), nil
}

func TestTheWarningsOfRaftAreLogged(t *testing.T) {
	warnings := logCount{part: "raft warns"}
	passes(t, threeNamed, "1s isolate m1 for 6s", Logs(&warnings))
	if warnings.Load() == 0 {
		t.Error("a leader has lost its quorum, and nothing of Raft is logged")
	}
}

var errSoldOut = errors.New("sold out")

func seatsUpTo(most int) func(*[]string, string) (int, error) {
	return func(seats *[]string, buyer string) (int, error) {
		if len(*seats) >= most {
			return 0, fmt.Errorf("%s: %w", buyer, errSoldOut)
		}
		*seats = append(*seats, buyer)
		return len(*seats), nil
	}
}

func TestAThinMemberCallsCastsAndReads(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		seats := replicated.Of("seats", seatsUpTo(3))
		var thin *actor.ActorSystem // the last member's
		for _, m := range s.Members() {
			m.System().Root.Spawn(seats.Props())
			_, err := seats.Group(s.ctx, m.System())
			s.is(err, nil)
			thin = m.System()
		}
		s.is(errors.Join(seats.Cast(s.ctx, thin, "a"), seats.Cast(s.ctx, thin, "b")), nil)
		s.is(seats.Read(s.ctx, thin, func(*[]string) {}), nil) // the next read must replace this copy
		s.wants(fmt.Sprint(seats.Call(s.ctx, thin, "c")), "3 <nil>")
		_, err := seats.Call(s.ctx, thin, "d")
		s.is(err, errSoldOut)
		s.is(seats.Read(s.ctx, thin, func(seats *[]string) { s.wants(*seats, "[a b c]") }), nil)
		for _, m := range s.Members()[:3] {
			s.is(m.core.Groups.Leave(s.ctx), nil)
		}
		_, err = seats.Call(s.ctx, thin, "e")
		s.is(err, genleader.ErrNoLeader)
		s.is(err, context.DeadlineExceeded)
	})
}

func TestAThinCallWhoseAnswerIsLostIsNotRepeated(t *testing.T) {
	var doomed atomic.Pointer[Member]
	counter := replicated.Of("counter", func(calls *int, _ bool) (int, error) {
		if leader := doomed.Swap(nil); leader != nil {
			leader.die(killed)
		}
		*calls++
		return *calls, nil
	})
	inScene(t, serversAndOne, func(s scene) {
		doomed.Store(s.named(s.named("server1").core.Groups.Find("counter").View().Leader.Name))
		_, err := counter.Call(s.ctx, s.named("worker1").System(), true)
		s.is(err, genleader.ErrUncertain)
		s.wants(fmt.Sprint(counter.Call(s.ctx, s.named("worker1").System(), true)), "2 <nil>")
	}, Leaders(counter))
}

func TestAThinMemberLeavesASilentLeader(t *testing.T) {
	seats := replicated.Of("seats", seatsUpTo(3))
	inScene(t, serversAndOne, func(s scene) {
		thin := s.named("worker1").System()
		s.wants(fmt.Sprint(seats.Call(s.ctx, thin, "a")), "1 <nil>")
		leader := s.named("server1").core.Groups.Find("seats").View().Leader.Name
		var ways []way
		for _, m := range s.Members() {
			ways = append(ways, way{leader, m.Name()}, way{m.Name(), leader})
		}
		defer s.run.net.impair(condition{stalls: 1}, ways...)()
		ctx, cancel := context.WithTimeout(s.ctx, 6*time.Second)
		defer cancel()
		read := make(chan error)
		go func() { read <- seats.Read(ctx, thin, func(*[]string) {}) }()
		_, err := seats.Call(ctx, thin, "b")
		s.is(err, genleader.ErrUncertain)
		s.is(<-read, nil)
		s.wants(fmt.Sprint(seats.Call(ctx, thin, "c")), "2 <nil>")
	}, Leaders(seats))
}

func TestAThinProcessThatHasOnlyCastIsReported(t *testing.T) {
	seats := replicated.Of("seats", seatsUpTo(3)).OnDown(func(who genleader.Member) string { return who.Name })
	inScene(t, serversAndOne, func(s scene) {
		s.is(seats.Cast(s.ctx, s.named("worker1").System(), "a"), nil)
		time.Sleep(time.Second)
		cutPower(s.named("worker1"))
		time.Sleep(16 * time.Second)
		s.is(seats.Read(s.ctx, s.named("server1").System(), func(seats *[]string) { s.wants(*seats, "[a worker1]") }), nil)
	}, Leaders(seats))
}

func TestAReleaseRewritesNoHistory(t *testing.T) {
	three, five := replicated.Of("seats", seatsUpTo(3)), replicated.Of("seats", seatsUpTo(5))
	both, all := replicated.Of("seats", seatsUpTo(3), seatsUpTo(5)), []string{"m1", "m2", "m3"}
	sell := func(s scene, buyers string) (sold string) {
		system := s.named("m2").System()
		for _, buyer := range buyers {
			_, _ = three.Call(s.ctx, system, string(buyer))
		}
		time.Sleep(time.Second)
		if err := three.Read(s.ctx, system, func(seats *[]string) { sold = fmt.Sprint(*seats) }); err != nil {
			return err.Error()
		}
		return sold
	}
	inScene(t, threeNamed, func(s scene) {
		s.wants(sell(s, "abcdef"), "[a b c]")
		s.restart(cutPower, five, all...)
		s.wants(sell(s, ""), genleader.ErrDiverged.Error())
		s.wants(s.named("m1").core.Status().Alarms, model.AlarmGroupDiverged)
		s.is(s.ready("m1"), genleader.ErrDiverged)
		s.restart((*Member).leave, three, all...)
		s.wants(sell(s, ""), "[a b c]")
		s.restart((*Member).leave, five, all...)
		s.wants(sell(s, ""), "[a b c]")

		s.restart((*Member).leave, three, all...)
		s.restart((*Member).leave, both, "m1", "m2")
		s.is(s.named("m1").core.Groups.Find("seats").TransferLeadership(s.ctx, "m1"), nil)
		s.wants(sell(s, "g"), "[a b c]")
		s.restart((*Member).leave, both, "m3")
		s.wants(sell(s, "h"), "[a b c h]")
		s.restart(cutPower, both, all...)
		s.wants(sell(s, ""), "[a b c h]")
		s.restart((*Member).leave, three, "m3")
		s.wants(s.ready("m3"), "runs version 2")
	}, Leaders(three))
}

func TestAReplicaThatDiffersStopsServingUntilItIsEmptied(t *testing.T) {
	three := replicated.Of("seats", seatsUpTo(3))
	inScene(t, threeNamed, func(s scene) {
		sell := func(name string) string { return fmt.Sprint(three.Call(s.ctx, s.named(name).System(), name)) }
		s.restart((*Member).leave, replicated.Of("seats", seatsUpTo(0)), "m3")
		s.wants(sell("m1"), "1 <nil>")
		time.Sleep(2 * time.Second)
		s.wants(sell("m3"), genleader.ErrDiverged.Error())
		s.wants(s.named("m1").core.Status().Alarms, "differs from the leader's: m3")
		s.wants(s.losses("m2"), `Raft group "seats"`)
		s.wants(s.losses("m3"), noLosses)
		s.restart(func(m *Member) { cutPower(m); delete(s.run.drives, m.Name()) }, three, "m3")
		s.wants(sell("m3"), "2 <nil>")
	}, Leaders(three))
}

func TestAVoterThatIsEndingDoesNotCountAsServing(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		s.wants(s.losses("server2"), noLosses)
		s.named("server1").core.Groups.Close()
		losses, err := s.named("server3").core.Control().OkToStop(s.ctx, "server2")
		s.is(err, nil)
		s.wants(losses, `Raft group "tickets": 1 of its 3 voters`)
	}, Leaders(tickets))
}

func TestTheGatesCountTheVotersOfEachGroup(t *testing.T) {
	type retyped []ticket
	for want, release := range map[string]genleader.Declaration{
		"cannot read the state": replicated.Of("tickets", func(*retyped, purchase) (ticket, error) { return ticket{}, nil }).Kind, // without the gate for types
		"has not opened it":     nil,
	} {
		inScene(t, serversAndOne, func(s scene) {
			s.wants(s.losses("server2"), noLosses)
			s.restart((*Member).leave, release, "server1")
			time.Sleep(5 * time.Second)
			s.wants(s.ready("server1"), want)
			s.wants(s.losses("server2"), `Raft group "tickets": 1 of its 3 voters`)
			worker := s.named("worker1").core
			s.wants(worker.Status().Alarms, model.AlarmGroupDegraded)
			s.wants(fmt.Sprint(worker.Control().Foresee(s.ctx, admin.Supposition{Lost: []string{"server2"}})), model.AlarmGroupUnavailable)
			s.wants(fmt.Sprint(worker.Control().Foresee(s.ctx, admin.Supposition{Survival: true})), "server3 would stop the Raft group")
			_, _, err := s.named("server1").core.Groups.Backup(s.ctx, "tickets", true)
			s.is(err, nil)

			s.is(worker.Groups.Retire(s.ctx, "other"), admin.ErrGroupNotOpen)
			s.is(worker.Groups.Retire(s.ctx, "tickets"), nil)
			time.Sleep(time.Second)
			s.is(s.ready("server1"), nil)
			s.wants(s.losses("server2"), noLosses)
			s.restart((*Member).leave, tickets, "server1")
			s.wants(worker.Groups.Listed(), "tickets")
		}, Leaders(tickets))
	}
}

func TestAReleaseAddsAGroupBesideAWitnessThatLacksIt(t *testing.T) {
	inScene(t, oneTill+"members: {arbiter: {witness: true}, m1: {}, m2: {}}", func(s scene) {
		for _, name := range []string{"m1", "m2"} {
			s.wants(s.losses(name), noLosses)
			s.restart((*Member).leave, tickets, name)
			s.is(s.ready(name), nil)
		}
		pid, _ := tickets.PID(s.named("m2").System())
		_, err := process.Call[ticket](s.ctx, s.named("m2").System(), pid, purchase{Buyer: 1})
		s.is(errors.Join(err, s.ready("arbiter")), nil)
		s.wants(s.losses("m1"), "1 of its 2 voters would serve it (not m1); for a third voter, run the program")

		cutPower(s.named("m2"))
		time.Sleep(8 * time.Second)
		_, err = s.named("m1").core.Control().Apply(s.ctx, parse(t, oneTill+"members: {arbiter: {witness: true}, m1: {}}"), admin.ApplyOptions{DryRun: true})
		s.is(err, admin.ErrLosesMajority)
		s.wants(err, "gendac group retire tickets")
	})
}

func TestARemovedMemberStaysUntilEachGroupVotesWithoutIt(t *testing.T) {
	const script = "seed 89\n2.58s remove a1\n3s upgrade b1 for 200ms\n5s upgrade c1 for 200ms\n7.58s remove active:db"
	o := &boxOffice{}
	Run(t, parse(t, strings.Replace(ticketSite, "MEMBERS", ticketMembers[2], 1)), services(), Replay(script), Operations(), Within(12*time.Second),
		Leaders(tickets), UpgradeLeaders(dearerTickets), Before(o.begin), Load(500*time.Millisecond, o.sell), Invariant("tickets", o.audit))
}

type atomicCounter struct {
	genleader.Defaults
	sold atomic.Int64
}

func (c *atomicCounter) FromLeader(*genleader.Election, []byte) []byte {
	return fmt.Append(nil, c.sold.Add(1))
}

func TestAGroupThatCannotRunIsRefusedAtTheStart(t *testing.T) {
	for want, declared := range map[string][]genleader.Declaration{
		"leaves Snapshot":   {genleader.Of("g", func() genleader.Behaviour { return &atomicCounter{} })},
		"New is nil":        {genleader.Of("g", nil)},
		"a name has 1 to":   {genleader.Of("", guests.New)},
		"the cluster's own": {genleader.Of("gendac.g", guests.New)},
		"declared twice":    {tickets, dearerTickets},
		"is nil":            {nil},
	} {
		_, err := defaults([]Option{Leaders(declared...)}).scripts(parse(t, threeNamed), app.Registry{"till": newTill})
		scene{t: t}.wants(err, want)
	}
}

func TestAProgramWithOnlyLeadersRehearsesARelease(t *testing.T) {
	o := &boxOffice{}
	Run(t, parse(t, slowTiming+"cluster: shop\nmembers: {m1: {}, m2: {}, m3: {}}"), nil, Seeds(1), Leaders(tickets), UpgradeLeaders(dearerTickets),
		Load(time.Second, o.sell), Before(o.begin), Invariant("tickets", o.audit))
}

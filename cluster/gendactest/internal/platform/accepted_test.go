package platform_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

var (
	firstSum = flag.Uint64("first-sum", 1, "the first seed of TestEveryMessageIsHandledOnceOrAccountedFor")
	sums     = flag.Uint64("sums", 8, "how many seeds it plays")
)

// A tally has what has become of numbered messages.
type tally struct {
	mu      sync.Mutex
	sent    int64
	handled map[int64]int
	refused map[int64]bool // as a dead letter, or by an error
	poison  map[int64]bool // these panic in the first handler that gets them
	order   []int64
	takes   time.Duration
}

func newTally() *tally {
	return &tally{handled: map[int64]int{}, refused: map[int64]bool{}, poison: map[int64]bool{}}
}

func (t *tally) with(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
}

func (t *tally) next(isPoison bool) (msg *wrapperspb.Int64Value) {
	t.with(func() {
		t.sent++
		t.poison[t.sent], msg = isPoison, wrapperspb.Int64(t.sent)
	})
	return msg
}

func (t *tally) screen(msg *wrapperspb.Int64Value) {
	var isPoison bool
	t.with(func() { isPoison = t.poison[msg.GetValue()] })
	if isPoison {
		t.with(func() { t.handled[msg.GetValue()]++ })
		panic("poison")
	}
}

func (t *tally) handle(msg *wrapperspb.Int64Value) {
	t.screen(msg)
	var takes time.Duration
	t.with(func() {
		t.handled[msg.GetValue()]++
		t.order, takes = append(t.order, msg.GetValue()), t.takes
	})
	time.Sleep(takes)
}

func (t *tally) Receive(ctx actor.Context) {
	if msg, is := ctx.Message().(*wrapperspb.Int64Value); is {
		t.handle(msg)
		if ctx.Sender() != nil {
			ctx.Respond(msg)
		}
	}
}

// forwarder passes its messages on to one child.
func (t *tally) forwarder(child *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch msg := ctx.Message().(type) {
		case *actor.Started:
			ctx.Spawn(child)
		case *wrapperspb.Int64Value:
			t.screen(msg)
			ctx.Forward(ctx.Children()[0])
		}
	})
}

type tallyServer struct {
	genserver.Defaults
	*tally
}

func (s tallyServer) HandleInfo(_ *genserver.Context, msg any) genserver.Return {
	s.handle(msg.(*wrapperspb.Int64Value))
	return genserver.NoReply()
}

func (s tallyServer) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	s.HandleInfo(ctx, req)
	return genserver.Reply(req)
}

type tallyApp struct {
	app.Defaults
	tally *tally
}

func (tallyApp) Start(*app.Context, app.Start) error { return nil }

func (a tallyApp) Receive(_ *app.Context, msg any) {
	if call, is := msg.(*process.Request); is {
		a.tally.handle(call.Body.(*wrapperspb.Int64Value))
		process.Respond(call.From, call.Body, nil)
		return
	}
	a.tally.handle(msg.(*wrapperspb.Int64Value))
}

// pairs are the kinds of application that a tally can be.
func (t *tally) pairs() []program.Group {
	worker := actor.PropsFromFunc(t.Receive)
	server := genserver.Props(func() genserver.Server { return tallyServer{tally: t} })
	below := func(child *actor.Props) *actor.Props {
		return supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "front", Props: app.TakesCalls(child)}}})
	}
	pairs := []program.Group{program.Pair("till", func() app.App { return tallyApp{tally: t} })}
	for _, tree := range []*actor.Props{worker, server, t.forwarder(worker), t.forwarder(t.forwarder(worker)), below(worker), below(server), below(t.forwarder(worker))} {
		pairs = append(pairs, program.Pair("till", tree))
	}
	return pairs
}

// watchDeadLetters is called again after a member has started.
func (t *tally) watchDeadLetters(c *cell, watched map[*actor.ActorSystem]bool) {
	for _, p := range c.Running() {
		if watched[p.System] {
			continue
		}
		watched[p.System] = true
		p.System.EventStream.Subscribe(func(ev any) {
			if letter, is := ev.(*actor.DeadLetterEvent); is {
				if msg, is := letter.Message.(*wrapperspb.Int64Value); is {
					t.with(func() { t.refused[msg.GetValue()] = true })
				}
			}
		})
	}
}

var droppedMessages = regexp.MustCompile(`(\d+) messages`)

// stopWithError is SIGTERM, and returns what decides the exit status.
func stopWithError(c *cell, name string) error {
	p, _ := c.process(name)
	delete(c.installed, name)
	result := make(chan error, 1)
	go func() { result <- p.Stop(context.Background(), false) }()
	time.Sleep(time.Nanosecond)
	c.Stop(name)
	return <-result
}

// plannedStops end the active's role in each planned way, and return the error of their command.
var plannedStops = []func(*cell) error{
	func(c *cell) error { return wish(c, model.Wish{What: model.Move, Unit: tillUnit}) },
	func(c *cell) error { return wish(c, model.Wish{What: model.Restart, Unit: tillUnit}) },
	func(c *cell) error { return wish(c, model.Wish{What: model.Drain, Member: activeOf(c, tillUnit)}) },
	func(c *cell) error { return wish(c, model.Wish{What: model.Halt, Unit: tillUnit}) },
	func(c *cell) error {
		name := activeOf(c, tillUnit)
		err := stopWithError(c, name)
		time.Sleep(time.Second)
		c.start(name, former)
		return err
	},
}

// wish waits for a wish, and takes it back if it stands.
func wish(c *cell, w model.Wish) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	control := c.Running()[0].Control()
	w, err := control.Do(ctx, w)
	if w.What == model.Drain || w.What == model.Halt {
		c.want(control.End(ctx, w) == nil, "%s is not taken back", w.Subject())
	}
	return err
}

func TestEveryMessageIsHandledOnceOrAccountedFor(t *testing.T) {
	long.Test(t)
	for seed := *firstSum; seed < *firstSum+*sums; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random, sum := rand.New(rand.NewPCG(seed, 1)), newTally()
			pairs := sum.pairs()
			playCell(t, withTill(pairs[seed%uint64(len(pairs))].On("worker")), idle, steady, func(c *cell) {
				watched := map[*actor.ActorSystem]bool{}
				for range 3 {
					sum.watchDeadLetters(c, watched)
					playOneStop(c, sum, random)
				}
			})
		})
	}
}

// playOneStop sends a backlog, and goes on sending and calling during a planned stop. Only a panic may cost messages without failing that.
func playOneStop(c *cell, sum *tally, random *rand.Rand) {
	from := c.Running()[random.IntN(len(servers))]
	target, _ := from.Active("till")
	takes := []time.Duration{0, 30 * time.Millisecond, 300 * time.Millisecond}[random.IntN(3)]
	backlog, hasPoison, first := random.IntN(130), random.IntN(3) == 0, sum.sent+1
	sum.with(func() { sum.takes = takes })
	poisonAt := random.IntN(backlog + 20)
	var calls sync.WaitGroup
	send := func(n int) {
		msg := sum.next(hasPoison && n == poisonAt)
		if n%10 != 9 {
			from.System.Root.Send(target.Router(), msg)
			return
		}
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
			defer cancel()
			if _, err := active.Call[any](ctx, target, msg); err != nil {
				sum.with(func() {
					sum.refused[msg.GetValue()] = true
					c.want(errors.Is(err, active.ErrUncertain) || sum.handled[msg.GetValue()] == 0, "call %d was handled, and has got %v", msg.GetValue(), err)
				})
			}
		})
	}
	for n := range backlog {
		send(n)
	}
	time.Sleep(time.Duration(random.IntN(200)) * time.Millisecond)
	calls.Go(func() {
		for n := range 20 {
			send(backlog + n)
			time.Sleep(20 * time.Millisecond)
		}
	})
	stop := random.IntN(len(plannedStops))
	err := plannedStops[stop](c)
	sum.with(func() { sum.takes = 0 })
	calls.Wait()
	c.pass(3 * time.Second)
	counted := 0
	if found := droppedMessages.FindStringSubmatch(fmt.Sprint(err)); found != nil {
		counted, _ = strconv.Atoi(found[1])
	}
	scene := fmt.Sprintf("stop %d, %d messages of %v, poison %t: %v", stop, backlog, takes, hasPoison, err)
	sum.with(func() {
		unhandled := 0
		for n := first; n <= sum.sent; n++ {
			c.want(sum.handled[n] == 1 || (sum.handled[n] == 0 && sum.refused[n]), "%s: message %d was handled %d times", scene, n, sum.handled[n])
			unhandled += 1 - sum.handled[n]
		}
		mayFail := hasPoison || time.Duration(backlog+20)*takes > 30*time.Second
		c.want(hasPoison || unhandled <= counted, "%s: %d messages were not handled", scene, unhandled)
		c.want(err == nil || mayFail, "%s", scene)
	})
}

func TestAMemberThatLosesWorkInItsStopSaysSo(t *testing.T) {
	long.Test(t)
	sum := newTally()
	sum.takes = time.Second
	playCell(t, withTill(program.Pair("till", sum.forwarder(actor.PropsFromFunc(sum.Receive))).DrainTimeout(4500*time.Millisecond).On("worker")), idle, steady, func(c *cell) {
		from := c.Running()[0]
		target, _ := from.Active("till")
		for stop, planned := range plannedStops {
			for jobs, want := range map[int]string{3: "<nil>", 10: "5 messages"} {
				for range jobs {
					from.System.Root.Send(target.Router(), sum.next(false))
				}
				time.Sleep(100 * time.Millisecond)
				err := planned(c)
				c.want(strings.Contains(fmt.Sprint(err), want), "stop %d with %d jobs: %v", stop, jobs, err)
				c.pass(3 * time.Second)
			}
		}
	})
}

func TestTheDrainComesOnTopOfAShortStopTimeout(t *testing.T) {
	long.Test(t)
	sum := newTally()
	sum.takes = time.Second
	short := program.Pair("till", sum.forwarder(actor.PropsFromFunc(sum.Receive))).Hold().On("worker") // Hold has a stop_timeout of 5 s
	way := wayOf(func(c *code) []program.Group { return []program.Group{ledgerPair(c).Hold(), short} })
	playCell(t, way, idle, steady, func(c *cell) {
		from := c.Running()[0]
		target, _ := from.Active("till")
		for stop, planned := range plannedStops {
			for range 28 {
				from.System.Root.Send(target.Router(), sum.next(false))
			}
			time.Sleep(100 * time.Millisecond)
			err := planned(c)
			c.want(err == nil, "stop %d: %v", stop, err)
			c.pass(3 * time.Second)
		}
		sum.wantAllInOrder(c)
	})
}

func (t *tally) wantAllInOrder(c *cell) {
	t.with(func() {
		for i, n := range t.order {
			c.want(n == int64(i+1), "message %d has come in the place of %d", n, i+1)
		}
		c.want(int64(len(t.order)) == t.sent, "%d of %d messages have arrived", len(t.order), t.sent)
	})
}

func TestARouterKeepsItsMessagesThroughAFailover(t *testing.T) {
	long.Test(t)
	sum := newTally()
	pair := program.Pair("till", actor.PropsFromFunc(sum.Receive)).Hold().On("worker") // so the failover takes over 8 s
	playCell(t, withTill(pair), idle, steady, func(c *cell) {
		from, silent := c.Running()[0], activeOf(c, tillUnit)
		target, _ := from.Active("till")
		from.System.Root.Send(target.Router(), sum.next(false))
		time.Sleep(100 * time.Millisecond)
		delete(c.installed, silent)
		c.PowerOff(silent)
		began := time.Now()
		time.Sleep(1500 * time.Millisecond) // what is sent until the router notices the silence is lost
		for activeOf(c, tillUnit) == silent && time.Since(began) < time.Minute {
			for range 20 { // more in all than wait while nobody is active
				from.System.Root.Send(target.Router(), sum.next(false))
			}
			time.Sleep(100 * time.Millisecond)
		}
		c.want(time.Since(began) > 6*time.Second, "the failover has taken only %v", time.Since(began))
		c.start(silent, former)
		c.pass(3 * time.Second)
		sum.wantAllInOrder(c)
	})
}

func TestAPlannedStopWaitsForTheAnswerToAFuture(t *testing.T) {
	long.Test(t)
	answersLater := actor.PropsFromFunc(func(ctx actor.Context) {
		if msg, is := ctx.Message().(*wrapperspb.Int64Value); is {
			provider := actor.NewFuture(ctx.ActorSystem(), 3*time.Second)
			ctx.ReenterAfter(provider, func(any, error) { ctx.Respond(msg) })
		}
	})
	playCell(t, withTill(program.Pair("till", answersLater).On("worker")), idle, steady, func(c *cell) {
		for _, isFar := range []bool{false, true} {
			from, _ := c.process(activeOf(c, tillUnit))
			if isFar {
				from = c.Running()[0]
			}
			target, _ := from.Active("till")
			future := from.System.Root.RequestFuture(target.Router(), wrapperspb.Int64(1), 20*time.Second)
			time.Sleep(100 * time.Millisecond)
			began := time.Now()
			c.do(model.Wish{What: model.Move, Unit: tillUnit})
			took, err := time.Since(began), future.Wait()
			c.want(err == nil && took < 4*time.Second, "from another member: %t: %v after a move of %v", isFar, err, took)
			c.pass(time.Second)
		}
	})
}

// A delivery is a batch of events as PubSub sends it. It is no protobuf message.
type delivery []any

func (d delivery) GetMessages() []any              { return d }
func (delivery) GetAutoResponse(actor.Context) any { return "delivered" }

func TestTheEventsOfATopicFollowAMove(t *testing.T) {
	long.Test(t)
	sum := newTally()
	playCell(t, withTill(program.Pair("till", actor.PropsFromFunc(sum.Receive)).On("worker")), idle, steady, func(c *cell) {
		from, _ := c.process(activeOf(c, tillUnit))
		from.System.ProcessRegistry.Add(from.System.DeadLetter, "$pubsub-delivery")
		target, _ := from.Active("till")
		for range 3 {
			err := from.System.Root.RequestFuture(target.Router(), delivery{sum.next(false), sum.next(false)}, time.Second).Wait()
			c.want(err == nil, "a delivery: %v", err)
			c.do(model.Wish{What: model.Move, Unit: tillUnit})
			c.pass(time.Second)
		}
		sum.wantAllInOrder(c)
	})
}

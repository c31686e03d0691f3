package platform_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

// Scenes of planned moves.

var tillUnit = model.Unit{Group: "till"}

// withTill declares a group beside the ledger.
func withTill(till program.Group) way {
	return wayOf(func(c *code) []program.Group { return []program.Group{ledgerPair(c), till} })
}

// A till writes each call and each message to the dictionary, under the context of its role.
type till struct {
	t        *testing.T
	calls    sync.Map     // the ids of the calls that were handled
	messages atomic.Int64 // the number of the latest message
}

func (a *till) Receive(ctx actor.Context) {
	write := func() {
		time.Sleep(5 * time.Millisecond)
		role := app.From(ctx)
		if _, err := role.Dict().Store(role, "till", nil); err != nil {
			a.t.Errorf("the write of %v: %v", ctx.Message(), err)
		}
	}
	switch msg := ctx.Message().(type) {
	case *wrapperspb.StringValue:
		if _, isDouble := a.calls.LoadOrStore(msg.GetValue(), true); isDouble {
			a.t.Errorf("call %s is handled twice", msg.GetValue())
		}
		write()
		ctx.Respond(msg)
	case *wrapperspb.Int64Value:
		if before := a.messages.Swap(msg.GetValue()); msg.GetValue() != before+1 {
			a.t.Errorf("message %d follows %d", msg.GetValue(), before)
		}
		write()
	case *actor.Stopping:
		time.Sleep(time.Duration(app.From(ctx).Epoch()%2) * 100 * time.Millisecond)
	}
}

// customers are 16 callers and a sender on one member. Sent numbers the messages.
func customers(c *cell, member string, pause time.Duration, sent *atomic.Int64) (stop func()) {
	from, _ := c.process(member)
	target, err := from.Active(tillUnit.Group)
	c.want(err == nil, "%v", err)
	var isOver atomic.Bool
	var all sync.WaitGroup
	for caller := range 16 {
		all.Go(func() {
			for ; !isOver.Load(); time.Sleep(pause * time.Duration(4+caller)) {
				if _, err := active.Call[any](context.Background(), target, wrapperspb.String(fmt.Sprint(caller, time.Now()))); err != nil {
					c.t.Errorf("a call from %s: %v", member, err)
				}
			}
		})
	}
	all.Go(func() {
		for ; !isOver.Load(); time.Sleep(pause) {
			from.System.Root.Send(target.Router(), wrapperspb.Int64(sent.Add(1)))
		}
	})
	return func() {
		isOver.Store(true)
		all.Wait()
		time.Sleep(time.Second)
	}
}

func TestCallersNoticeNoPlannedMove(t *testing.T) {
	long.Test(t)
	a := &till{t: t}
	playCell(t, withTill(program.Pair("till", actor.PropsFromFunc(a.Receive)).On("worker")), idle, steady, func(c *cell) {
		var sent atomic.Int64
		for _, member := range []string{"server1", "worker1"} {
			stop := customers(c, member, 25*time.Millisecond, &sent)
			for range 50 {
				_, err := c.Running()[0].Control().Do(context.Background(), model.Wish{What: model.Move, Unit: tillUnit})
				c.want(err == nil, "the switchover: %v", err)
				time.Sleep(100 * time.Millisecond)
			}
			stop()
		}
		for _, part := range []struct {
			customers string
			replaced  []string
		}{{"worker1", servers}, {"server1", workers}} {
			stop := customers(c, part.customers, 80*time.Millisecond, &sent)
			stalled := c.rollOut(next, part.replaced)
			c.want(stalled == nil, "%v", stalled)
			stop()
		}
		c.want(a.messages.Load() == sent.Load(), "%d of %d messages have arrived", a.messages.Load(), sent.Load())
		calls := 0
		for range a.calls.Range {
			calls++
		}
		t.Logf("%d calls, %d messages, %d activations", calls, sent.Load(), c.Activations())
	})
}

func TestAPlannedMoveWaitsForWhatIsPassedOnToChildren(t *testing.T) {
	a := &till{t: t}
	playCell(t, withTill(program.Pair("till", behindChildren(3, a.Receive)).On("worker")), idle, steady, func(c *cell) {
		from := c.Running()[0]
		target, _ := from.Active("till")
		var sent int64
		for round := range 6 {
			for range 1 + round%2*20 {
				sent++
				from.System.Root.Send(target.Router(), wrapperspb.Int64(sent))
			}
			_, err := from.Control().Do(context.Background(), model.Wish{What: model.Move, Unit: tillUnit})
			time.Sleep(time.Second)
			c.want(err == nil && a.messages.Load() == sent, "%d of %d messages have arrived: %v", a.messages.Load(), sent, err)
		}
	})
}

func TestAPlannedMoveWorksOffABacklogOrFails(t *testing.T) {
	long.Test(t)
	a := &till{t: t}
	worker := func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *wrapperspb.Int64Value:
			time.Sleep(100 * time.Millisecond)
			a.Receive(ctx)
		case *wrapperspb.StringValue:
			time.Sleep(time.Second)
		}
	}
	playCell(t, withTill(program.Pair("till", behindChildren(1, worker)).FinishBacklog().On("worker")), idle, steady, func(c *cell) {
		from := c.Running()[0]
		target, _ := from.Active("till")
		move := func() (model.Wish, error) {
			time.Sleep(100 * time.Millisecond)
			return from.Control().Do(context.Background(), model.Wish{What: model.Move, Unit: tillUnit})
		}
		var sent int64
		for _, how := range []func(){
			func() { _, err := move(); c.want(err == nil, "%v", err) },
			func() { c.stop(activeOf(c, tillUnit)) },
		} {
			var sender sync.WaitGroup
			sender.Go(func() {
				for n := range 150 { // the last third is sent during the move
					sent++
					from.System.Root.Send(target.Router(), wrapperspb.Int64(sent))
					time.Sleep(time.Duration(n/100) * 300 * time.Millisecond)
				}
			})
			how()
			sender.Wait()
			c.pass(10 * time.Second)
			c.want(a.messages.Load() == sent, "%d of %d messages have arrived", a.messages.Load(), sent)
		}
		for range 100 {
			from.System.Root.Send(target.Router(), wrapperspb.String("slow"))
		}
		w, err := move()
		c.want(w.Code == model.HandoverLost && strings.Contains(fmt.Sprint(err), "69 messages"), "%+v, %v", w, err)
		c.pass(time.Second)
		_, err = move()
		c.want(err == nil, "the next move: %v", err)
	})
}

// saver takes a time to stop, and hands over one byte more than it was given.
func saver(takes, given *atomic.Int64) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch size := len(app.StartOf(ctx).Handover); ctx.Message().(type) {
		case *actor.Started:
			given.Store(int64(size))
		case *actor.Stopping:
			time.Sleep(time.Duration(takes.Swap(0)))
			app.HandOver(ctx, make([]byte, size+1))
		}
	})
}

func TestTheSuccessorWaitsForASlowStop(t *testing.T) {
	long.Test(t)
	var takes, given atomic.Int64
	playCell(t, withTill(program.Pair("till", saver(&takes, &given)).On("worker")), idle, steady, func(c *cell) {
		takes.Store(int64(18 * time.Second))
		var alarms atomic.Value
		time.AfterFunc(17*time.Second, func() { alarms.Store(fmt.Sprint(c.Running()[0].Status().Alarms)) })
		_, err := c.Running()[0].Control().Switchover(context.Background(), tillUnit)
		c.want(err == nil && given.Load() == 1, "the switchover has handed over %d bytes: %v", given.Load(), err)
		c.want(strings.Contains(fmt.Sprint(alarms.Load()), "actor-slow: actor till is slow to stop"), "meanwhile: %v", alarms.Load())
		takes.Store(int64(58 * time.Second))
		c.stop(activeOf(c, tillUnit))
		c.want(given.Load() == 2, "the member's stop has handed over %d bytes", given.Load())
	})
}

func TestAMoveWhoseTargetDropsOutLosesNothing(t *testing.T) {
	long.Test(t)
	for how, dropOut := range map[string]func(c *cell, target string){
		"is drained": func(c *cell, target string) {
			_, _ = c.Running()[0].Control().Do(context.Background(), model.Wish{What: model.Drain, Member: target})
		},
		"stops": (*cell).stop,
	} {
		var takes, given, got atomic.Int64
		count := actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
			return func(ctx actor.ReceiverContext, envelope *actor.MessageEnvelope) {
				if _, isNumber := envelope.Message.(*wrapperspb.Int64Value); isNumber {
					got.Add(1)
				}
				next(ctx, envelope)
			}
		})
		playCell(t, withTill(program.Singleton("till", saver(&takes, &given).Configure(count)).On("server")), idle, steady, func(c *cell) {
			former := activeOf(c, tillUnit)
			others := slices.DeleteFunc(slices.Clone(servers), func(name string) bool { return name == former })
			send := func() {
				for _, name := range others {
					from, _ := c.process(name)
					target, _ := from.Active("till")
					from.System.Root.Send(target.Router(), wrapperspb.Int64(1))
				}
				time.Sleep(time.Second)
			}
			send()
			takes.Store(int64(10 * time.Second))
			via, _ := c.process(former)
			var move sync.WaitGroup
			move.Go(func() {
				_, err := via.Control().Do(context.Background(), model.Wish{What: model.Move, Unit: tillUnit, Member: others[0]})
				c.want(err != nil, "the move has succeeded, although its target %s", how)
			})
			time.Sleep(time.Second)
			send()
			dropOut(c, others[0])
			move.Wait()
			time.Sleep(time.Second)
			c.want(got.Load() == 4 && given.Load() == 1, "the target %s: %d of 4 messages have arrived, and %d bytes of the handover", how, got.Load(), given.Load())
		})
	}
}

func TestACommandThatLosesAHandoverFails(t *testing.T) {
	long.Test(t)
	for _, what := range []model.Asked{model.Move, model.Restart, model.Drain} {
		for _, why := range []string{"actor till hangs", "was lost before till had stopped"} {
			var takes, given atomic.Int64
			playCell(t, withTill(program.Pair("till", saver(&takes, &given)).HangAfter(2*time.Second).On("worker")), idle, steady, func(c *cell) {
				command := func() (model.Wish, error) {
					w := model.Wish{What: what, Unit: tillUnit}
					if what == model.Drain {
						w = model.Wish{What: what, Member: activeOf(c, tillUnit)}
					}
					done, err := c.Running()[0].Control().Do(context.Background(), w)
					c.want(c.Running()[0].Control().End(context.Background(), w) == nil, "a drain is not taken back")
					return done, err
				}
				takes.Store(int64(5 * time.Second))
				if strings.Contains(why, "lost") {
					time.AfterFunc(time.Second, func() { c.Kill(activeOf(c, tillUnit)) })
				}
				w, err := command()
				c.want(w.Code == model.HandoverLost && strings.Contains(fmt.Sprint(err), why), "%v: %+v, %v", what, w, err)
				c.pass(6 * time.Second)
				_, err = command()
				c.want(err == nil, "the next %v: %v", what, err)
			})
		}
	}
}

// tell sends an application a message from a server.
func (c *cell) tell(name string) {
	target, err := c.Running()[0].Active(name)
	c.want(err == nil && target.Send(wrapperspb.Bool(true)) == nil, "%s is not reached", name)
}

// listener keeps a port of its process from Started until Stopping, and deadlocks at any request.
func listener(c *code) *actor.Props {
	var isBound atomic.Bool
	return actor.PropsFromProducer(func() actor.Actor {
		hasPort := false
		return actor.ReceiveFunc(func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				if isBound.Swap(true) {
					panic("address already in use")
				}
				hasPort = true
			case *wrapperspb.BoolValue:
				<-c.cell.over
			case *actor.Stopping:
				isBound.CompareAndSwap(hasPort, false)
			}
		})
	})
}

func TestAHandoverOutlastsTheHangOfASibling(t *testing.T) {
	long.Test(t)
	for _, isMoved := range []bool{false, true} {
		var takes, given atomic.Int64
		playCell(t, wayOf(func(c *code) []program.Group {
			return []program.Group{ledgerPair(c), program.Pair("till", saver(&takes, &given)).With(program.App("web", listener(c))).On("worker")}
		}), idle, steady, func(c *cell) {
			c.tell("till/web")
			c.pass(time.Second)
			c.want(!isMoved || c.Running()[0].Switchover(context.Background(), "till") == nil, "the switchover is refused")
			c.pass(20 * time.Second)
			c.want(given.Load() == 1, "moved: %t; the successor was given %d bytes", isMoved, given.Load())
		})
	}
}

func (c *cell) notAlive() (names []string) {
	for _, p := range c.Running() {
		if p.Alive(context.Background()) != nil {
			names = append(names, p.Name)
		}
	}
	return names
}

func TestAMemberWhoseAbandonedTreeKeepsAUnitDownIsNotAlive(t *testing.T) {
	long.Test(t)
	for on, want := range map[string]int{"worker": 3, "server": 1} {
		playCell(t, wayOf(func(c *code) []program.Group {
			return []program.Group{ledgerPair(c), program.Pair("till", listener(c)).HangAfter(time.Second).On(on)}
		}), idle, steady, func(c *cell) {
			for range 3 {
				c.want(len(c.notAlive()) == 0, "while the pair runs, %q are not alive", c.notAlive())
				c.tell("till")
				c.pass(5 * time.Second)
			}
			c.pass(40 * time.Second)
			asking := c.notAlive()
			for range 5 {
				c.pass(time.Second)
				c.want(len(asking) == want && slices.Equal(asking, c.notAlive()), "not alive are %q, and then %q", asking, c.notAlive())
			}
			if t.Failed() {
				return
			}
			if on == "server" {
				c.Kill(servers[(slices.Index(servers, asking[0])+1)%3])
				time.Sleep(5 * time.Second)
				c.want(len(c.notAlive()) == 0, "%q would cost the majority", c.notAlive())
			} else {
				c.Kill(asking[0])
			}
			c.pass(15 * time.Second)
			c.want(activeOf(c, tillUnit) != "" && len(c.notAlive()) == 0, "after a restart, %q are not alive", c.notAlive())
		})
	}
}

//go:build !race

package likeness

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"
	"github.com/asynkron/protoactor-go/scheduler"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Behaviours can do these two deeds as well.
const (
	takeLong = "take 7 s"
	panics   = "panic"
)

// peer is the target that stands for a second application.
const peer = -1

type verb func(p *puppet, c actor.Context, to *actor.PID)

// passes hand the present message on, and with it the duty to answer.
var passes = map[string]verb{
	"Forward": func(_ *puppet, c actor.Context, to *actor.PID) { c.Forward(to) },
	"RequestWithCustomSender": func(_ *puppet, c actor.Context, to *actor.PID) {
		c.RequestWithCustomSender(to, c.Message(), c.Sender())
	},
	"Request": func(p *puppet, c actor.Context, to *actor.PID) {
		c.Request(to, c.Message())
		p.pause("request")
		c.Respond(note("passed on"))
	},
	"await": func(p *puppet, c actor.Context, to *actor.PID) {
		reply, err := c.RequestFuture(to, c.Message(), time.Second).Result()
		p.pause("await")
		c.Respond(note(p.describe(reply), err))
	},
	"ReenterAfter": func(p *puppet, c actor.Context, to *actor.PID) {
		c.ReenterAfter(c.RequestFuture(to, c.Message(), 2*time.Second), func(reply any, err error) {
			p.pause("continuation")
			c.Respond(note(p.describe(c.Message()), p.describe(reply), err))
		})
	},
}

// habits are what a handler does on the side.
var habits = map[string]verb{
	"Send":    func(p *puppet, c actor.Context, to *actor.PID) { c.Send(to, note("sent by", p.part)) },
	"Watch":   func(_ *puppet, c actor.Context, to *actor.PID) { c.Watch(to) },
	"Unwatch": func(_ *puppet, c actor.Context, to *actor.PID) { c.Unwatch(to) },
	"Stop":    sparingTop(func(_ *puppet, c actor.Context, to *actor.PID) { c.Stop(to) }),
	"Poison":  sparingTop(func(_ *puppet, c actor.Context, to *actor.PID) { c.Poison(to) }),
	"StopFuture": sparingTop(func(p *puppet, c actor.Context, to *actor.PID) {
		c.ReenterAfter(c.StopFuture(to), func(_ any, err error) { p.saw("stop of "+p.describe(to), err) })
	}),
	"PoisonFuture": sparingTop(func(p *puppet, c actor.Context, to *actor.PID) {
		c.ReenterAfter(c.PoisonFuture(to), func(_ any, err error) { p.saw("poison of "+p.describe(to), err) })
	}),
	"Stash": func(p *puppet, c actor.Context, _ *actor.PID) {
		p.expectAgain(c.Message(), p.part)
		c.Stash()
	},
	"SetReceiveTimeout short": func(_ *puppet, c actor.Context, _ *actor.PID) { c.SetReceiveTimeout(300 * time.Millisecond) },
	"SetReceiveTimeout long":  func(_ *puppet, c actor.Context, _ *actor.PID) { c.SetReceiveTimeout(8 * time.Second) },
	"CancelReceiveTimeout":    func(_ *puppet, c actor.Context, _ *actor.PID) { c.CancelReceiveTimeout() },
	"Set":                     func(p *puppet, c actor.Context, _ *actor.PID) { c.Set(extension(p.handled)) },
	"look around": func(p *puppet, c actor.Context, _ *actor.PID) {
		var children []string
		for _, child := range c.Children() {
			children = append(children, p.describe(child))
		}
		slices.Sort(children)
		p.saw("context", p.describe(c.Parent()), children, c.ReceiveTimeout(), c.Get(extensionID), fmt.Sprintf("%T %T", c, c.Actor()), c.Logger() != nil)
	},
	"SendOnce": func(_ *puppet, c actor.Context, _ *actor.PID) {
		scheduler.NewTimerScheduler(c.ActorSystem().Root).SendOnce(700*time.Millisecond, c.Self(), note("once"))
	},
	"SendRepeatedly": func(p *puppet, c actor.Context, _ *actor.PID) {
		p.untilStop(scheduler.NewTimerScheduler(c.ActorSystem().Root).SendRepeatedly(time.Second, 4*time.Second, c.Self(), note("tick")))
	},
	"Subscribe": func(p *puppet, c actor.Context, _ *actor.PID) {
		system, self := c.ActorSystem(), c.Self()
		subscription := system.EventStream.Subscribe(func(event any) {
			if of, _ := event.(*play); of == p.play {
				system.Root.Send(self, note("event"))
			}
		})
		p.untilStop(func() { system.EventStream.Unsubscribe(subscription) })
	},
	"Publish":           func(p *puppet, c actor.Context, _ *actor.PID) { c.ActorSystem().EventStream.Publish(p.play) },
	"panic at the stop": func(p *puppet, _ actor.Context, _ *actor.PID) { p.panicsAtStop = true },
}

// sparingTop keeps the application from ending as completed, after which nobody is served and no alarm is due. It also spares a
// worker's own pool, whose Stop would wait for its caller.
func sparingTop(stop verb) verb {
	return func(p *puppet, c actor.Context, to *actor.PID) {
		if to.GetId() != p.name && !strings.HasPrefix(c.Self().GetId(), to.GetId()+"/router/") {
			stop(p, c, to)
		}
	}
}

// note returns a message that its receiver only records.
func note(words ...any) *wrapperspb.StringValue { return wrapperspb.String(fmt.Sprintf("%v", words)) }

type extension int

var extensionID = ctxext.NextContextExtensionID()

func (extension) ExtensionID() ctxext.ContextExtensionID { return extensionID }

type decorated struct{ actor.Context }

func (d decorated) Respond(reply any) { d.Context.Respond(note("decorated", reply)) }

type option func(*play) actor.PropsOption

func fixed(o actor.PropsOption) option { return func(*play) actor.PropsOption { return o } }

func strategy(of func(int, time.Duration, actor.DeciderFunc) actor.SupervisorStrategy, retries int, d actor.Directive) option {
	return func(p *play) actor.PropsOption {
		return actor.WithSupervisor(watchedStrategy{of(retries, time.Minute, func(any) actor.Directive { return d }), p})
	}
}

// A watchedStrategy acts through a watchedParent.
type watchedStrategy struct {
	actor.SupervisorStrategy
	play *play
}

func (s watchedStrategy) HandleFailure(system *actor.ActorSystem, parent actor.Supervisor, child *actor.PID, stats *actor.RestartStatistics, reason, msg any) {
	s.SupervisorStrategy.HandleFailure(system, watchedParent{parent, system, s.play}, child, stats, reason, msg)
}

// A watchedParent notes when a strategy stops a router. The parent itself may hear of that much later.
type watchedParent struct {
	actor.Supervisor
	system *actor.ActorSystem
	play   *play
}

func (w watchedParent) StopChildren(children ...*actor.PID) {
	for _, child := range children {
		if isRouter(w.system, child) || hasLeftItsHead(w.system, child) {
			w.play.differs(routerEnds)
		}
	}
	w.Supervisor.StopChildren(children...)
}

// RestartChildren pauses afterwards. A restarted router fails at once, which would race with the parent's next message.
func (w watchedParent) RestartChildren(children ...*actor.PID) {
	isStopping := func(child *actor.PID) bool {
		return isStoppingRouter(w.system, child) || hasLeftItsHead(w.system, child)
	}
	if slices.ContainsFunc(children, isStopping) {
		w.play.differs(stopPanics)
	}
	w.Supervisor.RestartChildren(children...)
	time.Sleep(time.Nanosecond)
}

func isRouter(system *actor.ActorSystem, pid *actor.PID) bool {
	process, _ := system.ProcessRegistry.Get(pid)
	return fmt.Sprintf("%T", process) == "*router.process"
}

// isStoppingRouter reports whether somebody has stopped a router of bare Proto.Actor, and waits for its end.
func isStoppingRouter(system *actor.ActorSystem, pid *actor.PID) bool {
	process, _ := system.ProcessRegistry.Get(pid)
	return isRouter(system, pid) && reflect.ValueOf(process).Elem().FieldByName("stopping").Int() != 0
}

// hasLeftItsHead reports whether the stop of a router has given up. After 10 s it frees the router's name, although the head lives on.
func hasLeftItsHead(system *actor.ActorSystem, pid *actor.PID) bool {
	_, isNamed := system.ProcessRegistry.Get(pid)
	_, hasHead := system.ProcessRegistry.GetLocal(pid.GetId() + "/router")
	return hasHead && !isNamed
}

var options = map[string]option{
	"dispatcher":       fixed(actor.WithDispatcher(actor.NewDefaultDispatcher(1))),
	"bounded mailbox":  fixed(actor.WithMailbox(actor.Bounded(256))),
	"lockfree mailbox": fixed(actor.WithMailbox(actor.UnboundedLockfree())),
	"priority mailbox": fixed(actor.WithMailbox(actor.UnboundedPriority())),
	"restart once":     strategy(actor.NewOneForOneStrategy, 1, actor.RestartDirective),
	"restart all":      strategy(actor.NewAllForOneStrategy, 3, actor.RestartDirective),
	"resume":           strategy(actor.NewOneForOneStrategy, 1, actor.ResumeDirective),
	"stop":             strategy(actor.NewOneForOneStrategy, 1, actor.StopDirective),
	"escalate":         strategy(actor.NewOneForOneStrategy, 1, actor.EscalateDirective),
	"guardian":         fixed(actor.WithGuardian(actor.NewRestartingStrategy())),
	"on init":          fixed(actor.WithOnInit(func(c actor.Context) { c.Set(extension(-1)) })),
	"spawn function":   fixed(actor.WithSpawnFunc(actor.DefaultSpawner)),
	"decorator": fixed(actor.WithContextDecorator(func(next actor.ContextDecoratorFunc) actor.ContextDecoratorFunc {
		return func(c actor.Context) actor.Context { return decorated{next(c)} }
	})),
	"sender middleware": fixed(actor.WithSenderMiddleware(func(next actor.SenderFunc) actor.SenderFunc {
		return func(c actor.SenderContext, to *actor.PID, envelope *actor.MessageEnvelope) {
			envelope.SetHeader("hops", envelope.GetHeader("hops")+"+")
			next(c, to, envelope)
		}
	})),
	"receiver middleware": func(p *play) actor.PropsOption {
		return actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
			return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
				p.record("middleware of "+p.describe(c.Self())+" at "+p.describe(envelope.Message), envelope.Header.ToMap())
				next(c, envelope)
			}
		})
	},
	"spawn middleware": func(p *play) actor.PropsOption {
		return actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc {
			return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
				pid, err := next(system, id, props, parent)
				p.record("spawn of "+p.describe(pid), err)
				return pid, err
			}
		})
	},
}

// excluded has the methods of actor.Context and the fields of actor.Props that no program uses by itself, with the reason.
var excluded = map[string]string{
	"Receive": "it is for middleware: the chain of receiver middleware and the replay of a persistent actor call it",
}

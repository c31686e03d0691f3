//go:build !race

package likeness

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence"
	"github.com/asynkron/protoactor-go/router"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/behaviours/supervisor"
)

func nameOf(part int) string { return fmt.Sprint("n", part) }

// props returns the Props of a part. Only a group needs the system.
func (p *play) props(i int, system *actor.ActorSystem) (props *actor.Props) {
	part := p.parts[i]
	fresh := func() *puppet { return &puppet{play: p, part: i} }
	all := []actor.PropsOption{actor.WithOnInit(func(c actor.Context) { p.born(i, c) })}
	for _, name := range part.options {
		isForbidden := (name == "guardian" && i > 0) || (name == "spawn function" && part.kind == pool)
		if !isForbidden {
			all = append(all, options[name](p))
		}
	}
	if part.kind == server || part.kind == machine {
		all = append(all, actor.WithReceiverMiddleware(p.pauseAtStop))
	}
	switch part.kind {
	case plain, absent:
		props = actor.PropsFromProducer(func() actor.Actor { return fresh() }, all...)
	case persistent:
		all = append(all, actor.WithReceiverMiddleware(persistence.Using(p.journal)))
		props = actor.PropsFromProducer(func() actor.Actor { return &book{puppet: fresh()} }, all...)
	case pool:
		props = router.NewRoundRobinPool(2, append(all, actor.WithProducer(func() actor.Actor { return fresh() }))...)
	case group:
		props = router.NewBroadcastGroup(p.pidOf(p.handlerOf(i), system))
	case server:
		props = genserver.Props(func() genserver.Server { return puppetServer{fresh()} }).Configure(all...)
	case machine:
		props = genstatem.Props(puppetMachine(fresh)).Configure(all...)
	case supervising:
		props = supervisor.Props(p.supervision(i), all...)
	}
	if i > 0 && i == p.front && !p.isBare {
		return app.TakesCalls(props)
	}
	return props
}

// pauseAtStop lets a behaviour's stop take a moment, as a plain puppet's does. After a panic it runs no callback there, so its Terminated
// would race with the next message of the parent that has stopped it.
func (p *play) pauseAtStop(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		next(c, envelope)
		if _, stops := envelope.Message.(*actor.Stopping); stops {
			(&puppet{play: p, self: p.describe(c.Self())}).pause("stop")
		}
	}
}

func (p *play) supervision(i int) supervisor.Spec {
	variant := p.parts[i].variant
	strategies := []supervisor.Strategy{supervisor.OneForOne, supervisor.OneForAll, supervisor.RestForOne}
	shutdowns := []time.Duration{0, 0, time.Second, supervisor.BrutalKill}
	spec := supervisor.Spec{Strategy: strategies[variant%3], MaxRestarts: 1 + variant%5}
	spec.Report = func(n supervisor.Notice) {
		if i == 0 && n.What == supervisor.GaveUp {
			p.differs(topFails)
		}
	}
	for _, child := range p.childrenOf(i) {
		spec.Children = append(spec.Children, supervisor.Child{ID: nameOf(child), Props: p.props(child, nil), Shutdown: shutdowns[variant%4]})
	}
	return spec
}

// A puppet is one incarnation of an actor. It records what it gets, and does what the script says.
type puppet struct {
	*play
	part         int
	self         string
	handled      int
	cancels      []func()
	panicsAtStop bool
	isStopped    bool
}

// pause takes a moment whose length depends only on its occasion. So no two actors act at the same instant, and a program has one outcome.
func (p *puppet) pause(occasion string) {
	hash := fnv.New64a()
	fmt.Fprint(hash, p.self, occasion, p.handled, p.seed)
	time.Sleep(1 + time.Duration(hash.Sum64()%uint64(time.Millisecond)))
}

func (p *puppet) saw(from string, what ...any) { p.record(p.self+" from "+from, what...) }

func (p *puppet) untilStop(cancel func()) {
	p.cancels = append(p.cancels, cancel)
	p.atEnd(cancel)
}

func (p *puppet) Receive(c actor.Context) {
	if reply := p.handle(c, c.Message()); reply != nil {
		c.Respond(reply)
		p.pause("reply")
	}
}

// handle returns the reply, or nil.
func (p *puppet) handle(c actor.Context, msg any) (reply any) {
	if p.self == "" {
		p.self = p.describe(c.Self())
	}
	if gone, is := msg.(*actor.Terminated); is { // the ends of one instant come in any order
		if isRouter(c.ActorSystem(), gone.GetWho()) {
			p.differs(routerEnds)
		}
		p.saw("the end of "+p.describe(gone.GetWho()), gone.GetWhy())
		return nil
	}
	var header map[string]string
	if h := c.MessageHeader(); h != nil {
		header = h.ToMap()
	}
	p.saw(p.describe(c.Sender()), p.describe(msg), header)
	switch msg := msg.(type) {
	case *actor.Started:
		p.pause("start")
		p.forwardStart(c)
		p.spawnChildren(c)
	case *actor.Restarting:
		p.end(false)
	case *actor.Stopping:
		p.end(true)
	case *wrapperspb.Int64Value, job, *job:
		return p.work(c, numberOf(msg))
	}
	return nil
}

// forwardStart does what a proxy does with every message. Proto.Actor passes Started on only for an actor that has a middleware.
func (p *puppet) forwardStart(c actor.Context) {
	if part := p.parts[p.part]; part.kind.hasContext() && part.variant%4 == 0 {
		target := actor.NewFuture(c.ActorSystem(), time.Microsecond)
		c.Forward(target.PID())
		p.saw("forward", target.Wait())
	}
}

func (p *puppet) spawnChildren(c actor.Context) {
	for _, i := range p.childrenOf(p.part) {
		var pid *actor.PID
		switch props := p.props(i, c.ActorSystem()); p.parts[i].spawn {
		case "Spawn":
			pid = c.Spawn(props)
		case "SpawnPrefix":
			pid = c.SpawnPrefix(props, nameOf(i))
		default:
			if _, lingers := c.ActorSystem().ProcessRegistry.GetLocal(c.Self().GetId() + "/" + nameOf(i) + "/router"); lingers {
				p.saw("spawn", i, "left out") // Proto.Actor gives up on a router's stop after 10 s, and a spawn of that name then blocks for ever
				continue
			}
			var err error
			pid, err = c.SpawnNamed(props, nameOf(i))
			p.saw("spawn", i, err)
		}
		p.setPID(i, c.ActorSystem(), pid)
	}
}

func (p *puppet) end(isStop bool) {
	for _, cancel := range p.cancels {
		cancel()
	}
	switch {
	case p.isStopped:
		p.differs(stopPanics)
	case p.part == 0:
		p.differs(topFails)
	case p.part == p.front && isStop:
		p.differs(calleeEnds)
	case slices.ContainsFunc(p.childrenOf(p.part), func(i int) bool { return p.parts[i].kind.isRouter() }):
		p.differs(routerEnds)
	}
	p.isStopped = isStop
	p.pause("end")
	if isStop && p.panicsAtStop {
		p.differs(stopPanics)
		panic("at the stop")
	}
}

func (p *puppet) work(c actor.Context, id int) (reply any) {
	deeds, isNew := p.takeEffect(id, p.part, c.ActorSystem())
	if !isNew {
		return nil
	}
	defer p.notePanic()
	p.handled++
	p.pause(fmt.Sprint("message ", id))
	reply = note("answer of", p.self, "to", id, "as number", p.handled)
	for _, d := range deeds {
		switch to := p.pidOf(d.target, c.ActorSystem()); {
		case d.by != p.part:
			continue
		case d.verb == takeLong:
			time.Sleep(7 * time.Second)
		case d.verb == panics:
			panic("as the script says")
		case passes[d.verb] != nil:
			passes[d.verb](p, c, to)
			reply = nil
		default:
			habits[d.verb](p, c, to)
		}
		p.pause(d.verb)
	}
	return reply
}

// notePanic is deferred by a handler. Not only the script panics: so does a message to a pool that has lost its workers.
func (p *puppet) notePanic() {
	reason := recover()
	switch {
	case reason == nil:
		return
	case p.part == 0:
		p.differs(topFails)
	case p.isStopped:
		p.differs(stopPanics)
	}
	panic(reason)
}

// A book is a puppet that writes one event to its journal for each message.
type book struct {
	persistence.Mixin
	*puppet
	replayed int
}

func (b *book) Receive(c actor.Context) {
	switch c.Message().(type) {
	case *emptypb.Empty:
		b.replayed++
	case *persistence.ReplayComplete:
		b.judgeReplay(b.part, b.self, b.replayed)
	case *wrapperspb.Int64Value, job, *job:
		b.puppet.Receive(c)
		b.PersistReceive(&emptypb.Empty{})
		b.countEvent(b.part)
	default:
		b.puppet.Receive(c)
	}
}

type journal struct{ persistence.ProviderState }

func newJournal() journal { return journal{persistence.NewInMemoryProvider(3)} }

func (j journal) GetState() persistence.ProviderState { return j.ProviderState }

type puppetServer struct{ *puppet }

func (s puppetServer) Init(c *genserver.Context) error {
	s.handle(c, &actor.Started{})
	return nil
}

func (s puppetServer) HandleCall(c *genserver.Context, _ genserver.From, msg any) genserver.Return {
	return s.HandleInfo(c, msg)
}

func (s puppetServer) HandleCast(c *genserver.Context, msg any) genserver.Return {
	return s.HandleInfo(c, msg)
}

func (s puppetServer) HandleInfo(c *genserver.Context, msg any) genserver.Return {
	if reply := s.handle(c, msg); reply != nil {
		return genserver.Reply(reply)
	}
	return genserver.NoReply()
}

func (s puppetServer) Terminate(*genserver.Context, error) {
	s.saw("nobody", "Terminate")
	s.end(true)
}

func puppetMachine(fresh func() *puppet) genstatem.Spec[string, *puppet] {
	type context = genstatem.Context[string, *puppet]
	on := func(c *context, e genstatem.Event) genstatem.Result[string] {
		if reply := c.Data.handle(c, e.Content); reply != nil {
			return c.Keep(genstatem.Reply(e.From, reply))
		}
		return c.Keep()
	}
	return genstatem.Spec[string, *puppet]{
		Init: func(c *context) genstatem.Result[string] {
			c.Data = fresh()
			c.Data.handle(c, &actor.Started{})
			return c.Next("on")
		},
		States: map[string]genstatem.State[string, *puppet]{"on": {On: on}},
	}
}

// peerProps make the second application, which all programs of a cluster share.
var peerProps = actor.PropsFromFunc(func(c actor.Context) {
	switch c.Message().(type) {
	case *wrapperspb.Int64Value, job, *job:
		c.Respond(note("answer of the peer"))
	case *actor.Stopping:
		time.Sleep(50 * time.Millisecond)
	}
})

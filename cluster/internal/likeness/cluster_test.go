//go:build !race

package likeness

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

var memberNames = []string{"a", "b", "c"}

const port = ":7000"

// A cluster has three members. Unlike that of gendactest, its network can take no time at all, and its applications are not wrapped. So a
// program's messages keep the order that they have on bare Proto.Actor.
type cluster struct {
	own     *store.Specification
	apps    app.Registry
	latency time.Duration

	mu      sync.Mutex
	members map[string]*host // the latest process of each name
	systems map[*actor.ActorSystem]*host
	links   map[[2]string]int // by sender and receiver: the number of the connection, or zero
	made    int               // connections
}

// A host is one process of a member, and its transport.
type host struct {
	*cluster
	core   *assembly.Member
	self   genleader.Member
	system *actor.ActorSystem
	port   *process.Port
	inbox  []arrival // guarded by the cluster, like isDead
	isDead bool
}

type arrival struct {
	at time.Time
	do func()
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSystem() *actor.ActorSystem {
	return process.NewSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return logger() }), actor.WithDeadLetterThrottleInterval(time.Nanosecond))
}

func logger() *slog.Logger {
	if *showLogs {
		return slog.New(slog.NewTextHandler(os.Stdout, nil))
	}
	return slog.New(slog.DiscardHandler)
}

func (c *cluster) run(groups []program.Group) {
	whole := program.Program{Cluster: "likeness", Groups: groups, Edit: func(s *spec.Spec) {
		s.MemberTypes, s.Members = nil, map[string]spec.Member{}
		for _, name := range memberNames {
			s.Members[name] = spec.Member{Addr: name + port}
		}
		for i := range s.Groups {
			g := &s.Groups[i]
			g.On, g.RebalanceAfter, g.Packed = []spec.Tier{{"a"}, {"b"}}, 0, new(true)
		}
	}}
	c.own, c.apps = must(store.NewSpecification(must(whole.Spec()))), whole.Registry()
	c.members, c.systems, c.links = map[string]*host{}, map[*actor.ActorSystem]*host{}, map[[2]string]int{}
	for _, name := range memberNames {
		c.start(name)
	}
}

func (c *cluster) start(name string) {
	h := &host{cluster: c, system: newSystem()}
	h.system.ProcessRegistry.Address = name + port
	h.port = process.Connect(h.system, h)
	h.core = assembly.New(assembly.Config{
		Name: name, Own: c.own, Addressed: true, System: h.system, Apps: c.apps, MaxDictionary: gdict.DefaultMaxTotal,
		Now: time.Now, NewIncarnation: genleader.NewIncarnation, Logger: logger().With("member", name),
		Hooks: assembly.Hooks{
			Group: func(g *genleader.Config) {
				g.Seed, g.Repeatable, g.Suspended = uint64(name[0]), true, func() time.Duration { return 0 }
			},
			Agent: func(*agent.Config) {}, Leader: func(*leader.Config) {}, Alarms: func() []admin.Alarm { return nil },
			Leaving: func(context.Context) {}, Closing: func(context.Context) func() { return func() {} }, Closed: func(context.Context, bool) {},
		},
	})
	must(0, h.core.Load(nil))
	h.self = genleader.Member{Name: name, Incarnation: h.core.Incarnation()}
	must(0, h.core.Connect(h))
	must(0, h.core.Start())
	h.core.Discovered(member.View{})
	h.core.Watch()
	c.mu.Lock()
	c.members[name], c.systems[h.system] = h, h
	c.mu.Unlock()
	c.setLinks(name, true)
}

func (c *cluster) kill(name string) {
	h := c.member(name)
	c.mu.Lock()
	h.isDead = true
	c.mu.Unlock()
	c.setLinks(name, false)
	go h.core.Abort(errors.New("killed"))
}

func (c *cluster) member(name string) *host {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.members[name]
}

func (c *cluster) hostOf(system *actor.ActorSystem) (h *host, isDead bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.systems[system], c.systems[system].isDead
}

// setLinks makes or cuts all links of a member. What is on its way over a link is lost with it.
func (c *cluster) setLinks(name string, isUp bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.made++
	for _, from := range c.members {
		for _, to := range c.members {
			link := [2]string{from.self.Name, to.self.Name}
			switch isRefused := from.isDead; {
			case from == to || !slices.Contains(link[:], name):
			case isUp:
				c.links[link] = c.made
				to.post(func() { to.core.Hub().LinkUp(from.self) })
			default:
				c.links[link] = 0
				to.post(func() {
					to.core.Hub().LinkDown(from.self, isRefused)
					to.port.Down(from.system.Address())
				})
			}
		}
	}
}

// post is called with mu held.
func (h *host) post(do func()) {
	h.inbox = append(h.inbox, arrival{time.Now().Add(h.latency), do})
	if len(h.inbox) == 1 {
		go h.receive()
	}
}

func (h *host) receive() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for ; len(h.inbox) > 0; h.inbox = h.inbox[1:] {
		next := h.inbox[0]
		h.mu.Unlock()
		time.Sleep(time.Until(next.at))
		next.do()
		h.mu.Lock()
	}
}

// connection returns zero if there is none.
func (h *host) connection(to string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.isDead {
		return 0
	}
	return h.links[[2]string{h.self.Name, to}]
}

func (h *host) transmit(name string, arrive func(*host)) error {
	to, connection := h.member(name), h.connection(name)
	if connection == 0 {
		return process.ErrNodeDown
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	to.post(func() {
		if h.connection(name) == connection {
			arrive(to)
		}
	})
	return nil
}

func (h *host) Carry(address string, frame []byte) error {
	frame = slices.Clone(frame)
	return h.transmit(strings.TrimSuffix(address, port), func(to *host) { to.port.Arrived(h.system.Address(), frame) })
}

func (h *host) Send(name string, frame []byte) error {
	return h.transmit(name, func(to *host) { to.core.Hub().Deliver(h.self, frame) })
}

func (h *host) SendControl(name string, frame []byte) error { return h.Send(name, frame) }
func (*host) SetPeers(map[string]string)                    {}
func (*host) Review()                                       {}

func (h *host) AddressOf(name string) (string, bool) {
	return name + port, name == h.self.Name || h.connection(name) != 0
}

func (*host) Part(context.Context) {}

func (h *host) AddressOfProcess(name string, incarnation uint64) (string, bool) {
	address, isLinked := h.AddressOf(name)
	return address, isLinked && h.member(name).self.Incarnation == incarnation
}

func (h *host) entrance(group string) entrance {
	target := must(h.core.Active(group))
	return entrance{h.system, target.Router(), target}
}

func (c *cluster) hasAlarm(group string) bool {
	return slices.ContainsFunc(memberNames, func(name string) bool {
		return strings.Contains(strings.Join(c.member(name).core.Status().Alarms, "\n"), group)
	})
}

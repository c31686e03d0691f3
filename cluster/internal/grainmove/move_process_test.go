//go:build process && !race

// Proto.Actor's cluster has data races of its own.

package grainmove

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	protocluster "github.com/asynkron/protoactor-go/cluster"
	protoconsul "github.com/asynkron/protoactor-go/cluster/clusterproviders/consul"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	hello "github.com/asynkron/protoactor-go/protobuf/protoc-gen-go-grain/test/reenter"
	"github.com/asynkron/protoactor-go/remote"
	"github.com/hashicorp/consul/api"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/grain"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const patience = time.Minute

// A tally is the database of the grains, and their judge.
type tally struct {
	mu       sync.Mutex
	stored   map[string]int
	grains   map[string]int // activations in Proto.Actor's cluster, by key
	entities map[string]int
	overlaps int
	answered map[bool]int // by whether an entity has answered
}

func (d *tally) activate(ctx protocluster.GrainContext, by int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	key := ctx.Identity()
	if entity.From(ctx) != nil {
		d.entities[key] += by
	} else {
		d.grains[key] += by
	}
	if d.entities[key] > 0 && d.grains[key] > 0 {
		d.overlaps++
	}
	return d.stored[key]
}

func (d *tally) answers(byEntities bool) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.answered[byEntities]
}

// A counter reads its count once and writes it through, so two activations of a key lose additions.
type counter struct {
	tally *tally
	count int
}

func (g *counter) Init(ctx protocluster.GrainContext)     { g.count = g.tally.activate(ctx, 1) }
func (*counter) ReceiveDefault(protocluster.GrainContext) {}

func (g *counter) Terminate(ctx protocluster.GrainContext) {
	time.Sleep(50 * time.Millisecond) // Retire has to wait for this
	g.tally.activate(ctx, -1)
}

func (*counter) SayHello(*hello.SayHelloRequest, func(*hello.SayHelloResponse), func(error), protocluster.GrainContext) error {
	return nil
}

func (g *counter) Dowork(_ *hello.DoworkRequest, ctx protocluster.GrainContext) (*hello.DoworkResponse, error) {
	g.count++
	g.tally.mu.Lock()
	defer g.tally.mu.Unlock()
	g.tally.stored[ctx.Identity()] = g.count
	g.tally.answered[entity.From(ctx) != nil]++
	return &hello.DoworkResponse{}, nil
}

// A grainHost is one process of the service.
type grainHost struct {
	grains *protocluster.Cluster
	router *grain.Router
	node   *node.Node
}

func startGrainHost(t *testing.T, agent, name string, kind *protocluster.Kind) *grainHost {
	quiet := slog.New(slog.DiscardHandler)
	system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return quiet }))
	provider, err := protoconsul.NewWithConfig(&api.Config{Address: agent}, protoconsul.WithTTL(time.Minute))
	rig.Check(t, err)
	config := protocluster.Configure("shop", provider, disthash.New(), remote.Configure("127.0.0.1", 0),
		protocluster.WithKinds(kind), protocluster.WithRequestTimeout(patience))
	h := &grainHost{router: grain.NewRouter(config)}
	h.grains = protocluster.New(system, config)
	h.grains.StartMember()
	t.Cleanup(func() { _ = provider.Shutdown(true); h.grains.Shutdown(false) })

	what, err := spec.Parse([]byte(`{cluster: shop-entities, members: {a1: {}, b1: {}, c1: {}},
applications: {hello: {}}, groups: [{name: hello, copies: 3, run: [hello]}]}`))
	rig.Check(t, err)
	h.node, err = node.Start(node.Config{
		Name: name, Spec: what, Apps: app.Registry{"hello": grain.App(kind, entity.Config{})}, System: system, Logger: quiet,
		Bind: "127.0.0.1:0", Discovery: consul.Discovery(agent, consul.WithCluster(what.Cluster), consul.WithLogger(quiet)), InMemory: true,
	})
	rig.Check(t, err)
	t.Cleanup(func() { _ = h.node.Stop(context.Background(), node.Force()) })
	return h
}

// TestAGrainServiceMovesUnderLoad follows docs/entities/from-protoactor.md.
func TestAGrainServiceMovesUnderLoad(t *testing.T) {
	agent := consultest.Start(t).Addr()
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	await := func(what string, holds func() bool) {
		t.Helper()
		for ; !holds(); time.Sleep(10 * time.Millisecond) {
			if ctx.Err() != nil {
				t.Fatal("never: " + what)
			}
		}
	}
	d := &tally{stored: map[string]int{}, grains: map[string]int{}, entities: map[string]int{}, answered: map[bool]int{}}
	kind := hello.NewHelloKind(func() hello.Hello { return &counter{tally: d} }, time.Hour)
	var hosts []*grainHost
	for _, name := range []string{"a1", "b1", "c1"} {
		hosts = append(hosts, startGrainHost(t, agent, name, kind))
	}
	for _, h := range hosts {
		await("Proto.Actor has three members", func() bool { return h.grains.MemberList.Length() == 3 })
	}
	_, err := consul.Discovery(agent, consul.WithCluster("shop")).Join(ctx, member.Member{Name: "a1", Addr: "127.0.0.1:1", Incarnation: 1})
	if err == nil || !strings.Contains(err.Error(), "Proto.Actor") {
		t.Errorf("a member under the name of Proto.Actor's cluster: %v", err)
	}

	var load sync.WaitGroup
	var done atomic.Bool
	var acknowledged atomic.Int64
	stop := func() { done.Store(true); load.Wait() }
	defer stop()
	for i := range 9 {
		load.Go(func() {
			for n := 0; !done.Load(); n++ {
				if _, err := hello.GetHelloGrainClient(hosts[i%3].grains, strconv.Itoa(n%20)).Dowork(&hello.DoworkRequest{}); err != nil {
					t.Error(err)
					return
				}
				acknowledged.Add(1)
			}
		})
	}
	everywhere := func(step func(h *grainHost) error) {
		t.Helper()
		for _, h := range hosts {
			if err := step(h); err != nil {
				t.Fatal(err)
			}
		}
	}
	hold := func(h *grainHost) error { return h.router.Hold(ctx, "Hello") }
	retire := func(h *grainHost) error { return h.router.Retire(ctx, "Hello") }
	await("grains answer", func() bool { return d.answers(false) > 500 })
	everywhere(hold)
	everywhere(func(h *grainHost) error { h.router.Resume("Hello"); return nil })
	await("grains answer again", func() bool { return d.answers(false) > 1000 })

	everywhere(hold)
	everywhere(retire)
	everywhere(func(h *grainHost) error { h.router.Move("Hello", entity.In("hello", h.node.Active)); return nil })
	await("entities answer", func() bool { return d.answers(true) > 1000 })
	stop()

	c := hosts[0].grains // a caller that goes around the router
	reply, err := c.ActorSystem.Root.RequestFuture(c.Get("fresh", "Hello"), &protocluster.GrainRequest{MethodIndex: 1}, patience).Result()
	if !strings.Contains(fmt.Sprint(reply), "FAILED_PRECONDITION") {
		t.Errorf("a retired kind has answered %v, %v", reply, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	sum := 0
	for _, count := range d.stored {
		sum += count
	}
	if d.overlaps > 0 || int64(sum) != acknowledged.Load() {
		t.Errorf("%d times a key was active in both systems; %d of %d additions are stored", d.overlaps, sum, acknowledged.Load())
	}
}

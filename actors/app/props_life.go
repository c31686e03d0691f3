package app

import (
	"errors"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
	"github.com/gendac/gendac/behaviours/process"
)

// A spawning is one spawn within a tree. It makes one actor, or the workers of a pool.
type spawning struct {
	guard    *mailGuard
	under    *treeEntry // the tree's role when the spawn began
	spawner  *treeActor // nil at the top
	isTop    bool
	isJob    bool // see treeActor.isJob
	isMarked bool // the Props are those of TakesCalls
	made     []*treeActor
	callee   *callee // nil unless isMarked
	panicked any     // what a producer has panicked with
}

// inherit is the option that makes actors, and all that they spawn, part of the tree.
func (s *spawning) inherit(props *actor.Props) {
	s.under, s.isMarked = s.guard.entry.Load(), hostapi.HasOnInit(props, callMark)
	props.Configure(actor.WithOnInit(s.add), actor.WithSpawnMiddleware(s.guard.spawnBelow), hostapi.WithCell, routers.WithTie(), journal.GuardEach(s.guard.journals))
}

func (s *spawning) add(c actor.Context) {
	g := s.guard
	a := &treeActor{guard: g, ctx: c, pid: c.Self(), parent: c.Parent(), spawner: s.spawner, isTop: s.isTop, bornLate: g.tree.has(stopping)}
	a.isRestless.Store(!g.role().stopAwaitsWork.Load())
	a.isJob = s.isJob
	a.proc, _ = g.tree.system.ProcessRegistry.Get(a.pid)
	if unmade, is := c.Actor().(hostapi.Unmade); is {
		s.panicked = unmade.ProducerPanic()
	}
	if s.isMarked && !s.isTop {
		if s.callee == nil {
			s.callee = &callee{}
		}
		a.callee = s.callee
		g.route.join(s.callee)
	}
	a.cell = hostapi.CellOf(c, a.proc)
	a.cell.Attach(a)
	hostapi.Pin(a.pid, a)
	g.tree.add(a)
	s.made = append(s.made, a)
}

// isSingle reports whether the spawn that has returned pid has made just that actor, and no pool.
func (s *spawning) isSingle(pid *actor.PID) bool { return len(s.made) == 1 && s.made[0].pid == pid }

// A spawnForm is a user's Props, made part of a tree. It serves one spawn at a time, and children of the same Props in a row share it.
type spawnForm struct {
	source   actor.Props // a copy, because the user may configure the Props again
	props    *actor.Props
	spawning *spawning
}

func (g *mailGuard) takeForm(source *actor.Props) *spawnForm {
	if form := g.idleForm.Swap(nil); form != nil && hostapi.AreSame(&form.source, source) {
		form.spawning.under = g.entry.Load()
		return form
	}
	s := &spawning{guard: g}
	return &spawnForm{source: *source, props: source.Clone(s.inherit, hostapi.DeferProducerPanic), spawning: s}
}

func (g *mailGuard) keepForm(form *spawnForm) {
	form.spawning.made = slices.Delete(form.spawning.made, 0, 1)
	g.idleForm.Store(form)
}

var errTreeEnds = errors.New("app: the application's actors are being stopped")

// unbornSuffix ends the name of a child that was not spawned.
const unbornSuffix = "~unborn"

// maySpawn keeps a tree from growing on its way out. During an orderly stop an actor may still spawn a helper, which may spawn nothing.
func (a *treeActor) maySpawn() bool {
	treeIsOver := a.guard.tree.has(halted) || a.guard.isCutOff()
	return !treeIsOver && !a.bornLate && !a.childless.Load()
}

// refuseSpawn gives a plain parent a PID that leads nowhere, because at an error ctx.Spawn would panic in the middle of a cleanup.
func (a *treeActor) refuseSpawn(id string) (*actor.PID, error) {
	if defersStop(a.ctx.Actor()) {
		return nil, errTreeEnds
	}
	unborn := a.guard.tree.system.NewLocalPID(id + unbornSuffix)
	a.proc.SendSystemMessage(a.pid, &actor.Terminated{Who: unborn}) // protoactor waits for each child
	return unborn, nil
}

// spawnBelow is the spawn middleware of every actor of the tree.
func (g *mailGuard) spawnBelow(next actor.SpawnFunc) actor.SpawnFunc {
	return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		c, _ := parent.(actor.ReceiverContext)
		a := treeActorOf(c)
		if a != nil && !a.maySpawn() {
			return a.refuseSpawn(id)
		}
		form := g.takeForm(props)
		s := form.spawning
		s.spawner = a
		s.isJob = a != nil && g.role().stopAwaitsWork.Load() && !process.KnowsCalls(a.ctx.Actor())
		pid, err := next(system, id, form.props, parent)
		g.tree.spawned(s.made, s.under)
		if err != nil {
			return pid, err
		}
		if s.isSingle(pid) && s.callee == nil && s.panicked == nil {
			g.keepForm(form)
			return pid, nil
		}
		if !s.isSingle(pid) && g.addRouter(pid) && s.panicked != nil {
			system.Root.Stop(pid)
			panic(s.panicked) // in the parent, as for a single child
		}
		if a != nil && a.evicted.Load() { // a router reports its end to whichever actor has its parent's name
			a.proc.SendSystemMessage(a.pid, &actor.Terminated{Who: pid})
		}
		if s.callee != nil {
			g.route.leadTo(s.callee, pid, !s.isSingle(pid))
		}
		return pid, nil
	}
}

// topSpawner spawns the top actor. It tells the guard the PID at once, which process.StartWait does not return if the start fails.
type topSpawner struct {
	*actor.RootContext
	guard *mailGuard
}

// SpawnNamed implements actor.SpawnerContext.
func (t topSpawner) SpawnNamed(props *actor.Props, name string) (pid *actor.PID, err error) {
	s := &spawning{guard: t.guard, isTop: true}
	defer func() {
		t.guard.tree.spawned(s.made, s.under)
		if v := recover(); v != nil { // the producer has panicked
			err = &process.PanicError{Value: v, Stack: process.TakeStack()}
			t.guard.fail(name, err)
		}
	}()
	if name != t.guard.name.id && t.guard.declared.Name != "" {
		own := strings.TrimSuffix(name, "@"+t.guard.group())
		props.Configure(journal.Qualified{Own: own, Refused: func(why error) { t.guard.fail(name, why) }}.CheckJournals)
	}
	pid, err = t.RootContext.SpawnNamed(props.Configure(s.inherit, s.succeed), name) // StartWait's own copy
	if err == nil {
		if !s.isSingle(pid) {
			t.guard.topIsRouter.Store(true)
			t.guard.addRouter(pid)
		}
		t.guard.top.Store(pid)
		if s.isSingle(pid) && s.made[0].cell.IsDefault() {
			t.guard.plainTop.Store(s.made[0])
		}
		if t.guard.failure() != nil {
			t.Stop(pid)
		}
	}
	return pid, err
}

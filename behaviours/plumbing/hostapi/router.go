package hostapi

import (
	"path"
	"reflect"
	"runtime"

	"github.com/asynkron/protoactor-go/actor"
	cmap "github.com/orcaman/concurrent-map"
)

// HeadSuffix ends the name of a router's head.
const HeadSuffix = "/router"

// A Router has the parts of a router of Proto.Actor. The proxy routes in the sender's goroutine. The head is the parent of a pool's workers.
type Router struct {
	System      *actor.ActorSystem
	ID          string
	Proxy, Head actor.Process
	HeadPID     *actor.PID
	Spawned     chan struct{} // closed when the spawn has returned; until then, the proxy can take only Watch and Unwatch
}

// IsSpawned reports whether Spawned is closed.
func (r *Router) IsSpawned() bool {
	select {
	case <-r.Spawned:
		return true
	default:
		return false
	}
}

// routerFile is the source file of a router's spawn function. The function's name depends on where the compiler has inlined it.
var routerFile = path.Join(fileOf(actor.NewPID), "../../router/config.go")

func fileOf(function any) string {
	entry := reflect.ValueOf(function).Pointer()
	file, _ := runtime.FuncForPC(entry).FileLine(entry)
	return path.Clean(file)
}

// A Front makes the process that has a router's name, in place of its proxy.
type Front func(*Router) actor.Process

// Option gives the router of these Props its front before the first worker is spawned. Of several such options, the first counts.
func (front Front) Option(props *actor.Props) {
	spawn := *spawnerOf(props)
	if spawn == nil {
		return
	}
	isRouter := fileOf(spawn) == routerFile
	*spawnerOf(props) = func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		if isRouter {
			s := &routerSpawn{SpawnerContext: parent, front: front, router: &Router{System: system, ID: id, Spawned: make(chan struct{})}}
			return s.run(spawn, props)
		}
		pid, err := spawn(system, id, props, parent)
		if err == nil {
			front.Adopt(system, pid)
		}
		return pid, err
	}
}

// Adopt gives a front to a router that the user's code has spawned in place of an actor. Its Proxy may be an earlier front.
// Adopt does nothing for other processes, or if the earlier front is an actor's process.
func (front Front) Adopt(system *actor.ActorSystem, pid *actor.PID) {
	registry, id := system.ProcessRegistry, pid.GetId()
	proxy, exists := registry.GetLocal(id)
	if _, isActor := proxy.(*actor.ActorProcess); isActor || !exists {
		return
	}
	if head, exists := registry.GetLocal(id + HeadSuffix); exists {
		r := &Router{System: system, ID: id, Proxy: proxy, Head: head, HeadPID: system.NewLocalPID(id + HeadSuffix), Spawned: make(chan struct{})}
		close(r.Spawned)
		registry.LocalPIDs.GetBucket(id).Set(id, front(r))
		forgetProcess(pid)
	}
}

// A routerSpawn keeps a router's proxy out of the registry. The router's spawn function registers the proxy before that can take a message,
// and a PID that has found the proxy keeps it for ever. So the function gets a copy of the system with an empty registry. Its next step is
// to spawn the head through actor.DefaultSpawner, and from there on the spawn uses the real system.
type routerSpawn struct {
	actor.SpawnerContext // the parent
	front                Front
	router               *Router
	isNameTaken          bool
}

func init() {
	spawn := actor.DefaultSpawner
	actor.DefaultSpawner = func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		s, isHead := parent.(*routerSpawn)
		if !isHead {
			return spawn(system, id, props, parent)
		}
		s.router.Proxy, _ = system.ProcessRegistry.GetLocal(s.router.ID)
		system.ProcessRegistry = s.router.System.ProcessRegistry // the proxy keeps the copy
		props.Configure(WithCell, stoppableHead, actor.WithOnInit(s.takeName))
		PrecedeSpawnMiddleware(props, passOnCells)
		head, err := spawn(s.router.System, id, props, s.SpawnerContext)
		if err != nil {
			s.giveUp()
		}
		return head, nil
	}
}

func (s *routerSpawn) run(spawn actor.SpawnFunc, props *actor.Props) (pid *actor.PID, err error) {
	r := s.router
	defer func() {
		close(r.Spawned)
		if s.isNameTaken {
			_ = recover()
			pid, err = r.System.NewLocalPID(r.ID), actor.ErrNameExists
		}
	}()
	if _, isTaken := r.System.ProcessRegistry.GetLocal(r.ID); isTaken { // a router that is stopping must not find a new head
		s.giveUp()
	}
	apart := *r.System
	apart.ProcessRegistry = &actor.ProcessRegistryValue{
		ActorSystem: r.System, Address: r.System.Address(), LocalPIDs: &actor.SliceMap{LocalPIDs: []cmap.ConcurrentMap{cmap.New()}},
	}
	return spawn(&apart, r.ID, props, s)
}

// takeName registers the front, before the head starts.
func (s *routerSpawn) takeName(head actor.Context) {
	r, registry := s.router, s.router.System.ProcessRegistry
	r.HeadPID = head.Self()
	r.Head, _ = registry.Get(r.HeadPID)
	if _, isFree := registry.Add(s.front(r), r.ID); !isFree {
		registry.Remove(r.HeadPID)
		s.giveUp()
	}
}

// giveUp makes run return actor.ErrNameExists. The router's spawn function would ignore an error, and wait for its head for ever.
func (s *routerSpawn) giveUp() {
	s.isNameTaken = true
	panic(actor.ErrNameExists)
}

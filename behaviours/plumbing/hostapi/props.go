package hostapi

import (
	"reflect"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/asynkron/protoactor-go/actor"
)

// Props has no getters.
var (
	spawnerOf    = field[actor.SpawnFunc]("spawner")
	producerOf   = field[actor.ProducerWithActorSystem]("producer")
	mailboxOf    = field[actor.MailboxProducer]("mailboxProducer")
	middlewareOf = field[[]actor.ReceiverMiddleware]("receiverMiddleware")

	receiverChainOf   = field[actor.ReceiverFunc]("receiverMiddlewareChain")
	spawnMiddlewareOf = field[[]actor.SpawnMiddleware]("spawnMiddleware")
	spawnChainOf      = field[actor.SpawnFunc]("spawnMiddlewareChain")
	onInitOf          = field[[]func(actor.Context)]("onInit")
)

// HasProducer reports whether the Props make an actor.
func HasProducer(props *actor.Props) bool { return *producerOf(props) != nil }

// HasOnInit reports whether the Props have got a function by actor.WithOnInit. It must be no closure.
func HasOnInit(props *actor.Props, wanted func(actor.Context)) bool {
	return slices.ContainsFunc(*onInitOf(props), func(has func(actor.Context)) bool {
		return reflect.ValueOf(has).Pointer() == reflect.ValueOf(wanted).Pointer()
	})
}

func isHostContext(invoker actor.MessageInvoker) bool {
	return invoker != nil && reflect.TypeOf(invoker).String() == "*actor.actorContext"
}

// propsOf returns where Proto.Actor's own context keeps its Props, and nil for a wrapper of that context.
func propsOf(ctx Context) **actor.Props {
	if !isHostContext(ctx) {
		return nil
	}
	v := reflect.ValueOf(ctx)
	index := propsIndex.Load()
	if index == nil {
		f, _ := v.Type().Elem().FieldByName("props")
		index = &f.Index
		propsIndex.Store(index)
	}
	return pointerTo[*actor.Props](v.Elem().FieldByIndex(*index))
}

var propsIndex atomic.Pointer[[]int]

var mailboxField, _ = reflect.TypeFor[actor.ActorProcess]().FieldByName("mailbox")

// MailboxOf returns the mailbox of an actor, and nil for any other process.
func MailboxOf(proc actor.Process) actor.Mailbox {
	if _, isActor := proc.(*actor.ActorProcess); !isActor {
		return nil
	}
	return *pointerTo[actor.Mailbox](reflect.ValueOf(proc).Elem().FieldByIndex(mailboxField.Index))
}

var deadField, _ = reflect.TypeFor[actor.ActorProcess]().FieldByName("dead")

// TakeStopMark reports whether the stop that is being posted comes from a call of Stop with the actor's PID. The stops that a parent sends
// by its strategy, or in its own stop or restart, set no mark. It returns false for an actor that has lost its name: that one keeps the
// mark, which makes PIDs look the name up again.
func TakeStopMark(system *actor.ActorSystem, self *actor.PID, proc actor.Process) bool {
	if _, isActor := proc.(*actor.ActorProcess); !isActor {
		return true
	}
	hasName := func() bool {
		holder, _ := system.ProcessRegistry.GetLocal(self.GetId())
		return holder == proc
	}
	if !hasName() {
		return false
	}
	mark := (*atomic.Int32)(reflect.ValueOf(proc).Elem().FieldByIndex(deadField.Index).Addr().UnsafePointer())
	wasSet := mark.Swap(0) == 1
	if !hasName() { // the actor has just been removed from the registry
		mark.Store(1)
	}
	return wasSet
}

// field returns the accessor of a field of Props, which panics unless there is such a field of type T.
func field[T any](name string) func(*actor.Props) *T {
	declared, _ := reflect.TypeFor[actor.Props]().FieldByName(name)
	if declared.Type != reflect.TypeFor[T]() {
		return func(*actor.Props) *T { panic("this version of Proto.Actor has no field Props." + name) }
	}
	return func(props *actor.Props) *T { return (*T)(unsafe.Add(unsafe.Pointer(props), declared.Offset)) }
}

// AreSame reports whether one Props is an unchanged copy of the other. Go cannot compare their functions with ==.
func AreSame(a, b *actor.Props) bool {
	const size = unsafe.Sizeof(*a)
	return unsafe.String((*byte)(unsafe.Pointer(a)), size) == unsafe.String((*byte)(unsafe.Pointer(b)), size)
}

// pointerTo returns the address of a private field, and panics unless that has the type T.
func pointerTo[T any](field reflect.Value) *T {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*T)
}

// DeferProducerPanic is an option for Props that have a spawn function: a panic of the producer becomes one of the actor, at its start.
// A router's spawn function waits for ever if the producer of a worker panics.
func DeferProducerPanic(props *actor.Props) {
	if *spawnerOf(props) == nil {
		return
	}
	producer := producerOf(props)
	produce := *producer
	*producer = func(system *actor.ActorSystem) (made actor.Actor) {
		defer func() {
			if v := recover(); v != nil {
				made = Unmade{v}
			}
		}()
		return produce(system)
	}
}

// Unmade stands in for an actor whose producer has panicked.
type Unmade struct{ panicked any }

// ProducerPanic returns what the producer has panicked with.
func (u Unmade) ProducerPanic() any { return u.panicked }

// Receive repeats the producer's panic.
func (u Unmade) Receive(ctx actor.Context) {
	if _, starts := ctx.Message().(*actor.Started); starts {
		panic(u.panicked)
	}
}

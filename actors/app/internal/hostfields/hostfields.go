// Package hostfields reaches the fields of Proto.Actor that have no accessors. A member checks them at its start: see cluster/node/host.go.
package hostfields

import (
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/asynkron/protoactor-go/actor"
)

// field returns the address of a field of the struct that owner points to. It panics unless there is such a field of type T.
func field[T any](owner any, name string) *T {
	f := reflect.ValueOf(owner).Elem().FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Interface().(*T)
}

// HasProducer reports whether the Props make an actor.
func HasProducer(props *actor.Props) bool {
	return *field[actor.ProducerWithActorSystem](props, "producer") != nil
}

// PrependMiddleware puts a receiver middleware before all that the Props have.
func PrependMiddleware(props *actor.Props, first actor.ReceiverMiddleware) {
	own := field[[]actor.ReceiverMiddleware](props, "receiverMiddleware")
	all := slices.Concat([]actor.ReceiverMiddleware{first}, *own)
	*own = nil
	props.Configure(actor.WithReceiverMiddleware(all...))
}

// WrapMailbox passes each mailbox that the Props make through wrap. The Props must have a producer of mailboxes.
func WrapMailbox(props *actor.Props, wrap func(actor.Mailbox) actor.Mailbox) {
	own := field[actor.MailboxProducer](props, "mailboxProducer")
	produce := *own
	*own = func() actor.Mailbox { return wrap(produce()) }
}

// Pin makes this very PID value lead to a process for ever. Other PIDs of that name still go through the registry.
func Pin(pid *actor.PID, to actor.Process) {
	atomic.StorePointer((*unsafe.Pointer)(unsafe.Add(unsafe.Pointer(pid), cacheOffset())), unsafe.Pointer(&to))
}

// Pinned returns the process that a PID value leads to, or nil if that has not been looked up.
func Pinned(pid *actor.PID) actor.Process {
	if to := (*actor.Process)(atomic.LoadPointer((*unsafe.Pointer)(unsafe.Add(unsafe.Pointer(pid), cacheOffset())))); to != nil {
		return *to
	}
	return nil
}

// cacheOffset is where a PID keeps its process.
var cacheOffset = sync.OnceValue(func() uintptr {
	pid := &actor.PID{}
	return uintptr(unsafe.Pointer(field[*actor.Process](pid, "p"))) - uintptr(unsafe.Pointer(pid))
})

// AreSame reports whether one Props is an unchanged copy of the other. Go cannot compare their functions with ==.
func AreSame(a, b *actor.Props) bool {
	type memory = [unsafe.Sizeof(*a)]byte
	return *(*memory)(unsafe.Pointer(a)) == *(*memory)(unsafe.Pointer(b))
}

// Self returns where an actor's context keeps its PID. Only the actor's own turn may write there.
func Self(c actor.Context) **actor.PID { return field[*actor.PID](c, "self") }

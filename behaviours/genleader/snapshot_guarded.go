package genleader

import (
	"hash/maphash"
	"reflect"
	"sync"
	"sync/atomic"
)

// A guardedWatch tells whether FromLeader changes the fields that fingerprint leaves out: atomic numbers, and those beside a mutex.
// Other goroutines may write them at any time, as with a list of subscribers. So they count as replicated state only while they have
// changed more often during FromLeader than between its calls.
type guardedWatch struct {
	last            uint64
	known           bool // last is the fingerprint of the latest look
	during, between int
}

func (w *guardedWatch) changedByFromLeader() bool { return w.during > w.between }

func (w *guardedWatch) beforeFromLeader(b Behaviour) {
	if w.look(b) {
		w.between++
	}
}

func (w *guardedWatch) afterFromLeader(b Behaviour) {
	if w.look(b) {
		w.during++
	}
}

// look says whether the behaviour is known to have changed since the look before.
func (w *guardedWatch) look(b Behaviour) bool {
	v := reflect.Indirect(reflect.ValueOf(b))
	if !v.IsValid() {
		return false
	}
	var h maphash.Hash
	h.SetSeed(fingerprintSeed)
	known := hashGuarded(&h, v, v.Type().PkgPath(), fingerprintDepth)
	changed := known && w.known && h.Sum64() != w.last
	w.last, w.known = h.Sum64(), known
	return changed
}

// hashGuarded is hashValue, and also reads shared structs while it holds their mutexes. It never waits: false means that one was taken.
func hashGuarded(h *maphash.Hash, v reflect.Value, ownPackage string, depth int) bool {
	switch kind := v.Kind(); {
	case depth == 0:
	case kind == reflect.String:
		maphash.WriteComparable(h, v.Len())
	case kind == reflect.Pointer:
		isFollowed := v.Type().Elem().PkgPath() == ownPackage || v.Type().Elem().PkgPath() == "sync/atomic"
		return !isFollowed || hashGuarded(h, v.Elem(), ownPackage, depth-1)
	case kind != reflect.Struct:
		hashValue(h, v, ownPackage, depth)
	case v.Type().PkgPath() == "sync/atomic":
		hashAtomic(h, v)
	case v.Type().PkgPath() != "sync":
		return hashLocked(h, v, ownPackage, depth)
	}
	return true
}

func hashLocked(h *maphash.Hash, v reflect.Value, ownPackage string, depth int) bool {
	var held []tryLocker
	defer func() {
		for _, mutex := range held {
			mutex.Unlock()
		}
	}()
	for i := range v.NumField() {
		if mutex := mutexIn(v.Field(i)); mutex != nil {
			if !mutex.TryLock() {
				return false
			}
			held = append(held, mutex)
		}
	}
	if len(held) == 0 && isShared(v.Type()) {
		return true // it is guarded in another way
	}
	for i := range v.NumField() {
		if !hashGuarded(h, v.Field(i), ownPackage, depth-1) {
			return false
		}
	}
	return true
}

type tryLocker interface {
	TryLock() bool
	Unlock()
}

// mutexIn returns the mutex that a field is or points to, or nil.
func mutexIn(field reflect.Value) tryLocker {
	if field.Type() == reflect.TypeFor[*sync.Mutex]() || field.Type() == reflect.TypeFor[*sync.RWMutex]() {
		field = field.Elem()
	}
	if mutex := pointerTo[sync.Mutex](field); mutex != nil {
		return mutex
	}
	if mutex := pointerTo[sync.RWMutex](field); mutex != nil {
		return mutex
	}
	return nil
}

func hashAtomic(h *maphash.Hash, v reflect.Value) {
	if n := pointerTo[atomic.Int32](v); n != nil {
		maphash.WriteComparable(h, n.Load())
	}
	if n := pointerTo[atomic.Int64](v); n != nil {
		maphash.WriteComparable(h, n.Load())
	}
	if n := pointerTo[atomic.Uint32](v); n != nil {
		maphash.WriteComparable(h, n.Load())
	}
	if n := pointerTo[atomic.Uint64](v); n != nil {
		maphash.WriteComparable(h, n.Load())
	}
}

// pointerTo returns the address of a value if that is a T, also in an unexported field. Otherwise it returns nil.
func pointerTo[T any](v reflect.Value) *T {
	if !v.CanAddr() || v.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(v.Addr().UnsafePointer())
}

package quota

import (
	"reflect"
	"sync"

	"google.golang.org/protobuf/proto"
)

const (
	// overhead stands for a message's envelope and its place in the queues.
	overhead = 256
	// mostValues bounds the work for one message, and mostSampled that for one slice.
	mostValues  = 256
	mostSampled = 8
)

// SizeOf estimates the memory that a message takes while it waits. A protobuf message counts as its encoding. Any other value counts with
// its strings and slices. What lies behind a further pointer, in a map or beside a mutex is left out: other goroutines may be using it.
func SizeOf(msg any) int64 {
	if encodable, is := msg.(proto.Message); is {
		return overhead + int64(proto.Size(encodable))
	}
	v := reflect.Indirect(reflect.ValueOf(msg))
	if !v.IsValid() {
		return overhead
	}
	w := walk{left: mostValues}
	return overhead + int64(v.Type().Size()) + w.behind(v)
}

// A walk looks at a bounded number of values.
type walk struct{ left int }

var (
	mutexType   = reflect.TypeFor[sync.Mutex]()
	rwMutexType = reflect.TypeFor[sync.RWMutex]()
	protoType   = reflect.TypeFor[proto.Message]()
)

// behind returns the bytes that a value refers to, without its own.
func (w *walk) behind(v reflect.Value) int64 {
	w.left--
	if w.left < 0 {
		return 0
	}
	switch v.Kind() {
	case reflect.String:
		return int64(v.Len())
	case reflect.Slice:
		return int64(v.Len())*int64(v.Type().Elem().Size()) + w.behindElements(v)
	case reflect.Array:
		return w.behindElements(v)
	case reflect.Struct:
		return w.behindFields(v)
	case reflect.Interface:
		if !v.IsNil() {
			return int64(v.Elem().Type().Size()) + w.behind(v.Elem())
		}
	case reflect.Pointer:
		if !v.IsNil() && v.Type().Implements(protoType) {
			exported := reflect.NewAt(v.Type().Elem(), v.UnsafePointer()) // the field may be unexported
			encodable, _ := reflect.TypeAssert[proto.Message](exported)
			return int64(proto.Size(encodable))
		}
	default:
	}
	return 0
}

// behindElements takes a few elements for typical of all.
func (w *walk) behindElements(v reflect.Value) (bytes int64) {
	sampled := min(v.Len(), mostSampled)
	if isNumber := v.Type().Elem().Kind() <= reflect.Complex128; isNumber || sampled == 0 {
		return 0
	}
	for i := range sampled {
		bytes += w.behind(v.Index(i * v.Len() / sampled))
	}
	return bytes * int64(v.Len()) / int64(sampled)
}

func (w *walk) behindFields(v reflect.Value) (bytes int64) {
	for i := range v.NumField() {
		t := v.Field(i).Type()
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t == mutexType || t == rwMutexType {
			return 0
		}
	}
	for i := range v.NumField() {
		bytes += w.behind(v.Field(i))
	}
	return bytes
}

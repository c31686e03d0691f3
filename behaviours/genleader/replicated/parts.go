package replicated

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// A part describes a type to replicas that may have other types. Its JSON is a stored format.
type part struct {
	Kind string           `json:"kind"`
	Of   map[string]*part `json:"of,omitempty"` // fields by their name in lower case or their protobuf number, or the element
	Up   int              `json:"up,omitempty"` // the number of levels above a repeatedKind at which its type is described

	outer *part
}

// The kind of a scalar is its name in Go.
const (
	structKind   = "struct"
	messageKind  = "message"
	listKind     = "list"
	mapKind      = "map"
	opaqueKind   = "opaque"   // the type encodes itself, or lies too deep
	repeatedKind = "repeated" // the type contains itself
	droppedKind  = "dropped"  // only former releases have the field

	element      = "[]"
	maxPartDepth = 10 // types that refer to each other have very many paths
)

// partOf describes a type. Within has the Go types and the names of the messages on the way to it.
func partOf(t reflect.Type, within []any) *part {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[time.Time]():
		return &part{Kind: "time"}
	case encodesItself(t) || isBytes(t):
		return &part{Kind: opaqueKind}
	case isMessage(t):
		return partOfMessage(reflect.New(t).Interface().(proto.Message).ProtoReflect().Descriptor(), within)
	}
	if p := cutShort(t, within); p != nil {
		return p
	}
	within = append(within, t)
	switch t.Kind() {
	case reflect.Struct:
		p := &part{Kind: structKind, Of: map[string]*part{}}
		p.addFields(t, within)
		return p
	case reflect.Map:
		return &part{Kind: mapKind, Of: map[string]*part{element: partOf(t.Elem(), within)}}
	case reflect.Slice, reflect.Array:
		return &part{Kind: listKind, Of: map[string]*part{element: partOf(t.Elem(), within)}}
	case reflect.Int, reflect.Uint:
		return &part{Kind: t.Kind().String() + "64"}
	default:
		return &part{Kind: t.Kind().String()}
	}
}

// cutShort returns nil for a type that has to be described.
func cutShort(identity any, within []any) *part {
	if at := slices.Index(within, identity); at >= 0 {
		return &part{Kind: repeatedKind, Up: len(within) - at}
	}
	if len(within) >= maxPartDepth {
		return &part{Kind: opaqueKind}
	}
	return nil
}

func (p *part) addFields(t reflect.Type, within []any) {
	for field := range t.Fields() {
		switch name := partName(field); {
		case p.Of[name] != nil && isInlined(field):
		case isInlined(field):
			p.Of[name] = &part{Kind: repeatedKind, Up: 1} // the exact form has the embedded struct as a field
			p.addFields(pointee(field.Type), within)
		case isQuoted(field):
			p.Of[name] = &part{Kind: "quoted"}
		default:
			p.Of[name] = partOf(field.Type, within)
		}
	}
}

func partOfMessage(m protoreflect.MessageDescriptor, within []any) *part {
	if p := cutShort(m.FullName(), within); p != nil {
		return p
	}
	p := &part{Kind: messageKind, Of: map[string]*part{}}
	for i := range m.Fields().Len() {
		field := m.Fields().Get(i)
		inner := &part{Kind: field.Kind().String()}
		if field.Message() != nil {
			inner = partOfMessage(field.Message(), append(within, m.FullName()))
		}
		p.Of[numberName(field.Number())] = inner
	}
	return p
}

func partName(field reflect.StructField) string    { return strings.ToLower(exactName(field)) }
func numberName(n protoreflect.FieldNumber) string { return strconv.Itoa(int(n)) }

func pointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// isInlined reports whether JSON takes the fields of an embedded struct for those of the outer one.
func isInlined(field reflect.StructField) bool {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	return field.Anonymous && name == "" && pointee(field.Type).Kind() == reflect.Struct && formOf(pointee(field.Type)) == plainForm
}

func isQuoted(field reflect.StructField) bool {
	return slices.Contains(strings.Split(field.Tag.Get("json"), ",")[1:], "string")
}

// UnmarshalJSON links each part to the one around it, which inner needs.
func (p *part) UnmarshalJSON(data []byte) error {
	type plain part
	err := json.Unmarshal(data, (*plain)(p))
	for _, inner := range p.Of {
		inner.outer = p
	}
	return err
}

// inner returns a field or the element. A nil part stands for any type, and so has every field.
func (p *part) inner(name string) (inner *part, has bool) {
	if p == nil || p.Kind == opaqueKind {
		return nil, true
	}
	if inner, has = p.Of[name]; has {
		for range inner.Up {
			inner = inner.outer
		}
	}
	return inner, has
}

func (p *part) hash() uint64 { return hashText(types{Request: p}.bytes()) }

func (p *part) isLike(other *part) bool {
	return other != nil && p.Kind == other.Kind && p.Up == other.Up
}

// isWithin reports whether another type has all parts of this one.
func (p *part) isWithin(other *part) bool {
	if !p.isLike(other) {
		return p.Kind == droppedKind
	}
	for name, inner := range p.Of {
		if !inner.isWithin(other.Of[name]) {
			return false
		}
	}
	return true
}

// sharedWith returns the parts that both types have.
func (p *part) sharedWith(other *part) *part {
	if !p.isLike(other) {
		return &part{Kind: droppedKind}
	}
	shared := &part{Kind: p.Kind, Up: p.Up, Of: map[string]*part{}}
	for name, inner := range p.Of {
		if inner.isLike(other.Of[name]) {
			shared.Of[name] = inner.sharedWith(other.Of[name])
		}
	}
	return shared
}

// after returns the type with the fields that only a former one has, as dropped.
func (p *part) after(former *part) *part {
	if !p.isLike(former) {
		return p
	}
	next := &part{Kind: p.Kind, Up: p.Up, Of: map[string]*part{}}
	for name := range former.Of {
		next.Of[name] = &part{Kind: droppedKind}
	}
	for name, inner := range p.Of {
		next.Of[name] = inner.after(former.Of[name])
	}
	return next
}

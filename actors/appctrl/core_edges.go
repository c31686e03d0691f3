package appctrl

import (
	"cmp"
	_ "embed" // the table of changes
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/gendac/gendac/actors/app"
)

// An Edge is a change of phase that one event has made.
type Edge struct {
	From  Phase
	Event string // the name of its type
	To    Phase
}

// String is the edge for people: "running -> idle on Goal".
func (e Edge) String() string { return fmt.Sprintf("%v -> %v on %s", e.From, e.To, e.Event) }

// doc has the table of all changes of phase. What people read there is what the controller is held to while it runs.
//
//go:embed doc.go
var doc string

var declared = sync.OnceValue(func() map[Edge]bool {
	edges, phase := map[Edge]bool{}, func(name string) Phase { return Phase(slices.Index(phases[:], name)) }
	for line := range strings.Lines(doc) {
		fields := strings.Fields(strings.TrimPrefix(line, "//"))
		if len(fields) < 4 || fields[2] != "->" || !slices.Contains(phases[:], fields[0]) {
			continue
		}
		for _, to := range fields[3:] {
			edges[Edge{phase(fields[0]), fields[1], phase(to)}] = true
		}
	}
	return edges
})

// Compare orders edges: by where they begin, then by where they lead.
func (e Edge) Compare(other Edge) int {
	return cmp.Or(cmp.Compare(e.From, other.From), cmp.Compare(e.To, other.To), strings.Compare(e.Event, other.Event))
}

// Edges returns all changes of phase that the table has, in their order.
func Edges() []Edge { return slices.SortedFunc(maps.Keys(declared()), Edge.Compare) }

// undeclared returns the edge that a step took, if the table lacks it.
func undeclared(before state, in input, next state) (Edge, bool) {
	if next.Phase == before.Phase {
		return Edge{}, false
	}
	edge := Edge{before.Phase, reflect.TypeOf(in.Event).Name(), next.Phase}
	if declared()[edge] || (next.Limits.Order != nil && followsTable(before, next, edge)) {
		return edge, false
	}
	if before.Role != app.Active || before.Term == in.Held && before.Term > before.Lapsed {
		return edge, true
	}
	// An active entry whose lease term is not held any more takes any event as Lapsed, and is idle where it would start again.
	lapsed := declared()[Edge{edge.From, reflect.TypeFor[Lapsed]().Name(), edge.To}]
	return edge, !lapsed && (edge.To != Idle || !declared()[Edge{edge.From, edge.Event, Starting}])
}

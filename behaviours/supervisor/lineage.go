package supervisor

import (
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
)

// A lineage has the name of an actor, and those of its nearest ancestors. A name alone proves no ancestry: "a/b" may be a sibling of "a". So
// a lineage has only what supervisors know, which is their parents and their children. It ends at a plain actor below a plain actor.
type lineage struct {
	names   []string // each is the parent of the next
	isWhole bool     // the first name is that of a root
}

// lineageOf returns what an actor knows of itself. A guardian does not count as a parent: its name begins no other.
func lineageOf(ctx actor.Context) lineage {
	self, parent := ctx.Self().GetId(), ctx.Parent().GetId()
	if ctx.Parent() == nil || !strings.HasPrefix(self, parent+"/") {
		return lineage{names: []string{self}, isWhole: true}
	}
	return lineage{names: []string{parent, self}}
}

func (l lineage) name() string { return l.names[len(l.names)-1] }

// with returns the lineage of a child.
func (l lineage) with(child string) lineage {
	l.names = slices.Concat(l.names, []string{child})
	return l
}

// below adds the lineage of the parent of one of the names, if that reaches further up.
func (l lineage) below(parent lineage, child string) lineage {
	if i := slices.Index(l.names, child); i >= 0 && i <= len(parent.names) {
		return lineage{names: slices.Concat(parent.names, l.names[i:]), isWhole: parent.isWhole}
	}
	return l
}

// has reports whether a name is known to be that of the actor, or of an ancestor.
func (l lineage) has(name string) bool { return slices.Contains(l.names, name) }

// mayHave is like has, but above the known ancestors it goes by the names.
func (l lineage) mayHave(name string) bool {
	return l.has(name) || (!l.isWhole && strings.HasPrefix(l.names[0], name+"/"))
}

// hasChild reports whether both names are known, and the first is that of the second's parent.
func (l lineage) hasChild(parent, child string) bool {
	i := slices.Index(l.names, child)
	return i > 0 && l.names[i-1] == parent
}

func (l lineage) hasRoot(name string) bool { return l.isWhole && l.names[0] == name }

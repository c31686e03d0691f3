package app

import (
	"strings"
	"sync"

	"github.com/asynkron/protoactor-go/actor"
)

// An actorName is the name of an actor in one system.
type actorName struct {
	system *actor.ActorSystem
	id     string
}

// nameHolders has the *mailGuard of each actorName that an actor of Props has or is about to get.
var nameHolders sync.Map

// takeName returns the name for the actor: NAME or NAME/COPY, with @GROUP if another group holds that. An actor of the instance that has
// not ended yet has the same name, and so keeps a second one from starting, until its tree is abandoned.
func (g *mailGuard) takeName(name string) string {
	if name == "" {
		return ""
	}
	if parts := strings.Split(g.role().Instance(), "/"); len(parts) >= 3 {
		name += "/" + parts[1]
	}
	qualified := name + "@" + g.group()
	if _, taken := g.role().System().ProcessRegistry.GetLocal(qualified); taken {
		return qualified
	}
	g.name = actorName{g.role().System(), name}
	value, _ := nameHolders.LoadOrStore(g.name, g)
	holder := value.(*mailGuard)
	if holder.group() != g.group() {
		return qualified
	}
	return name
}

// releaseName leaves a name that is kept for a restart to the keptMail.
func (g *mailGuard) releaseName() {
	if kept := g.kept.Load(); kept == nil || kept.isGivenUp() {
		nameHolders.CompareAndDelete(g.name, g)
	}
}

func (g *mailGuard) group() string {
	group, _, _ := strings.Cut(g.role().Instance(), "/")
	return group
}

package genleader

import (
	"slices"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// joiners have asked to join while the electorate was changing, the first one first. Each is admitted as soon as the change before it
// is applied, and need not ask again.
type joiners []waitingJoiner

type waitingJoiner struct {
	who   Member
	hello *wire.Hello
}

// put keeps the latest question of each name.
func (all *joiners) put(who Member, hello *wire.Hello) {
	if i := slices.IndexFunc(*all, func(j waitingJoiner) bool { return j.who.Name == who.Name }); i >= 0 {
		(*all)[i] = waitingJoiner{who, hello}
		return
	}
	*all = append(*all, waitingJoiner{who, hello})
}

// admitNext admits the first joiner that is still the process which has asked. Every other change of the electorate comes first.
func (c *core) admitNext() {
	for c.mayChange() && len(c.rounds.governs.joiners) > 0 && c.nextChange() == nil && !c.members.takeback.counts {
		g := &c.rounds.governs
		next := g.joiners[0]
		g.joiners = g.joiners[1:]
		if who := next.who; c.peers.links[who.Name] == who.Incarnation && c.latestOf(who.Name) <= who.Incarnation && c.idOf(who) == next.hello.GetId() {
			c.admit(who, next.hello)
		}
	}
}

// admitsJoiners says whether a change of the electorate is under way, and further joiners wait for its end.
func (c *core) admitsJoiners() bool {
	return c.rounds != nil && c.rounds.governs.underway && len(c.rounds.governs.joiners) > 0
}

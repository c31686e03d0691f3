package admin

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// An Actor is one actor of a member at one moment. The fields from Behaviour on are empty unless it was inspected.
type Actor struct {
	ID      string
	Parent  string // the nearest listed actor above it
	Restart string // when the member's supervisor restarts it

	Behaviour   string
	Phase       string
	Status      string // the actor's own description of its state, if that is a text
	Mailbox     int    // messages that wait
	Handled     uint64
	LastMessage string // its type
	Err         string // why it could not be inspected
}

// An ActorTree has some actors of a member, each parent before its children.
type ActorTree struct {
	Actors []Actor
	Total  int // of those that match, listed or not
}

// Actors lists the member's actors whose ids contain match, and inspects the one whose id it is. It needs operator access, and fails as Status
// does.
func (c Client) Actors(ctx context.Context, match string) (ActorTree, error) {
	r, err := question(ctx, c, adminv1.NewActorsClient(c.rpc()).Tree, &adminv1.ActorsRequest{Match: match})
	tree := ActorTree{Total: int(r.GetTotal())}
	for _, a := range r.GetActors() {
		tree.Actors = append(tree.Actors, Actor{
			ID: a.GetId(), Parent: a.GetParent(), Restart: a.GetRestart(), Behaviour: a.GetBehaviour(), Phase: a.GetPhase(),
			Status: a.GetStatus(), Mailbox: int(a.GetMailbox()), Handled: a.GetHandled(), LastMessage: a.GetLastMessage(), Err: a.GetError(),
		})
	}
	return tree, err
}

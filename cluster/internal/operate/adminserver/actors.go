package adminserver

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// actorsAPI answers gendac.admin.v1.Actors.
type actorsAPI struct{ backend Backend }

// Tree implements the procedure of that name.
func (a *actorsAPI) Tree(ctx context.Context, r *adminv1.ActorsRequest) (*adminv1.ActorsResponse, error) {
	tree := a.backend.Actors(ctx, r.GetMatch())
	out := &adminv1.ActorsResponse{Total: uint32(tree.Total)}
	for _, a := range tree.Actors {
		out.Actors = append(out.Actors, &adminv1.Actor{
			Id: adminwire.Short(a.ID, adminwire.MaxWhy), Parent: adminwire.Short(a.Parent, adminwire.MaxWhy), Restart: a.Restart, Behaviour: a.Behaviour, Phase: a.Phase,
			Status: adminwire.Short(a.Status, adminwire.MaxWhy), Mailbox: uint32(a.Mailbox), Handled: a.Handled, LastMessage: a.LastMessage, Error: adminwire.Short(a.Err, adminwire.MaxWhy),
		})
	}
	return out, nil
}

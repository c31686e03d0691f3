package appctrl

import (
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

func (i *instance) follow(c actor.Context, msg *follow) {
	done := followed{Gen: msg.Gen}
	if follower, is := i.app.(app.Follower); is {
		if err := i.guard("Follow", func() error { return follower.Follow(i.ctx, msg.Active) }); err != nil {
			done.Err = reasonOf(err)
		}
	}
	c.Send(i.control, done)
}

func (i *instance) maintain(c actor.Context, msg *maintain) {
	done := followed{Gen: msg.Gen}
	if maintainer, is := i.app.(app.Maintainer); is {
		if err := i.guard("Maintain", func() error { return maintainer.Maintain(i.ctx, msg.On) }); err != nil {
			done.Err = reasonOf(err)
		}
	}
	c.Send(i.control, done)
}

// demote leaves the service running, so the value still needs its Stop.
func (i *instance) demote() error {
	i.watch.End()
	i.ctx.Wait()
	demoter, is := i.app.(app.Demoter)
	if !is || i.ctx.Role() != app.Active {
		return nil
	}
	return i.guard("Demote", func() error { return demoter.Demote(i.ctx) })
}

// detach says whether the service goes on without the value.
func (i *instance) detach() bool {
	detacher, is := i.app.(app.Detacher)
	if !is {
		return false
	}
	i.watch.End()
	i.ctx.Wait()
	if err := i.guard("Detach", func() error { return detacher.Detach(i.ctx) }); err != nil {
		i.ctx.Logger().Warn("the service cannot be left running, and is stopped", slog.Any("err", err))
		return false
	}
	i.entered = false
	return true
}

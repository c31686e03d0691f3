package node

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/agentcheck"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

const (
	withdrawWithin  = 250 * time.Millisecond // how long a catalogue may delay the report of a quiesce
	unpublishWithin = time.Second            // and the end of the member
)

// balancers are what shows this member's roles to the world outside. Each part may be nil.
type balancers struct {
	checks      net.Listener
	publication roles.Publication
}

func (n *Node) openBalancers() (err error) {
	b := &n.balancers
	if addr := n.cfg.AgentCheck; addr != "" {
		if b.checks, err = net.Listen("tcp", addr); err != nil {
			return &Error{"AgentCheck", addr, err.Error()}
		}
		go agentcheck.Serve(b.checks, func(unit string, role app.Role) error {
			_, err := n.Role(unit, role)
			return err
		})
	}
	if n.cfg.Publisher != nil {
		self := roles.Self{Cluster: n.cfg.Cluster, Member: model.Member(n.Self()), Addr: n.remoting.Addr(), Lease: n.cfg.Spec.Timing.Lease.Std()}
		b.publication, err = n.cfg.Publisher.Publish(self, n.WatchRoles())
	}
	return err
}

func (b *balancers) awaitWithdrawn() {
	if b.publication != nil {
		ctx, cancel := context.WithTimeout(context.Background(), withdrawWithin)
		defer cancel()
		b.publication.AwaitWithdrawn(ctx)
	}
}

func (b *balancers) err() error {
	if b.publication == nil {
		return nil
	}
	return b.publication.Err()
}

func (b *balancers) alarms() []admin.Alarm {
	err := b.err()
	if err == nil {
		return nil
	}
	var since time.Time
	if stale, is := errors.AsType[*roles.StaleError](err); is {
		since = stale.Since.UTC()
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmServices, Since: since, Text: "services: " + err.Error(),
		Remedy: "repair the catalogue: units run and fail over without it, but clients that ask it may not find them",
	}.Declared()}
}

func (b *balancers) close(ctx context.Context) {
	if b.checks != nil {
		_ = b.checks.Close()
	}
	if b.publication != nil {
		ctx, cancel := context.WithTimeout(ctx, unpublishWithin)
		defer cancel()
		b.publication.Close(ctx)
	}
}

package node

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/operate/actortree"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// backend is the member behind the admin API.
type backend struct{ *Node }

var _ adminserver.Prover = backend{}

// Approve answers Releases/Approve of the admin API.
func (b backend) Approve(ctx context.Context, revision string, lasts time.Duration) error {
	if err := b.core.Control().Approve(ctx, revision, lasts); err != nil {
		return assembly.OrderError(err)
	}
	return nil
}

// Proven implements adminserver.Prover.
func (b backend) Proven() error { return b.core.Proven() }

// Controls implements adminserver.Backend.
func (b backend) Controls() admin.Controls { return controls{b.Control()} }

// Specifications implements adminserver.Backend.
func (b backend) Specifications() admin.Specifications { return b.Control() }

// Shutdown implements adminserver.Backend.
func (b backend) Shutdown(ctx context.Context, force bool) error {
	if len(b.cfg.AdminListeners) > 0 && !force {
		return fmt.Errorf("%w: the next request at its socket would start %s again; stop both: systemctl stop gendac.socket gendac.service",
			admin.ErrBadRequest, b.cfg.Name)
	}
	return b.Node.Shutdown(ctx, force)
}

// Journal implements adminserver.Backend.
func (b backend) Journal(ctx context.Context, of model.Unit) iter.Seq2[[]byte, error] {
	var instances []model.Instance
	if of != (model.Unit{}) {
		for _, u := range b.core.Specification().Units.All {
			for _, name := range u.Run {
				if u.Name == of || of.Copy == "" && u.Name.Group == of.Group {
					instances = append(instances, model.Instance{Unit: u.Name, App: name})
				}
			}
		}
	}
	return func(yield func([]byte, error) bool) {
		if of != (model.Unit{}) && len(instances) == 0 {
			yield(nil, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, of))
			return
		}
		for entry, err := range b.Node.Journal(ctx, instances...) {
			if err != nil {
				yield(nil, err)
				return
			}
			if line, err := json.Marshal(entry); !yield(line, err) {
				return
			}
		}
	}
}

// Actors implements adminserver.Backend.
func (b backend) Actors(ctx context.Context, match string) admin.ActorTree {
	return actortree.List(ctx, b.system, match, b.core.Trees()...)
}

// controls is a Control for callers that may be elsewhere: what this member knows by itself comes without an error.
type controls struct{ Control }

func (c controls) Wishes(ctx context.Context) ([]model.Wish, error) {
	c.body.Refresh(ctx)
	return c.Control.Wishes(), nil
}

func (c controls) History(context.Context) ([]model.Event, error) { return c.Control.History(), nil }

// Events implements admin.Controls.
func (c controls) Events(ctx context.Context, since model.Since) iter.Seq2[model.Occurrence, error] {
	return func(yield func(model.Occurrence, error) bool) {
		for o := range c.Control.Events(ctx, since) {
			if !yield(o, nil) {
				return
			}
		}
		if since.Follow && ctx.Err() == nil {
			yield(model.Occurrence{}, admin.ErrStopping)
		}
	}
}

// Overview implements adminserver.Backend.
func (b backend) Overview(what admin.Selection) (admin.Overview, error) { return b.core.Overview(what) }

// Units implements adminserver.Backend.
func (b backend) Units(what admin.Selection, after string) (admin.Page, error) {
	return b.core.Units(what, after)
}

// OpenedDict implements adminserver.Backend.
func (b backend) OpenedDict(name string) (dict *gdict.Dict, joined func() error, err error) {
	return b.core.OpenedDict(name)
}

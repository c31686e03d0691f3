package platform_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

func TestEntities(t *testing.T) {
	long.Test(t)
	playColumn(t,
		way{name: "handlers", recommended: true, mend: restartHung, inapplicable: notForHandlers, declare: func(c *code) release {
			if c.does(changesType) {
				return entityRelease(entity.Of(group, entity.OnCall(func(*entity.Entity, *struct{ IDs int }, pageEntry) (page, error) { return page{}, nil })))
			}
			return entityRelease(pages(func(_ *entity.Entity, id string) error { return c.onEntityWrite(id) }))
		}},
		way{name: "props", mend: restartHung, inapplicable: notForEntityActors, declare: func(c *code) release {
			return entityRelease(entity.OfProps(group, pageProps(c), entity.Config{}))
		}},
		way{name: "app", mend: restartHung, inapplicable: notForEntityActors, declare: func(c *code) release {
			r := entityRelease()
			r.program.Apps = app.Registry{group: entity.OfProps("", pageProps(c), entity.Config{}).App()}
			return r
		}},
	)
}

func notForHandlers(r row, _ moment) string {
	switch r {
	case neverReplies:
		return "a handler replies by returning"
	case cannotStart, cannotStop:
		return "a handler has no start and no stop"
	default:
		return ""
	}
}

func notForEntityActors(r row, _ moment) string {
	if r == changesType {
		return "the type of an actor's state is known at its first use, which TestABadReleaseStallsAtItsFirstProcess plays"
	}
	return ""
}

// The ledger has a page for each key. An entry without an ID only reads.
type (
	page      struct{ IDs []string }
	pageEntry struct {
		entity.Returns[page]
		ID string
	}
)

const pageCount, pageUnits = 37, 3

func (c *code) onEntityWrite(id string) error {
	err := c.onWrite(id)
	if errors.Is(err, errProviderDown) {
		return fmt.Errorf("%w: %w", entity.ErrTryAgain, err)
	}
	return err
}

func pages(before func(self *entity.Entity, id string) error, more ...entity.Handler[page]) *entity.Kind {
	return entity.Of(group, append(more, entity.OnCall(func(self *entity.Entity, p *page, e pageEntry) (page, error) {
		if e.ID == "" {
			return *p, nil
		}
		p.IDs = append(p.IDs, e.ID)
		return page{}, before(self, e.ID)
	}))...)
}

func entityRelease(kinds ...*entity.Kind) release {
	r := release{program: program.Program{Entities: kinds}}
	r.adjust = func(cfg *node.Config) { // a canary among 32 units would get a call in eight seconds
		cfg.MayReplace = nil
		for i := range cfg.Spec.Groups {
			cfg.Spec.Groups[i].Copies = pageUnits
		}
	}
	r.write = func(ctx context.Context, from platform.Process, id string) error {
		n, _ := strconv.Atoi(id)
		_, err := entity.Ask(ctx, entity.In(group, from.Active), strconv.Itoa(n%pageCount), pageEntry{ID: id})
		return err
	}
	r.read = func(ctx context.Context, from platform.Process) (map[string]int, error) {
		return readPages(ctx, from, group)
	}
	return r
}

func readPages(ctx context.Context, from platform.Process, group string) (map[string]int, error) {
	ledger := map[string]int{}
	for key := range pageCount {
		p, err := entity.Ask(ctx, entity.In(group, from.Active), strconv.Itoa(key), pageEntry{})
		if err != nil {
			return nil, err
		}
		for _, id := range p.IDs {
			ledger[id]++
		}
	}
	return ledger, nil
}

type pageServer struct {
	genserver.Defaults
	code *code
	page page
}

func pageProps(c *code) *actor.Props {
	pages(nil) // registers the types of the messages
	return genserver.Props(func() genserver.Server { return &pageServer{code: c} })
}

func (s *pageServer) Init(ctx *genserver.Context) error {
	return errors.Join(s.code.onStart(), entity.From(ctx).Keep(&s.page))
}

func (s *pageServer) Terminate(*genserver.Context, error) { s.code.onStop() }

func (s *pageServer) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	id := req.(pageEntry).ID
	if id == "" {
		return genserver.Reply(s.page)
	}
	switch err := s.code.onEntityWrite(id); {
	case errors.Is(err, errNoReply):
		return genserver.NoReply()
	case err != nil:
		return genserver.ReplyError(err)
	}
	s.page.IDs = append(s.page.IDs, id)
	return genserver.Reply(page{})
}

package entity_test

import (
	"context"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
)

func TestANestedCallFollowsTheEarlierTurns(t *testing.T) {
	call := func(ctx context.Context, g *entity.Group, p *puppet) {
		_, _ = entity.Call[*wrapperspb.StringValue](ctx, g, "b", text("add "+p.text+",")) // b has what has arrived
	}
	for name, nest := range map[string]func(*puppet){
		"a call":          func(p *puppet) { call(p.Context(), p.Group("notes"), p) },
		"another context": func(p *puppet) { call(context.Background(), p.Group("notes"), p) },
		"another group":   func(p *puppet) { call(p.Context(), p.site.Group, p) },
		"a cast":          func(p *puppet) { _ = p.Group("notes").Cast(p.Context(), "b", text("add "+p.text+",")) },
	} {
		t.Run(name, func(t *testing.T) {
			db := newBatchStore()
			perform(t, entity.Config{Batch: true, Store: db}, play{"nest": does(nest)}, func(t *testing.T, s stage) {
				got := queueUp(s, db, ":add 1", ":nest 2", ":add X", ":nest 3", ":add X", "x:nest 4")
				if textsOf(got) != "01 012 failed 0123 failed 01234" {
					t.Errorf("%+v", got)
				}
				db.has(t, "b", "012,0123,01234,")
			})
		})
	}
}

package entity_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

type (
	addItem struct {
		entity.Returns[basketContent]
		Name string
	}
	countItems struct {
		entity.Returns[*wrapperspb.Int64Value]
	}
	unanswerable struct {
		entity.Returns[struct{ N int }]
	}
	basketContent struct{ Items []string }
)

func init() {
	entity.Register[addItem]("test.add")
	entity.Register[countItems]("test.count")
	entity.Register[unanswerable]("test.unanswerable")
	entity.Register[basketContent]("test.content")
}

type basket struct {
	genserver.Defaults
	content basketContent
}

func (b *basket) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&b.content) }

func (b *basket) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	switch req := req.(type) {
	case addItem:
		b.content.Items = append(b.content.Items, req.Name)
		return req.Reply(b.content)
	case countItems:
		return req.Reply(wrapperspb.Int64(int64(len(b.content.Items))))
	}
	panic("it was sent")
}

func (b *basket) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	b.content.Items = append(b.content.Items, msg.(string))
	return genserver.NoReply()
}

func TestGoStructsAreMessages(t *testing.T) {
	runProps(t, genserver.Props(func() genserver.Server { return &basket{} }), entity.Config{}, func(t *testing.T, s *site) {
		ctx := t.Context()
		if err := s.Tell(ctx, "a", "tea"); err != nil {
			t.Error(err)
		}
		for range 2 {
			content, err := entity.AskOnce(ctx, s.Group, "a", "1", addItem{Name: "jam"})
			if err != nil || strings.Join(content.Items, " ") != "tea jam" {
				t.Errorf("%v, %v", content, err)
			}
		}
		_, unknownReply := entity.Ask(ctx, s.Group, "a", unanswerable{})
		_, pointer := entity.Ask(ctx, s.Group, "a", &addItem{})
		_, lossy := entity.Ask(ctx, s.Group, "a", addItem{Name: "\xff"})
		for want, err := range map[string]error{"the reply to": unknownReply, "*entity_test.addItem": pointer, "UTF-8": lossy} {
			if !errors.Is(err, process.ErrUnsupported) || !strings.Contains(err.Error(), want) {
				t.Errorf("%v, wanted %q", err, want)
			}
		}
		if n, err := entity.Ask(ctx, s.Group, "a", countItems{}); err != nil || n.GetValue() != 2 {
			t.Errorf("%v, %v", n, err)
		}
	})
}

func TestRegisterRefusesWhatWouldGoWrongLater(t *testing.T) {
	entity.Register[addItem]("test.add")
	for want, register := range map[string]func(){
		`as "test.add"`:         func() { entity.Register[addItem]("test.other") },
		"addItem is registered": func() { entity.Register[struct{ N int }]("test.add") },
		"lose the field":        func() { entity.Register[purse]("test.purse") },
		"a concrete type":       func() { entity.Register[error]("test.error") },
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("%s, wanted %q", got, want)
				}
			}()
			register()
		}()
	}
}

// The digest of release 0.4 cannot tell another request from the same one with a new empty field.
func TestAReplyOfRelease04DoesNotCallARequestReused(t *testing.T) {
	runProps(t, genserver.Props(func() genserver.Server { return &basket{} }), entity.Config{}, func(t *testing.T, s *site) {
		stored, _ := proto.Marshal(&wire.Reply{Request: make([]byte, 16), At: time.Now().UnixMicro()})
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/request/1/a/1", stored); err != nil {
			t.Error(err)
		}
		if _, err := entity.AskOnce(t.Context(), s.Group, "a", "1", addItem{Name: "jam"}); !errors.Is(err, active.ErrUncertain) || errors.Is(err, entity.ErrReusedID) {
			t.Error(err)
		}
	})
}

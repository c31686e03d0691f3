package entity_test

import (
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
)

// A purse is the first version of a program whose later versions have written records.
type purse struct {
	genserver.Defaults
	migrations []entity.Migration
	state      purseState
}

type purseState struct {
	Balance int
	Tags    map[string]any `json:",omitempty"`
}

func (p *purse) Init(ctx *genserver.Context) error {
	return entity.From(ctx).KeepVersion(&p.state, p.migrations...)
}

func (p *purse) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	switch req.(*wrapperspb.StringValue).GetValue() {
	case "add":
		p.state.Balance++
	case "tag":
		p.state.Tags["a"] = "b"
	case "tag an int":
		p.state.Tags["a"] = 1
	}
	return genserver.Reply(wrapperspb.String("ok"))
}

func TestStateOutlastsOtherVersionsOfItsProgram(t *testing.T) {
	var migrations []entity.Migration
	props := genserver.Props(func() genserver.Server {
		return &purse{migrations: migrations, state: purseState{Tags: map[string]any{}}}
	})
	runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
		const newer = `{"Balance":100,"Frozen":true}`
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/state/a", []byte(newer)); err != nil {
			t.Fatal(err)
		}
		s.says("a", "", "read", "ok")
		s.restart()
		s.stored("a", newer)
		s.says("a", "", "add", "ok")
		s.fails("a", "", "tag an int", entity.ErrLossy, "Tags[a] holds a int")
		s.stored("a", `{"Balance":101,"Frozen":true}`)
		s.says("b", "", "tag", "ok")

		migrations = append(migrations, entity.Migrate(func(old *purseState) (*purseState, error) {
			return &purseState{Balance: old.Balance * 100}, nil
		}))
		s.restart()
		s.says("a", "", "add", "ok")
		s.stored("a", "\x00v2\n"+`{"Balance":10101}`)

		migrations = nil
		s.restart()
		s.fails("a", "", "add", entity.ErrTooNew, "version 2")
		s.stored("a", "\x00v2\n"+`{"Balance":10101}`)
	})
}

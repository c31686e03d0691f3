package adminserver

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// A neighbour is a member that can ask another one.
type neighbour struct {
	fake
	name   string
	other  *neighbour
	failed admin.Failure
}

func (n *neighbour) Name() string { return n.name }

func (n *neighbour) Forward(ctx context.Context, member string, question []byte) ([]byte, error) {
	if n.other == nil || member != n.other.name {
		return nil, fmt.Errorf("%w: %s", admin.ErrSilent, member)
	}
	return Forwarded(n.other)(ctx, question)
}

func (n *neighbour) Drill(_ context.Context, f admin.Failure) error {
	n.failed = f
	return n.refusal
}

func (n *neighbour) Role(unit string, _ app.Role) (admin.Held, error) {
	if n.name != "b1" {
		return admin.Held{}, fmt.Errorf("%w: %s", admin.ErrNotHeld, unit)
	}
	return admin.Held{Unit: unit, Member: n.name, Epoch: 7}, nil
}

func (n *neighbour) Journal(context.Context, model.Unit) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for i := range 3 {
			if !yield([]byte(strings.Repeat(fmt.Sprint(i), 1<<10)), nil) {
				return
			}
		}
	}
}

// TestAnotherMemberAnswersByWayOfTheOneThatIsAsked: questions and streams, with its own refusals, and no orders.
func TestAnotherMemberAnswersByWayOfTheOneThatIsAsked(t *testing.T) {
	b := &neighbour{name: "b1", fake: fake{status: admin.Status{Member: "b1"}}}
	a := &neighbour{name: "a1", fake: fake{status: admin.Status{Member: "a1"}}, other: b}
	c := serve(t, a)
	if _, err := c.Holds(t.Context(), "pair", app.Active); !errors.Is(err, admin.ErrNotHeld) {
		t.Errorf("a1 has the role: %v", err)
	}
	c.Member = "b1"
	if held, err := c.Holds(t.Context(), "pair/3", app.Active); err != nil || held != (admin.Held{Unit: "pair/3", Member: "b1", Epoch: 7}) {
		t.Errorf("%+v, %v", held, err)
	}
	if s, err := c.Status(t.Context()); err != nil || s.Member != "b1" {
		t.Errorf("%q answers, %v", s.Member, err)
	}
	read := 0
	for line, err := range c.Journal(t.Context(), model.Unit{}) {
		if err != nil || len(line) != 1<<10 {
			t.Errorf("%d bytes, %v", len(line), err)
		}
		read++
	}
	if read != 3 {
		t.Errorf("%d entries of the journal", read)
	}
	if err := c.Switchover(t.Context(), "pair"); !errors.Is(err, admin.ErrBadRequest) || len(a.ordered)+len(b.ordered) > 0 {
		t.Errorf("an order: %v", err)
	}
	if _, err := Forwarded(b)(t.Context(), []byte(`{"method":"POST","path":"/gendac.admin.v1.Control/Switchover"}`)); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("an order that a member forwards all the same: %v", err)
	}
	c.Member = "c1"
	if _, err := c.Status(t.Context()); !errors.Is(err, admin.ErrSilent) || admin.CodeOf(err) != "silent" {
		t.Errorf("of a member that does not answer: %v", err)
	}
}

// TestAMemberIsToldToFail by another one, and never by itself.
func TestAMemberIsToldToFail(t *testing.T) {
	a := &neighbour{name: "a1"}
	c := serve(t, a)
	want := whole[admin.Failure]()
	if err := c.Fail(t.Context(), want); err != nil || a.failed != want {
		t.Errorf("%+v, %v", a.failed, err)
	}
	for _, bad := range []admin.Failure{
		{Member: "a1", Unit: "pair"}, {Unit: "pair"}, {Member: "b1"}, {Member: "b1", Unit: "pair", Pause: -time.Second}, {Member: "b1", Unit: "pair", Pause: admin.MaxPause + 1},
	} {
		if err := c.Fail(t.Context(), bad); !errors.Is(err, admin.ErrBadRequest) || a.failed != want {
			t.Errorf("%+v: %v", bad, err)
		}
	}
	a.refusal = admin.ErrInTransition
	if err := c.Fail(t.Context(), want); !errors.Is(err, admin.ErrInTransition) {
		t.Errorf("a refusal: %v", err)
	}
	if said := a.calls[0]; said.Of != want.String() || said.Result != model.Accepted {
		t.Errorf("the audit has %+v", said)
	}
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	requestWithin = 2 * time.Second
	wishLasts     = 4 * time.Second // so every unit can run again soon

	// A member's answer to a request is accepted, or begins with one of the others.
	accepted = "accepted"
	declined = "declined: " // or its outcome is unknown
	invalid  = "invalid: "  // a mistake of this program
)

// A request is an operation for a member, as a line of JSON on its stdin. One of Apply, Rollback, Withdraw, Wish and Database is set.
type request struct {
	Apply    string      `json:",omitempty"`
	Rollback bool        `json:",omitempty"`
	Withdraw bool        `json:",omitempty"` // the latest wish
	Wish     model.Asked `json:",omitempty"`
	Unit     int         `json:",omitempty"` // of the wish, by its place in the specification
	Member   string      `json:",omitempty"` // of the wish
	Database *order      `json:",omitempty"`
}

// answer carries out a request on a member.
func answer(ctx context.Context, n *node.Node, rs replicas, line string) string {
	var r request
	if err := json.Unmarshal([]byte(line), &r); err != nil {
		return invalid + err.Error()
	}
	ctx, cancel := context.WithTimeout(ctx, requestWithin)
	defer cancel()
	switch err := r.do(ctx, n, rs); {
	case err == nil:
		return accepted
	case errors.Is(err, admin.ErrBadRequest), errors.As(err, new(*spec.Error)):
		return invalid + err.Error()
	default:
		return declined + err.Error()
	}
}

func (r request) do(ctx context.Context, n *node.Node, rs replicas) (err error) {
	control, current := n.Control().As("torture", "at random"), n.Specification()
	var next *spec.Spec
	switch {
	case r.Database != nil:
		return r.Database.do(ctx, n, rs)
	case r.Apply != "":
		next, err = spec.Parse([]byte(r.Apply))
	case r.Rollback:
		_, next, err = control.Version(ctx, current.Number-1)
		if err == nil && (current.Number == 1 || !slices.Equal(next.Candidates(), current.Spec.Candidates())) {
			err = errors.New("there is no previous version with the same members")
		}
	case r.Withdraw:
		wishes := control.Wishes()
		if len(wishes) == 0 {
			return errors.New("there is no wish")
		}
		return control.Withdraw(ctx, wishes[len(wishes)-1].ID, "torture")
	default:
		_, err = control.Ask(ctx, r.wish(current.Units.All[r.Unit].Name))
		return err
	}
	if err == nil {
		_, err = control.Apply(ctx, next, admin.ApplyOptions{Expect: current.Number, StopRemoved: true})
	}
	return err
}

func (r request) wish(unit model.Unit) model.Wish {
	w := model.Wish{What: r.Wish, Unit: unit, By: "torture", Until: time.Now().Add(wishLasts)}
	switch r.Wish {
	case model.Block:
		w.Unit, w.Member = model.Unit{}, r.Member
	case model.Move, model.Bar:
		w.Member = r.Member
	default:
	}
	return w
}

// request returns a running member's answer.
func (c *cluster) request(name string, r request) (string, error) {
	p := c.running[name]
	if err := json.NewEncoder(p.stdin).Encode(r); err != nil {
		return "", fmt.Errorf("a request to %s: %w", name, err)
	}
	select {
	case did := <-p.did:
		return did, nil
	case <-time.After(patience):
		return "", fmt.Errorf("%s did not answer %+v within %v; the members' logs are in %s", name, r, patience, c.dir)
	}
}

//go:build process

package node

import (
	"errors"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
)

// A clerk answers each call with the name of its member.
type clerk struct{ diary }

func (c *clerk) Receive(_ *app.Context, msg any) {
	if call, is := msg.(*process.Request); is {
		process.Respond(call.From, wrapperspb.String(c.member), nil)
	}
}

// TestACallFindsTheActiveOne from every member, and goes on with the next one when the active hands over: no call fails.
func TestACallFindsTheActiveOne(t *testing.T) {
	c := newCluster(t)
	c.apps = func(member string) app.Registry {
		return app.Registry{"switch": func() app.App { return &clerk{diary{member: member, log: c.log}} }}
	}
	c.start("a1", "b1", "w1")
	ask := func(from string) string {
		t.Helper()
		target, err := c.nodes[from].Active("pair")
		if err != nil {
			t.Fatal(err)
		}
		answer, err := active.Call[*wrapperspb.StringValue](amply(t), target, nil)
		if err != nil {
			t.Fatalf("%s asks: %v", from, err)
		}
		return answer.GetValue()
	}
	for _, from := range []string{"a1", "b1", "w1"} {
		if who := ask(from); who != "a1" {
			t.Errorf("%s reached %s, and a1 is active", from, who)
		}
	}
	c.eventually("the pair is complete", c.settled("a1", "a1", "b1"))
	moved := make(chan error, 1)
	go func() { moved <- c.nodes["w1"].Switchover(amply(t), "pair") }()
	for ask("w1") == "a1" {
	}
	if err := <-moved; err != nil {
		t.Error(err)
	}
	if who := ask("w1"); who != "b1" {
		t.Errorf("after the switchover %s answers", who)
	}
	if _, err := c.nodes["w1"].Active("pair/2"); !errors.Is(err, admin.ErrUnknownGroup) {
		t.Errorf("there is no second copy: %v", err)
	}
}

// TestAFollowerSeesTheActiveMoveAndEndsWithItsMember.
func TestAFollowerSeesTheActiveMoveAndEndsWithItsMember(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("the pair is complete", c.settled("a1", "a1", "b1"))
	target, err := c.nodes["w1"].Active("pair")
	if err != nil {
		t.Fatal(err)
	}
	ctx, epochs := amply(t), map[string]uint64{}
	for now := range target.Follow(ctx) {
		switch epochs[now.Member] = now.Epoch; now.Member {
		case "a1":
			if err := c.nodes["w1"].Switchover(ctx, "pair"); err != nil {
				t.Fatal(err)
			}
		case "b1":
			c.stop("w1")
		}
	}
	if ctx.Err() != nil || epochs["a1"] == 0 || epochs["b1"] <= epochs["a1"] {
		t.Errorf("saw the epochs %v: %v", epochs, ctx.Err())
	}
}

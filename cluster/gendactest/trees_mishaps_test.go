package gendactest

import (
	"context"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// What befalls the front of a tree, once in a run.
const (
	actorHangs   = "actor-hangs"
	calleeLost   = "callee-lost"
	actorBacklog = "actor-backlog"
)

var treeMishaps = []string{actorHangs, calleeLost, actorBacklog}

// befalls tells the judge of a mishap of the instance.
func (s *stay) befalls(mishap string, isFailure bool) {
	r := s.member.run
	r.judge.note("db: %s", mishap)
	r.judge.mu.Lock()
	r.judge.tally.struck[mishap]++
	r.judge.mu.Unlock()
	if isFailure { // as the fault crash does, until the failure can have been found
		r.causes.add(cause{kind: failed, member: s.member.Name(), group: s.name.Unit.String()}, process.DefaultTimeout)
	}
}

// befall has the run's mishap happen at the second call that arrives.
func (f *forest) befall(ctx *genserver.Context) {
	known, is := acting.Load(app.From(ctx))
	if !is || f.calls.Add(1) != 2 {
		return
	}
	r := known.(*stay).member.run
	known.(*stay).befalls(f.mishap, f.mishap != actorBacklog)
	switch f.mishap {
	case actorHangs:
		<-r.over
	case calleeLost:
		process.Exit(ctx, process.ErrNormal) // a transient child is not restarted
	case actorBacklog:
		for range 100 {
			ctx.Send(ctx.Self(), 100*time.Millisecond)
		}
	}
}

func (treeFront) HandleInfo(_ *genserver.Context, msg any) genserver.Return {
	if work, is := msg.(time.Duration); is {
		time.Sleep(work)
	}
	return genserver.NoReply()
}

// A checkedTree finds a check that fails although nothing hangs.
type checkedTree struct {
	app.App
	forest *forest
}

func (c checkedTree) Relay(ctx *app.Context, e *actor.MessageEnvelope) {
	c.App.(appctrl.Relay).Relay(ctx, e)
}

func (c checkedTree) Health(ctx context.Context) error {
	err := c.App.(app.Checked).Health(ctx)
	if err != nil && ctx.Err() == context.DeadlineExceeded && c.forest.mishap == actorBacklog {
		c.forest.mu.Lock()
		defer c.forest.mu.Unlock()
		c.forest.problem = fmt.Errorf("a busy tree has failed a check: %w", err)
	}
	return err
}

// answersAgain wants the front to be healed without a command. A member on which it has hung is tried again after a back-off.
func answersAgain(c *Cluster) error {
	target, err := c.Members()[0].Active("db")
	if err != nil {
		return err
	}
	for end := c.Now() + time.Minute; c.Now() < end; time.Sleep(time.Second) {
		if _, err = active.Call[any](context.Background(), target, wrapperspb.Bool(false)); err == nil {
			break
		}
	}
	return err
}

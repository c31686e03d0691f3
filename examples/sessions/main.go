// Sessions has two pairs. The pair "calls" runs a supervised session for each phone, and each session asks the pair "tariffs" without
// blocking. Start it three times, and kill one of them.
package main

import (
	"context"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

// The messages. A Dial is answered with a Line, and a Count with the number of dials of the session.
type (
	Dial  struct{ Phone, Number string }
	Count struct{ Phone string }
	Line  struct {
		Cents   int
		Problem string
	}
	Tally struct{ Dials int }
)

func init() { process.RegisterTypes(Dial{}, Count{}, Line{}, Tally{}) }

var (
	// A session that panics restarts alone. After three restarts in a minute it ends, and the next message of its phone begins a new one.
	restarts = actor.NewOneForOneStrategy(3, time.Minute, actor.DefaultDecider)
	sessions = program.Program{Cluster: "sessions", Run: keepDialling, Groups: []program.Group{
		program.Pair("calls", actor.PropsFromProducer(func() actor.Actor { return switchboard{} }, actor.WithSupervisor(restarts))),
		program.Pair("tariffs", actor.PropsFromFunc(tariffs)),
	}}
)

func main() { sessions.Main() }

// A switchboard has the session of each phone. Sessions are its children, so they end with its role, and begin anew on the successor.
type switchboard map[string]*actor.PID

func (b switchboard) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case Dial:
		ctx.Forward(b.sessionOf(ctx, msg.Phone))
	case Count:
		ctx.Forward(b.sessionOf(ctx, msg.Phone))
	case *actor.Terminated:
		for phone, pid := range b {
			if pid.Equal(msg.GetWho()) {
				delete(b, phone)
			}
		}
	}
}

func (b switchboard) sessionOf(ctx actor.Context, phone string) *actor.PID {
	if b[phone] == nil {
		b[phone] = ctx.Spawn(actor.PropsFromProducer(func() actor.Actor { return new(session) }))
	}
	return b[phone]
}

// A session serves one phone, and ends when that has been idle for an hour.
type session struct{ dials int }

// rated is the outcome of a session's question to the tariffs.
type rated struct {
	caller *actor.PID
	line   Line
}

func (s *session) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		ctx.SetReceiveTimeout(time.Hour)
	case *actor.ReceiveTimeout:
		ctx.Stop(ctx.Self())
	case Count:
		ctx.Respond(Tally{s.dials})
	case Dial:
		s.dials++
		rate(ctx, msg)
	case rated:
		ctx.Send(msg.caller, msg.line)
	}
}

// rate returns at once. The session goes on with other messages, also while the tariffs fail over.
func rate(ctx actor.Context, dial Dial) {
	if dial.Number == "" {
		panic("a dial without a number")
	}
	caller := ctx.Sender()
	tariffs, err := app.From(ctx).Group("tariffs")
	if err != nil {
		ctx.Respond(Line{Problem: err.Error()})
		return
	}
	process.Ask(ctx, tariffs.Router(), dial, 30*time.Second, func(line Line, err error) any {
		if err != nil {
			line.Problem = err.Error()
		}
		return rated{caller, line}
	})
}

func tariffs(ctx actor.Context) {
	if dial, is := ctx.Message().(Dial); is {
		ctx.Respond(Line{Cents: len(dial.Number)})
	}
}

// keepDialling is the phone of each process.
func keepDialling(ctx context.Context, n *node.Node) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
		if calls, err := n.Active("calls"); err == nil {
			line, err := active.Call[Line](ctx, calls, Dial{Phone: n.Name(), Number: "5550100"})
			fmt.Printf("%s dials: %+v %v\n", n.Name(), line, err)
		}
	}
}

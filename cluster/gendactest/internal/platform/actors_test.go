package platform_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	hung "github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/gdict"
)

func TestAppActors(t *testing.T) {
	long.Test(t)
	declared := func(name, unit string, of func(*code) program.Program) way {
		return way{name: name, recommended: name == "pair", inapplicable: notForActors, mend: restartHung, declare: func(c *code) release {
			return actorRelease(unit, of(c))
		}}
	}
	onWorkers := func(g program.Group) program.Program { return program.Program{Groups: []program.Group{g.On("worker")}} }
	registered := declared("registry", group, func(c *code) program.Program {
		return program.Program{Apps: app.Registry{group: app.Props(group, ledgerServerProps(c))}}
	})
	registered.onServers = true
	plain := declared("plain", group, func(c *code) program.Program {
		return onWorkers(program.Pair(group, func() app.App { return ledgerApp{code: c} }))
	})
	plain.inapplicable = func(r row, m moment) string {
		if r == hangs || r == cannotStop {
			return "gendactest fails every run in which an App does not return; the tests of appctrl abandon one"
		}
		return notForActors(r, m)
	}
	playColumn(t, registered, plain, futures,
		declared("pair", group, func(c *code) program.Program { return onWorkers(program.Pair(group, ledgerServerProps(c))) }),
		declared("warm", group, func(c *code) program.Program { return onWorkers(program.Pair(group, ledgerServerProps(c)).Warm()) }),
		declared("pool", group, func(c *code) program.Program { return onWorkers(program.Pool(group, 1, 2, ledgerTreeProps(c))) }),
		declared("singleton", group, func(c *code) program.Program { return onWorkers(program.Singleton(group, ledgerServerProps(c))) }),
	)
}

func notForActors(r row, _ moment) string {
	if r == changesType {
		return "gendac stores no typed state of an app actor"
	}
	return ""
}

// restartHung follows the advice of the alarm actor-hung. Callers have to be served before that.
func restartHung(c *cell) {
	c.want(c.await(healsWithin, c.isServed), "callers are not served without a command")
	for _, p := range c.Running() {
		isStuck := slices.ContainsFunc(entityhost.Stats(p.System), func(g entityhost.GroupStats) bool { return g.Stuck > 0 })
		if isStuck || len(hung.Trees(p.System)) > 0 {
			revision := c.installed[p.Name]
			c.stop(p.Name)
			c.start(p.Name, revision)
			c.pass(5 * time.Second)
		}
	}
}

func ledgerTreeProps(c *code) *actor.Props {
	return supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "front", Props: app.TakesCalls(ledgerServerProps(c))}}})
}

const ledgerPrefix = "ledger/"

// actorRelease calls a unit, whose active keeps the ledger in the dictionary.
func actorRelease(unit string, p program.Program) release {
	write := func(ctx context.Context, from platform.Process, id string) error {
		target, err := from.Active(unit)
		if err == nil {
			_, err = active.Call[*emptypb.Empty](ctx, target, wrapperspb.String(id))
		}
		return err
	}
	read := func(ctx context.Context, from platform.Process) (map[string]int, error) {
		if _, err := from.Dict().Read(ctx, gdict.Linearizable); err != nil {
			return nil, err
		}
		ledger := map[string]int{}
		entries, _ := from.Dict().ToList(ledgerPrefix)
		for _, e := range entries {
			ledger[strings.TrimPrefix(e.Key, ledgerPrefix)] = len(e.Value)
		}
		return ledger, nil
	}
	return release{program: p, write: write, read: read}
}

// enter handles a write in an app actor.
func (c *code) enter(role *app.Context, id string) error {
	if err := c.onWrite(id); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	_, err := role.Dict().Append(ctx, ledgerPrefix+id, []byte{1})
	return err
}

type ledgerServer struct {
	genserver.Defaults
	code *code
}

func ledgerServerProps(c *code) *actor.Props {
	return genserver.Props(func() genserver.Server { return &ledgerServer{code: c} })
}

func (s *ledgerServer) Init(*genserver.Context) error { return s.code.onStart() }

func (s *ledgerServer) Terminate(*genserver.Context, error) { s.code.onStop() }

func (s *ledgerServer) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	switch err := s.code.enter(app.From(ctx), req.(*wrapperspb.StringValue).GetValue()); {
	case errors.Is(err, errNoReply):
		return genserver.NoReply()
	case err != nil:
		return genserver.ReplyError(err)
	}
	return genserver.Reply(&emptypb.Empty{})
}

// A ledgerApp is no actor.
type ledgerApp struct {
	app.Defaults
	code *code
}

func (a ledgerApp) Start(*app.Context, app.Start) error { return a.code.onStart() }

func (a ledgerApp) Receive(role *app.Context, msg any) {
	call, is := msg.(*process.Request)
	if !is {
		return
	}
	if err := a.code.enter(role, call.Body.(*wrapperspb.StringValue).GetValue()); !errors.Is(err, errNoReply) {
		process.Respond(call.From, &emptypb.Empty{}, err)
	}
}

// futures is a plain actor, whose callers use RequestFuture. It answers with the id of the write, or with an error's text as bytes.
var futures = way{name: "futures", inapplicable: notForActors, mend: restartHung, declare: func(c *code) release {
	props := actor.PropsFromFunc(func(ctx actor.Context) {
		switch msg := ctx.Message().(type) {
		case *actor.Started:
			if err := c.onStart(); err != nil {
				panic(err)
			}
		case *actor.Stopping:
			c.onStop()
		case *wrapperspb.StringValue:
			if err := c.enter(app.From(ctx), msg.GetValue()); err == nil {
				ctx.Respond(msg)
			} else if !errors.Is(err, errNoReply) {
				ctx.Respond(wrapperspb.Bytes([]byte(err.Error())))
			}
		}
	})
	r := actorRelease(group, program.Program{Groups: []program.Group{program.Pair(group, props).On("worker")}})
	r.write = func(ctx context.Context, from platform.Process, id string) error {
		target, err := from.Active(group)
		if err != nil {
			return err
		}
		deadline, _ := ctx.Deadline()
		answer, err := from.System.Root.RequestFuture(target.Router(), wrapperspb.String(id), time.Until(deadline)).Result()
		if text, isError := answer.(*wrapperspb.BytesValue); isError {
			return errors.New(string(text.GetValue()))
		}
		if echo, isEcho := answer.(*wrapperspb.StringValue); isEcho && echo.GetValue() != id {
			panic("write " + id + " got the answer to write " + echo.GetValue())
		}
		return err
	}
	return r
}}

package genserver_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

var errBroken = errors.New("broken on purpose")

// obey carries out a request. Its reply is the header "trace".
func obey(ctx actor.Context, req any) (any, error) {
	switch req.(*wrapperspb.StringValue).GetValue() {
	case "panic":
		panic(errBroken)
	case "exit":
		process.Exit(ctx, errBroken)
	case "finish":
		process.Exit(ctx, nil)
	case "refuse":
		return nil, fmt.Errorf("no: %w", process.ErrOverload)
	}
	if header := ctx.MessageHeader(); header != nil {
		return wrapperspb.String(header.Get("trace")), nil
	}
	return wrapperspb.String(""), nil
}

type obedient struct {
	genserver.Defaults
	init func() error
}

func (o obedient) Init(*genserver.Context) error { return o.init() }

func (obedient) HandleCall(ctx *genserver.Context, from genserver.From, req any) genserver.Return {
	value, err := obey(ctx, req)
	process.Respond(from, value, err)
	return genserver.NoReply()
}

func obedientProps(kind string, init func() error, opts ...actor.PropsOption) *actor.Props {
	newServer := func() genserver.Server { return obedient{init: init} }
	switch kind {
	case "server":
		return genserver.Props(newServer, genserver.WithProps(opts...))
	case "bounded":
		return genserver.Props(newServer, genserver.WithProps(opts...), genserver.WithQueue(8))
	case "supervisor":
		return supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "a", Props: genserver.Props(newServer)}}}, opts...)
	}
	return genstatem.Props(genstatem.Spec[int, int]{
		Init: func(c *genstatem.Context[int, int]) genstatem.Result[int] {
			if err := init(); err != nil {
				process.Exit(c.Context, err)
			}
			return c.Next(1)
		},
		States: map[int]genstatem.State[int, int]{1: {On: func(c *genstatem.Context[int, int], e genstatem.Event) genstatem.Result[int] {
			value, err := obey(c.Context, e.Content)
			process.Respond(e.From, value, err)
			return c.Keep()
		}}},
	}, genstatem.WithProps(opts...))
}

// A household has plain parents on the member near, which logs warnings.
type household struct {
	near, far *actor.ActorSystem
	log       bytes.Buffer
}

func inHousehold(t *testing.T, f func(*testing.T, *household)) {
	synctest.Test(t, func(t *testing.T) {
		h := &household{}
		logger := slog.New(slog.NewTextHandler(&h.log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		logs := actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return logger })
		h.near, h.far = actor.NewActorSystem(logs), actor.NewActorSystem(logs)
		h.near.ProcessRegistry.Address, h.far.ProcessRegistry.Address = "near:1", "far:1"
		out, back := wire{make(chan []byte, 16)}, wire{make(chan []byte, 16)}
		defer close(out.frames)
		defer close(back.frames)
		go back.deliver(process.Connect(h.near, out), "far:1")
		go out.deliver(process.Connect(h.far, back), "near:1")
		f(t, h)
		time.Sleep(time.Minute)
	})
}

// raise spawns a child below a plain parent that allows two restarts, and returns the child's id.
func (h *household) raise(props *actor.Props, directive actor.Directive) string {
	h.log.Reset()
	parent := h.near.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(*actor.Started); is {
			_, _ = ctx.SpawnNamed(props, "child")
		}
	}, actor.WithSupervisor(actor.NewOneForOneStrategy(2, time.Hour, func(any) actor.Directive { return directive }))))
	synctest.Wait()
	return parent.GetId() + "/child"
}

// askBy returns the text of a reply, or an error.
func askBy(t *testing.T, way string, from *actor.ActorSystem, id, what string) (string, error) {
	defer synctest.Wait()
	to, req := actor.NewPID("near:1", id), wrapperspb.String(what)
	root := actor.NewRootContext(from, nil, func(next actor.SenderFunc) actor.SenderFunc {
		return func(c actor.SenderContext, to *actor.PID, envelope *actor.MessageEnvelope) {
			envelope.SetHeader("trace", "traced")
			next(c, to, envelope)
		}
	})
	var got any
	var err error
	switch way {
	case "call":
		got, err = genserver.Call[any](t.Context(), from, to, req)
	case "future":
		got, err = root.RequestFuture(to, req, time.Second).Result()
	case "request":
		answer := actor.NewFuture(from, time.Second)
		root.RequestWithCustomSender(to, req, from.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*actor.Started); !is {
				ctx.Forward(answer.PID())
			}
		})))
		got, err = answer.Result()
	}
	if refusal, is := got.(error); is {
		return "", refusal
	}
	text, _ := got.(*wrapperspb.StringValue)
	return text.GetValue(), err
}

// TestBehavioursAmongPlainActors crosses behaviours, directives, ends, ways to ask and members.
func TestBehavioursAmongPlainActors(t *testing.T) {
	inHousehold(t, func(t *testing.T, h *household) {
		for _, kind := range []string{"server", "bounded", "statem"} {
			for _, directive := range []actor.Directive{actor.ResumeDirective, actor.RestartDirective, actor.StopDirective, actor.EscalateDirective} {
				for _, c := range []struct {
					end              string
					escalates, fails bool
				}{{"panic", false, true}, {"exit", true, true}, {"exit", false, false}, {"finish", true, false}} {
					name := fmt.Sprintf("%s, %v, %+v", kind, directive, c)
					props := obedientProps(kind, func() error { return nil })
					if c.escalates {
						props.Configure(process.WithEscalation())
					}
					id := h.raise(props, directive)
					for range 2 {
						_, _ = askBy(t, "call", h.near, id, c.end)
						h.askEveryWay(t, name, id, c.fails && directive != actor.StopDirective)
					}
					if logged := strings.Contains(h.log.String(), errBroken.Error()); logged == (c.end == "finish") {
						t.Errorf("%s: the log is %q", name, &h.log)
					}
				}
			}
		}
	})
}

func (h *household) askEveryWay(t *testing.T, name, id string, serves bool) {
	for _, from := range []*actor.ActorSystem{h.near, h.far} {
		for way, header := range map[string]string{"call": "", "future": "traced", "request": "traced"} {
			got, err := askBy(t, way, from, id, "ask")
			_, refusal := askBy(t, way, from, id, "refuse")
			right := errors.Is(err, process.ErrNoProc) || errors.Is(err, actor.ErrDeadLetter)
			if serves {
				right = got == header && err == nil && errors.Is(refusal, process.ErrOverload)
			}
			if !right {
				t.Errorf("%s: %s from %s: %q, %v; refusal: %v", name, way, from.Address(), got, err, refusal)
			}
		}
	}
}

func TestAFailedInitBelowAPlainParent(t *testing.T) {
	inHousehold(t, func(t *testing.T, h *household) {
		escalates := []actor.PropsOption{process.WithEscalation()}
		for _, kind := range []string{"server", "bounded", "statem", "supervisor"} {
			for _, c := range []struct {
				directive actor.Directive
				opts      []actor.PropsOption
				starts    int64
			}{{actor.RestartDirective, nil, 1}, {actor.RestartDirective, escalates, 3}, {actor.ResumeDirective, escalates, 1}, {actor.StopDirective, escalates, 1}} {
				var starts atomic.Int64
				id := h.raise(obedientProps(kind, func() error { starts.Add(1); return errBroken }, c.opts...), c.directive)
				_, lives := h.near.ProcessRegistry.GetLocal(id)
				if lives || starts.Load() != c.starts || !strings.Contains(h.log.String(), errBroken.Error()) {
					t.Errorf("%s, %+v: lives %v after %d starts; log: %s", kind, c, lives, starts.Load(), &h.log)
				}
			}
		}
	})
}

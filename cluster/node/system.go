package node

import (
	"context"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// ownSystem is for a member that was given none.
func ownSystem(logger *slog.Logger) *actor.ActorSystem {
	return process.NewSystem(
		actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(hostLogger{logger.Handler()}) }),
		actor.WithDeadLetterThrottleInterval(time.Millisecond), // its timer outlives the system
	)
}

// hostLogger passes on what actors log. It gives protoactor's own lines the levels that they have in a member's log.
type hostLogger struct{ slog.Handler }

// Enabled lets every line of protoactor reach Handle, which may raise its level.
func (h hostLogger) Enabled(ctx context.Context, level slog.Level) bool {
	return level == slog.LevelInfo || h.Handler.Enabled(ctx, level)
}

func (h hostLogger) Handle(ctx context.Context, r slog.Record) error {
	switch r.Message {
	case "actor system started", "[DeadLetter]": // the links report what matters
		r.Level = slog.LevelDebug
	case "[ACTOR] Recovering":
		r = panicRecord(r)
	}
	if !h.Handler.Enabled(ctx, r.Level) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

// panicRecord rewrites protoactor's line about a failure. Protoactor logs it while it recovers, so the stack is still that of the panic.
func panicRecord(r slog.Record) slog.Record {
	out := slog.NewRecord(r.Time, slog.LevelError, "panic in an actor", r.PC)
	stack := string(debug.Stack())
	for attr := range r.Attrs {
		switch value := attr.Value.Any().(type) {
		case *actor.PID:
			out.AddAttrs(slog.String("actor", value.GetId()))
		case *process.PanicError:
			stack = value.Stack.String()
			out.AddAttrs(slog.Any("panic", value.Value))
		default:
			out.AddAttrs(slog.Any("panic", value))
		}
	}
	out.AddAttrs(slog.String("stack", stack))
	return out
}

func (h hostLogger) WithAttrs(attrs []slog.Attr) slog.Handler {
	return hostLogger{h.Handler.WithAttrs(attrs)}
}

func (h hostLogger) WithGroup(name string) slog.Handler { return hostLogger{h.Handler.WithGroup(name)} }

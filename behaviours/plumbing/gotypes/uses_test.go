package gotypes

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
)

type local struct{}

type cast struct{ body any }

func (c cast) Carried() (string, any) { return "cast", c.body }

func TestEachUndeclaredTypeIsLoggedOnce(t *testing.T) {
	var log strings.Builder
	system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger {
		return slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	}))
	defer system.Shutdown()
	for _, msg := range []any{local{}, local{}, cast{&local{}}, cast{"text"}, nil, 7, &actor.Touch{}, actor.ErrTimeout} {
		UsesOf(system).Note(msg)
	}
	if got := log.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, `"gotypes.local is`) || !strings.Contains(got, `"*gotypes.local is`) {
		t.Errorf("the log is:\n%s", got)
	}
}

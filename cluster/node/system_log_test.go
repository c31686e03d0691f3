package node

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestActorsLogAtTheMembersLevel(t *testing.T) {
	for level, want := range map[slog.Level][]string{
		slog.LevelInfo:  {"level=INFO msg=hello", `level=ERROR msg="panic in an actor" actor=till panic=broken stack=`},
		slog.LevelError: {`level=ERROR msg="panic in an actor" actor=till panic=broken stack=`},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			system := ownSystem(slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: level})))
			pid, _ := system.Root.SpawnNamed(actor.PropsFromFunc(func(c actor.Context) {
				if text, is := c.Message().(string); is {
					c.Logger().Debug("details")
					c.Logger().Info("hello")
					panic(text)
				}
			}), "till")
			system.Root.Send(pid, "broken")
			synctest.Wait()
			system.Root.Stop(pid)
			synctest.Wait()
			system.Root.Send(pid, "a dead letter")
			actorstest.Sleep(time.Second)
			lines := strings.Split(strings.TrimSpace(log.String()), "\n")
			if len(lines) != len(want) || !strings.Contains(log.String(), "system_log_test.go") {
				t.Fatalf("at %v:\n%s", level, &log)
			}
			for i, line := range lines {
				if !strings.Contains(line, want[i]) {
					t.Errorf("got %s, want %s", line, want[i])
				}
			}
		})
	}
}

package appctrl_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// The member logs a lapse. Each of its instances does so only for debugging.
func TestAnInstanceDoesNotLogALapse(t *testing.T) {
	for level, want := range map[slog.Level]int{slog.LevelInfo: 0, slog.LevelDebug: 2} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var log strings.Builder
			held := &lease.Lease{}
			term := held.Extend(time.Now(), time.Now().Add(time.Hour))
			pid := appctrl.Spawn(system.Root, appctrl.Config{
				Instance: "pair/switch", Lease: held, App: func() app.App { return &play{} },
				Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: level})),
			})
			system.Root.Send(pid, appctrl.Goal{Want: appctrl.Active, Epoch: 1, Term: term})
			synctest.Wait()
			log.Reset()
			held.Lapse()
			system.Root.Send(pid, appctrl.Lapsed{Term: term})
			synctest.Wait()
			if got := strings.Count(log.String(), "\n"); got != want {
				t.Errorf("at level %v:\n%s", level, &log)
			}
			system.Root.Stop(pid)
		})
	}
}

//go:build process

package program

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// forgetful has an actor that panics before it can hand its state over.
func forgetful() Program {
	return Program{Cluster: "forgetful", Groups: []Group{Pair("till", actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(*actor.Stopping); is {
			panic("before the handover")
		}
	}))}}
}

func TestTheExitStatusTellsOfAStopThatLosesWork(t *testing.T) {
	t.Parallel()
	for name, stop := range map[string]func(tally){
		"SIGTERM":     func(p tally) { p.Signal(syscall.SIGTERM) },
		"gendac stop": func(p tally) { p.says("stopped", "stop") },
	} {
		t.Run(name, func(t *testing.T) {
			p := start(t, t.TempDir(), "forgetful")
			p.says(`"phase":"running"`, "units", "--json")
			stop(p)
			if status := p.Exit(time.Minute); status != 7 || !strings.Contains(p.Log.String(), "is incomplete") {
				t.Errorf("exit status %d:\n%s", status, p.Log.String())
			}
		})
	}
}

//go:build process

package program

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/placement"
)

// switchboard is a user's program whose Setup brings an actor system and a placement function, and closes a kind to callers over HTTP.
func switchboard() Program {
	only, system, sums := flag.String("only", "", "the member that runs the pool"), actor.NewActorSystem(), counters("sums")
	line := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(*actor.Started); is && ctx.ActorSystem() == system {
			fmt.Fprintln(os.Stderr, "a line runs in our own system")
		}
	})
	p := withGroups(Pair("billing", idle).On("bill"), Pool("lines", 1, 0, line).PlacedBy("only"))
	p.Entities = []*entity.Kind{sums}
	p.Setup = func(_ context.Context, member *node.Config) error {
		chosen := []string{*only}
		member.System = system
		member.Placement = map[string]placement.Func{"only": func(r placement.Request) []string {
			for _, c := range r.Candidates {
				if c.Name == chosen[0] {
					return chosen
				}
			}
			return nil
		}}
		sums.Config.Exposed = nil
		return nil
	}
	return p
}

func (p tally) logs(text string) {
	p.t.Helper()
	patience.Until(p.t, "the log has "+text, func() bool { return strings.Contains(p.Log.String(), text) })
}

func TestThreeStartsShowAFailoverAndSetupTakesEffect(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	var members []tally
	for _, shows := range []string{"billing active", "billing standby", "a line runs in our own system"} {
		p := start(t, home, "switchboard", "--only", "local-3")
		p.logs(shows)
		members = append(members, p)
	}
	members[0].says("expose", "call", "sums", "a", "add", "{}")
	members[0].says("local-1: ok to stop", "ok-to-stop", "local-1")
	for _, p := range members[1:] { // they know that the change of voters is over
		p.ready()
	}
	members[0].Kill()
	members[1].logs("billing active")
	members[2].logs("billing standby")
}

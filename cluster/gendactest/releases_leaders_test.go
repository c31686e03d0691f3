package gendactest

import (
	"testing"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

func leaderWith[Req any](accept ...string) *replicated.Kind[int, Req, int] {
	k := replicated.Of("sums", func(*int, Req) (int, error) { return 0, nil })
	k.Accept = accept
	return k
}

func TestALeaderWithAChangedTypeIsNotReady(t *testing.T) {
	type renamed struct{ Amount int }
	first := leaderWith[struct{ Cents int }]()
	inScene(t, serversAndOne, func(s scene) {
		for _, name := range []string{"worker1", "server1"} {
			s.restart((*Member).leave, leaderWith[renamed](), name)
			s.wants(s.ready(name), `add to Accept: "request.Cents dropped"`)
			s.wants(len(s.named(name).core.Groups.Running()), "0")
			s.wants(urgentAlarms(s.named("server2")), "sums: type-changed")
			s.restart((*Member).leave, leaderWith[renamed]("request.Cents dropped"), name)
			s.is(s.ready(name), nil)
			s.restart((*Member).leave, first, name)
			s.is(s.ready(name), nil)
		}
	}, Leaders(first))
}

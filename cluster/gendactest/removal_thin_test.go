package gendactest

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

func TestAThinMemberWaitsUntilAGroupVotesWithoutARemovedMember(t *testing.T) {
	site := func(members string) *spec.Spec {
		s := parse(t, "cluster: thin\nmembers: {"+members+"}\nmember_types: {worker: {open: true, thin: true}}\napplications: {db: {}}\ngroups: [{name: db, run: [db]}]")
		for name, m := range s.Members {
			m.Addr = addressOf(name)
			s.Members[name] = m
		}
		return s
	}
	before, after := site("a1: {}, b1: {}, c1: {}"), site("a1: {}, b1: {}")
	program := func(string) node.Config { return node.Config{Spec: before, Apps: services()} }
	platform.Play(t, platform.Site{Spec: before.With(map[string]spec.Member{"w1": {Type: "worker"}}), Program: program}, func(p platform.Platform) {
		running := p.Running()
		var slow *genleader.Group
		for _, voter := range slices.Backward(running[:3]) {
			dict := gdict.New()
			var err error
			cfg := genleader.Config{Behaviour: dict.Behaviour(), Timing: genleader.Timing{Heartbeat: time.Second, Election: 5 * time.Second, Lease: 10 * time.Second, StartAfter: 13 * time.Second}}
			if slow, err = voter.Groups.Open("slow", cfg, func(g *genleader.Group) { dict.Attach(g) }); err != nil {
				t.Error(err)
				return
			}
		}
		time.Sleep(30 * time.Second)
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		thin := running[3].Control()
		_, err := thin.Apply(ctx, after, admin.ApplyOptions{})
		if err == nil {
			err = thin.AwaitVersion(ctx, 2)
		}
		if view := slow.View(); err != nil || len(view.Voters) != 2 {
			t.Errorf("the removal has ended with %v, and the voters are %v", err, view.Voters)
		}
	})
}

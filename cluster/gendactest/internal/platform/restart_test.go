package platform_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

func TestARestartedClusterIsReadyOnlyWhenItsUnitsCanRun(t *testing.T) {
	configure := func(string) node.Config {
		cfg, err := program.Program{
			Cluster: "restart", Groups: []program.Group{program.Pair(group, idleActor).On("worker")},
			Edit: func(s *spec.Spec) { s.Timing = spec.LenientTiming() },
		}.Config(context.Background())
		if err != nil {
			panic(err)
		}
		return cfg
	}
	names, members := slices.Concat(servers, workers), map[string]spec.Member{}
	for _, name := range names {
		members[name] = described(name, former)
	}
	site := platform.Site{Spec: configure("").Spec.With(members), Program: configure}
	if *showLogs {
		site.Logs = t.Output()
	}
	platform.Play(t, site, func(p platform.Platform) {
		ready := func() (all []string) {
			for _, process := range p.Running() {
				if process.Ready(context.Background()) == nil {
					all = append(all, process.Name)
				}
			}
			return all
		}
		time.Sleep(20 * time.Second)
		for _, name := range names {
			p.PowerOff(name)
		}
		time.Sleep(time.Second)
		before := p.Activations()
		for _, name := range names {
			p.Start(name, members[name], configure(name))
		}
		var firstReady time.Time
		for end := time.Now().Add(time.Minute); p.Activations() == before && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
			if firstReady.IsZero() && len(ready()) > 0 {
				firstReady = time.Now()
			}
		}
		if !firstReady.IsZero() && time.Since(firstReady) > time.Second {
			t.Errorf("a member was ready %v before the pair ran", time.Since(firstReady))
		}
		time.Sleep(time.Second)
		if got := ready(); len(got) != len(names) {
			t.Errorf("after the pair's start, only %v are ready", got)
		}

		p.Kill(servers[2])
		time.Sleep(time.Second)
		p.Start(servers[2], members[servers[2]], configure(servers[2]))
		time.Sleep(2 * time.Second)
		if got := ready(); len(got) != len(names) {
			t.Errorf("after the restart of one server, only %v are ready", got)
		}
		p.PowerOff(activeOf(p, ledgerUnit))
		time.Sleep(7 * time.Second)
		if got := ready(); len(got) != len(names)-1 {
			t.Errorf("during a failover, only %v are ready", got)
		}
	})
}

package main

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/program"
)

// play runs a scene once, on the active member of calls, at the first moment at which the tariffs are as wanted.
func play(t *testing.T, script string, hasTariffs bool, scene func(calls *active.Target)) {
	apart := sessions
	apart.Groups = []program.Group{sessions.Groups[0].On("server"), sessions.Groups[1].On("worker")}
	hasPlayed, wasUp := false, false
	gendactest.RunProgram(t, apart, gendactest.RealTiming(), gendactest.Members("worker", 2), gendactest.Replay("seed 1\n"+script),
		gendactest.Invariant("scene", func(c *gendactest.Cluster) error {
			isUp := slices.ContainsFunc(c.Instances(), func(i gendactest.Instance) bool { return i.Name == "tariffs/tariffs" && i.Active })
			wasUp = wasUp || isUp
			if hasPlayed || !wasUp || isUp != hasTariffs {
				return nil
			}
			hasPlayed = true
			calls, err := c.Members()[0].Active("calls")
			if err == nil {
				scene(calls)
			}
			return err
		}))
	if !hasPlayed {
		t.Error("the moment of the scene has not come")
	}
}

func ask(calls *active.Target, request any) string {
	reply, err := active.Call[any](context.Background(), calls, request)
	return fmt.Sprintf("%+v %v", reply, err)
}

func TestASessionAnswersWhileItsQuestionAwaitsAFailover(t *testing.T) {
	play(t, "2s kill active:tariffs for 30s", false, func(calls *active.Target) {
		line := make(chan string, 1)
		go func() { line <- ask(calls, Dial{Phone: "ann", Number: "112"}) }()
		time.Sleep(time.Second)
		if count := ask(calls, Count{Phone: "ann"}); count != "{Dials:1} <nil>" || len(line) > 0 {
			t.Errorf("while the dial waits: %s, and %d lines", count, len(line))
		}
		if got := <-line; got != "{Cents:3 Problem:} <nil>" {
			t.Errorf("after the failover: %s", got)
		}
	})
}

func TestASessionThatPanicsRestartsAlone(t *testing.T) {
	play(t, "", true, func(calls *active.Target) {
		for _, dial := range []Dial{{"ann", "112"}, {"bob", "112"}, {"bob", ""}} {
			ask(calls, dial)
		}
		if got := ask(calls, Count{Phone: "ann"}) + ask(calls, Count{Phone: "bob"}); got != "{Dials:1} <nil>{Dials:0} <nil>" {
			t.Error(got)
		}
	})
}

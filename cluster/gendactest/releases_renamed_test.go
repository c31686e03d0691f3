package gendactest

import (
	"context"
	"testing"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/long"
)

type energyGauge struct{ Energy, Later int64 }

type gaugeServer struct{ keepingServer[energyGauge] }

func (s *gaugeServer) HandleCall(*genserver.Context, genserver.From, any) genserver.Return {
	s.state.Energy++
	return genserver.Reply([2]int64{})
}

func TestARolledBackRenamingRefusesNoKey(t *testing.T) {
	long.Test(t)
	renamed := func(y *yard) *entity.Kind {
		return entity.OfProps("meters", genserver.Props(func() genserver.Server { return &gaugeServer{} }), entity.Config{Store: y.store})
	}
	inYard(t, 1, byForce, release{kind: renamed, isQuiet: true}, func(y *yard) {
		y.force(true)
		_, err := entity.Ask(context.Background(), y.meters(), "late", keptCall{})
		y.want(err == nil, "a new key: %v", err)
		y.pass(callTime)
		y.force(false)
		_, err = entity.Ask(context.Background(), y.meters(), "late", reading{})
		y.want(err == nil, "after the rollback: %v", err)
	})
}

package gendactest

import (
	"testing"

	"github.com/gendac/gendac/bench/long"
)

// A breakdown makes most calls fail without a new release, and returns its repair.
type breakdown func(*yard) (repair func())

var outages = map[string]breakdown{
	"the store refuses": func(y *yard) func() {
		y.store.Refuse()
		return y.store.Heal
	},
	"all workers lose power": withoutWorkers(func(m *Member) { m.die(poweredOff) }),
	"all workers stop":       withoutWorkers((*Member).leave),
}

func withoutWorkers(end func(*Member)) breakdown {
	return func(y *yard) func() {
		names := y.running(false)
		clear(y.workers)
		for _, name := range names {
			end(y.member(name))
		}
		return func() {
			for _, name := range names {
				y.workers[name] = false
			}
		}
	}
}

func playOutage(t *testing.T, seed uint64, way rolloutWay, begin breakdown) {
	inYard(t, seed, way, release{}, func(y *yard) {
		repair := begin(y)
		y.pass(3 * outageFor)
		y.want(y.outages > 0, "the judge of outages has seen none")
		repair()
		y.pass(callTime)
	})
}

func TestEveryOutageHasAnAlarm(t *testing.T) {
	long.Test(t)
	for name, begin := range outages {
		for _, way := range []rolloutWay{byRunbook, onNamed} {
			t.Run(name+"/"+string(way), func(t *testing.T) { playOutage(t, 1, way, begin) })
		}
	}
}

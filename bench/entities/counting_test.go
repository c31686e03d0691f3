package main

import (
	"context"
	"log/slog"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// BenchmarkCheapestCall reads a key on the caller's member. The counting of outcomes has its largest share of such a call:
//
//	go test -bench CheapestCall -benchtime 10s -cpuprofile cpu.out
//	go tool pprof -top -focus 'countOutcome|job..count|judgeCalls' cpu.out
func BenchmarkCheapestCall(b *testing.B) {
	addr, err := porttest.Addr()
	if err != nil {
		b.Fatal(err)
	}
	s, err := spec.Parse([]byte("{cluster: bench, members: {solo: {addr: '" + addr + "'}}, applications: {sums: {}}, groups: [{name: sums, run: [sums]}]}"))
	if err != nil {
		b.Fatal(err)
	}
	kind := entity.Of("sums", entity.OnCall(func(self *entity.Entity, sum *int, _ add) (int, error) {
		self.ReadOnly()
		return *sum, nil
	}))
	n, err := node.Start(node.Config{Name: "solo", Spec: s, Apps: app.Registry{"sums": kind.App()}, InMemory: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = n.Stop(context.Background()) }()
	sums := entity.In("sums", n.Active)
	read := func() {
		if _, err := entity.Ask(context.Background(), sums, "ann", add{}); err != nil {
			b.Fatal(err)
		}
	}
	read() // it waits for the unit
	for b.Loop() {
		read()
	}
}

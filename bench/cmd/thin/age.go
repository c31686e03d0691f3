package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/gdict"
)

const (
	generation  = 1000 // workers that one child runs
	churnAtOnce = 20
)

var heapProfile = flag.String("heap", "", "with age: a file for the old server's heap profile")

func ageOptions(openType, name, bind string, join ...string) options {
	return options{Cluster: "age", Hosts: serverType, Copies: 1, Type: openType, Name: name, Bind: bind, Join: join}
}

// age runs a server in this process, and its workers in children.
func age() error {
	addr, err1 := porttest.Addr()
	self, err2 := os.Executable()
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	server, err := start(ageOptions(serverType, "s1", addr), io.Discard)
	if err != nil {
		return err
	}
	defer func() { _ = server.Stop(context.Background(), node.Force()) }()
	var young idleCost
	for seen := 0; seen < membersOr(100_000); seen += generation {
		child := exec.Command(self, "-row", "churn", addr, strconv.Itoa(seen))
		child.Stderr = os.Stderr
		if err := child.Run(); err != nil {
			return err
		}
		if seen == 0 {
			young = measureIdle()
		}
		fmt.Printf("%d workers: a heap of %d bytes\n", seen+generation, liveHeap())
	}
	return reportAge(young, measureIdle())
}

// ageHub gives a leader and its hub what a server's transport and admissions tell them of each worker.
func ageHub() error {
	system := actor.NewActorSystem()
	hub, err := genleader.NewHub(system, genleader.HubConfig{
		Self: genleader.Member{Name: "s1", Incarnation: genleader.NewIncarnation(time.Now())}, Send: func(string, []byte) error { return nil },
	})
	if err != nil {
		return err
	}
	servers := []string{"s1"}
	leader, err := hub.Group("cluster", genleader.Config{Candidates: servers, Behaviour: gdict.New().Behaviour(), Leases: true})
	if err != nil {
		return err
	}
	system.Root.Spawn(leader.Props())
	for deadline := time.Now().Add(patience); leader.View().Phase != genleader.Leading && time.Now().Before(deadline); {
		time.Sleep(10 * time.Millisecond)
	}
	hub.LinkUp(genleader.Member{Name: "front", Incarnation: 1}) // a hub without links sends no heartbeats
	var young idleCost
	for seen := range membersOr(100_000) {
		worker := genleader.Member{Name: "w" + strconv.Itoa(seen), Incarnation: 1}
		if err := leader.Nominate(genleader.Nomination{Candidates: servers, Members: servers, Thin: []genleader.Member{worker}}); err != nil {
			return err
		}
		hub.LinkUp(worker)
		if _, err := leader.Inspect(context.Background()); err != nil { // waits for the group
			return err
		}
		hub.LinkDown(worker, seen%2 == 0)
		if seen+1 == generation {
			young = measureIdle()
		}
	}
	return reportAge(young, measureIdle())
}

func reportAge(young, old idleCost) error {
	fmt.Printf("heap: %d bytes after %d workers, %d after %d: %.2f\n", old.heap, membersOr(100_000), young.heap, generation, float64(old.heap)/float64(young.heap))
	fmt.Printf("idle CPU in a second: %v and %v: %.2f\n", old.cpu, young.cpu, float64(old.cpu)/float64(young.cpu))
	if *heapProfile == "" {
		return nil
	}
	file, err := os.Create(*heapProfile)
	if err != nil {
		return err
	}
	return errors.Join(pprof.WriteHeapProfile(file), file.Close())
}

type idleCost struct {
	heap uint64
	cpu  time.Duration // the CPU time used in the median second
}

func measureIdle() idleCost {
	used := func() time.Duration {
		var usage syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // Getrusage fails only for other arguments
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	var seconds []time.Duration
	for range max(1, *span/time.Second) {
		before := used()
		time.Sleep(time.Second)
		seconds = append(seconds, used()-before)
	}
	slices.Sort(seconds)
	return idleCost{liveHeap(), seconds[len(seconds)/2]}
}

func liveHeap() uint64 {
	var memory runtime.MemStats
	runtime.GC()
	runtime.GC() // the second one empties the pools
	runtime.ReadMemStats(&memory)
	return memory.HeapAlloc
}

// churn is a child of age. Its arguments are the server's address, and a part of its workers' names.
//
// Only the server is measured, so the workers save time: those of a lane share an actor system, and garbage is collected rarely.
func churn() error {
	debug.SetGCPercent(400)
	var lanes sync.WaitGroup
	errs := make([]error, churnAtOnce)
	for lane := range churnAtOnce {
		lanes.Go(func() {
			system := process.NewSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
			for i := lane; i < generation && errs[lane] == nil; i += churnAtOnce {
				o := ageOptions(workerType, fmt.Sprintf("w%s-%d", flag.Arg(1), i), "127.0.0.1:0", flag.Arg(0))
				o.system = system
				errs[lane] = comeAndGo(o)
			}
		})
	}
	lanes.Wait()
	return errors.Join(errs...)
}

func comeAndGo(o options) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	o.Unguarded = true
	worker, err := start(o, io.Discard)
	if err != nil {
		return err
	}
	for err := worker.Ready(ctx); err != nil; err = worker.Ready(ctx) {
		if ctx.Err() != nil {
			return fmt.Errorf("%s: %w", o.Name, err)
		}
		time.Sleep(10 * time.Millisecond)
	}
	return worker.Stop(ctx)
}

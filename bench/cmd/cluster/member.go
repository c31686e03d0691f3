package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	discovery "github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// The words on a member's stdin. Its end is the end of the member.
const (
	wordHeap    = "heap"   // how large the heap is
	wordLook    = "look"   // who leads, and how long the log is
	wordSeldom  = "seldom" // look at the units seldom, until wordOften
	wordOften   = "often"
	wordProfile = "profile" // begins a profile of the processor time, or ends it and makes one of the heap
	wordBurst   = "burst"   // write many large values
	wordStall   = "stall"   // let fsync hang, until wordUnstall
	wordUnstall = "unstall"
)

const (
	readyEvery = 50 * time.Millisecond
	leaseEvery = steady / 2 // so that a run sees every lease before it ends
)

// A unit is the application under measurement: it says that it is active, and does nothing.
type unit struct {
	*recorder
	numbering
	number uint32
	up     bool
}

func (u *unit) Start(ctx *app.Context, s app.Start) error {
	if !u.up {
		number, err := u.of(ctx.Instance())
		if err != nil {
			return err
		}
		u.number, u.up = number, true
		u.host(1)
	}
	if s.Role == app.Active {
		u.begin(u.number, s.Epoch, ctx)
	}
	return nil
}

func (u *unit) Stop(ctx *app.Context) ([]byte, error) {
	u.end(u.number, func() bool { return !ctx.HeldUntil().IsZero() })
	u.up = false
	u.host(-1)
	return nil, nil
}

func (u *unit) Receive(*app.Context, any) {}

// runMember is one member of gendac. It stops in order when ctx ends, and without ceremony when its stdin does.
func runMember(ctx context.Context, args []string, in io.Reader, out io.Writer) error {
	flags := flag.NewFlagSet("member", flag.ContinueOnError)
	name := flags.String("name", "", "")
	file, profile := flags.String("spec", "", ""), flags.String("profile", "", "")
	data, stalls := flags.String("data", "", ""), flags.Bool("stalls", false, "")
	agent, bind := flags.String("consul", "", ""), flags.String("bind", "", "")
	openType, workers := flags.String("type", workerType, ""), flags.Int("workers", 0, "")
	actors, callers := flags.Bool("actors", false, ""), flags.Bool("callers", false, "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	var disk sync.Mutex
	if *stalls {
		if err := gateSyncs(&disk); err != nil {
			return err
		}
	}
	what, err := spec.Load(*file)
	if err != nil {
		return err
	}
	r, numbers, apps := newRecorder(out), numberingOf(what, memberNames(*workers)...), app.Registry{}
	for name := range what.Applications {
		apps[name] = constructorOf(name, unit{recorder: r, numbering: numbers}, *actors)
	}
	cfg := node.Config{
		Name: *name, Spec: what, Apps: apps, DataDir: *data, InMemory: *data == "", TrustNetwork: true, // unless GENDAC_SECRET has one
		Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	if *agent != "" {
		cfg.Type, cfg.Bind = *openType, *bind
		cfg.Discovery = discovery.Discovery(*agent, discovery.WithCluster(what.Cluster), discovery.WithLogger(cfg.Logger))
	}
	n, err := node.Start(cfg)
	if err != nil {
		return err
	}
	go r.run()
	go recordLeases(n.Lease(), r)
	go func() {
		for n.Ready(ctx) != nil && ctx.Err() == nil {
			time.Sleep(readyEvery)
		}
		r.write(record{kind: ready, at: clock()})
	}()
	words := r.words(func() {
		group := n.RaftGroups(ctx)[0] // the cluster's own; a status would cost time in the number of units
		var leader int
		_, _ = fmt.Sscanf(group.Leader, "m%d", &leader) // zero: nobody leads
		r.write(record{kind: looked, unit: uint32(leader), value: group.Commit, at: clock()})
	})
	loadWords(ctx, n.Dict(), r, words)
	if *callers {
		callWords(ctx, n, what.Units().All, r, words)
	}
	words[wordProfile] = profiler(*profile)
	words[wordBurst] = func() { r.write(record{kind: wrote, value: writeAtOnce(ctx, n.Dict(), burstWrites, burstBytes)}) }
	words[wordUnstall] = disk.Unlock
	words[wordStall] = func() {
		disk.Lock()
		go writeAtOnce(ctx, n.Dict(), 1, 1) // an idle member does not use its disk
	}
	orphaned := listen(in, words)
	select {
	case <-ctx.Done():
		return n.Stop(context.Background())
	case <-n.Done():
		return n.Err()
	case <-orphaned:
		bounded, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		return errors.Join(errors.New("the parent is gone"), n.Stop(bounded, node.Force()))
	}
}

// recordLeases reports the number of the member's lease whenever it has risen, until the process ends.
func recordLeases(held *lease.Lease, r *recorder) {
	var reported lease.Term
	for range time.Tick(leaseEvery) {
		if term, _ := held.Current(); term > reported {
			reported = term
			r.write(record{kind: leased, value: uint64(term), at: clock()})
		}
	}
}

// listen does what it is told, one word a line, until its input ends.
func listen(in io.Reader, words map[string]func()) <-chan struct{} {
	over := make(chan struct{})
	go func() {
		defer close(over)
		for lines := bufio.NewScanner(in); lines.Scan(); {
			if do := words[lines.Text()]; do != nil {
				do()
			}
		}
	}()
	return over
}

// profiler begins a profile of the processor time. When it is called again, it ends that, and makes one of the heap.
func profiler(path string) func() {
	var file *os.File
	return func() {
		var err error
		if file == nil {
			if file, err = os.Create(path); err == nil {
				err = pprof.StartCPUProfile(file)
			}
		} else {
			pprof.StopCPUProfile()
			err = errors.Join(file.Close(), profileHeap(strings.TrimSuffix(path, ".pprof")+"-heap.pprof"))
			file = nil
		}
		if err != nil {
			slog.Error("no profile", slog.Any("err", err))
		}
	}
}

func profileHeap(path string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	runtime.GC() // the profile is that of the latest collection
	return errors.Join(pprof.WriteHeapProfile(file), file.Close())
}

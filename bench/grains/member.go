package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	patience = 10 * time.Minute // for a cluster to form, and for all keys to answer
	callTime = 5 * time.Second
	// probeTime bounds a call that is repeated until its key answers. A longer one would count against the grains, whose calls to a dead
	// member may wait for their timeout.
	probeTime = 250 * time.Millisecond
	probers   = 64 // callers that make such calls
	timeEvery = 8  // of the calls of a round, every so many are timed
)

// An operation is done for one key.
type operation func(key string, within time.Duration) error

// live counts the entities of this process.
var live atomic.Int64

// serve is one member. It carries out orders until its input ends.
func serve() error {
	words := strings.Split(*as, ",")
	system, dir, addrs := words[0], words[2], words[3:]
	number, err := strconv.Atoi(words[1])
	if err != nil {
		return err
	}
	answers := json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // for what libraries print
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	var operations map[string]operation
	switch system {
	case gendac:
		operations, err = startGendac(ctx, number, dir, addrs[:len(addrs)/2])
	case overloaded:
		err = startOverloaded(number, dir, addrs[:len(addrs)/2])
	default:
		operations, err = startGrains(ctx, number, addrs[:len(addrs)/2], addrs[len(addrs)/2:])
	}
	if err != nil {
		return err
	}
	if *profile != "" {
		stop, err := startProfiles(filepath.Join(*profile, fmt.Sprint(system, number+1)))
		if err != nil {
			return err
		}
		defer stop()
	}
	var o order
	for orders := json.NewDecoder(os.Stdin); orders.Decode(&o) == nil; {
		if err := answers.Encode(carryOut(o, operations)); err != nil {
			return err
		}
	}
	return nil
}

// startProfiles writes NAME.prof and, at stop, NAME.allocs.
func startProfiles(name string) (stop func(), err error) {
	cpu, err1 := os.Create(name + ".prof")
	allocs, err2 := os.Create(name + ".allocs")
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	return func() {
		pprof.StopCPUProfile()
		if err := pprof.Lookup("allocs").WriteTo(allocs, 0); err != nil {
			log.Print(err)
		}
	}, pprof.StartCPUProfile(cpu)
}

func carryOut(o order, operations map[string]operation) result {
	switch o.Verb {
	case "instances":
		return countInstances()
	case "oldest":
		return takeOldest()
	case "usage":
		var used syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
			return result{Err: err.Error()}
		}
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return result{Seconds: time.Duration(used.Utime.Nano() + used.Stime.Nano()).Seconds(), Allocations: float64(stats.Mallocs)}
	case "memory":
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return result{Done: float64(live.Load()), Bytes: float64(stats.HeapAlloc + stats.StackInuse)}
	case "all":
		return callAll(o.Keys, operations["calls"])
	case "all-deposits":
		return callAll(o.Keys, operations["deposits"])
	}
	return repeat(operations[o.Verb], o.Callers)
}

// callAll calls each key until it has answered.
func callAll(keys int, call operation) result {
	var (
		next    atomic.Int64
		failure atomic.Pointer[error]
		all     sync.WaitGroup
	)
	deadline := time.Now().Add(patience)
	for range probers {
		all.Go(func() {
			for i := next.Add(1); i <= int64(keys); i = next.Add(1) {
				for key := keyOf(int(i - 1)); ; time.Sleep(time.Millisecond) {
					err := call(key, probeTime)
					if err == nil {
						break
					}
					if time.Now().After(deadline) {
						failure.Store(&err)
						return
					}
				}
			}
		})
	}
	if all.Wait(); failure.Load() != nil {
		return result{Err: (*failure.Load()).Error()}
	}
	return result{}
}

// repeat does an operation for random keys, for one round.
func repeat(do operation, callers int) result {
	names := make([]string, *keys)
	for i := range names {
		names[i] = keyOf(i)
	}
	var (
		over atomic.Bool
		all  sync.WaitGroup
		mu   sync.Mutex
		sum  result
		took []float64
	)
	began := time.Now()
	time.AfterFunc(*length, func() { over.Store(true) })
	for range callers {
		all.Go(func() {
			own, times := callUntil(&over, do, names)
			mu.Lock()
			defer mu.Unlock()
			sum.Done += own.Done
			sum.Failed += own.Failed
			took = append(took, times...)
		})
	}
	all.Wait()
	sum.Seconds = time.Since(began).Seconds()
	if slices.Sort(took); len(took) > 0 {
		sum.Median, sum.P99 = took[len(took)/2], took[len(took)*99/100]
	}
	return sum
}

// callUntil is one caller. It returns its counts, and the seconds that the timed calls took.
func callUntil(over *atomic.Bool, do operation, names []string) (counts result, took []float64) {
	for n := 0; !over.Load(); n++ {
		var began time.Time
		if n%timeEvery == 0 {
			began = time.Now()
		}
		if do(names[rand.IntN(len(names))], callTime) == nil {
			counts.Done++
		} else {
			counts.Failed++
		}
		if n%timeEvery == 0 {
			took = append(took, time.Since(began).Seconds())
		}
	}
	return counts, took
}

func keyOf(i int) string { return "key" + strconv.Itoa(i) }

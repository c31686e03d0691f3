package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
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
	if system == gendac {
		operations, err = startGendac(ctx, number, dir, addrs[:len(addrs)/2])
	} else {
		operations, err = startGrains(ctx, number, addrs[:len(addrs)/2], addrs[len(addrs)/2:])
	}
	if err != nil {
		return err
	}
	if *profile != "" {
		file, err := os.Create(filepath.Join(*profile, fmt.Sprintf("%s%d.prof", system, number+1)))
		if err == nil {
			err = pprof.StartCPUProfile(file)
		}
		if err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}
	var o order
	for orders := json.NewDecoder(os.Stdin); orders.Decode(&o) == nil; {
		if err := answers.Encode(carryOut(o, operations)); err != nil {
			return err
		}
	}
	return nil
}

func carryOut(o order, operations map[string]operation) result {
	switch o.Verb {
	case "cpu":
		var used syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
			return result{Err: err.Error()}
		}
		return result{Seconds: time.Duration(used.Utime.Nano() + used.Stime.Nano()).Seconds()}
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
	return repeat(operations[o.Verb])
}

// callAll calls each key until it has answered.
func callAll(keys int, call operation) result {
	var (
		next    atomic.Int64
		failure atomic.Pointer[error]
		all     sync.WaitGroup
	)
	deadline := time.Now().Add(patience)
	for range *callers {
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
func repeat(do operation) result {
	var (
		done, failed atomic.Int64
		over         atomic.Bool
		all          sync.WaitGroup
	)
	began := time.Now()
	time.AfterFunc(*length, func() { over.Store(true) })
	for range *callers {
		all.Go(func() {
			for !over.Load() {
				if do(keyOf(rand.IntN(*keys)), callTime) == nil {
					done.Add(1)
				} else {
					failed.Add(1)
				}
			}
		})
	}
	all.Wait()
	return result{Done: float64(done.Load()), Failed: float64(failed.Load()), Seconds: time.Since(began).Seconds()}
}

func keyOf(i int) string { return "key" + strconv.Itoa(i) }

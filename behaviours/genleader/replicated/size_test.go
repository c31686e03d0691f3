package replicated_test

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
)

func TestAFullStateTakesOnlyRequestsThatMakeRoom(t *testing.T) {
	const limit, clearing = 100_000, ""
	kind := replicated.Of("lines", func(lines *[]string, line string) (int, error) {
		if *lines = append(*lines, line); line == clearing {
			*lines = nil
		}
		return len(*lines), nil
	}).WhenFull(func(line string) bool { return line == clearing })
	kind.MaxState = limit
	inWorld(t, kind, func(w *world) {
		line := strings.Repeat("x", 1000)
		call := func(from, line string) (int, error) { return kind.Call(w.t.Context(), w.member(from).system, line) }
		trouble := func() error { return w.member("b").host.Trouble(w.member("b").replica.Load()) }
		held := 0
		for range 200 {
			if n, err := call("b", line); err == nil {
				held = n
			}
		}
		if size := held * len(line); size < limit*9/10 || size > limit*5/4 {
			t.Errorf("the state has grown to %d bytes", size)
		}
		w.is(trouble(), memory.ErrNearlyFull)

		w.crash(servers...)
		w.start(servers...)
		time.Sleep(10 * time.Second)
		for _, name := range everyone {
			_, err := call(name, line)
			w.is(err, replicated.ErrFull)
		}
		err := kind.Cast(w.t.Context(), w.member("b").system, line)
		time.Sleep(time.Second)
		err = errors.Join(err, kind.Read(w.t.Context(), w.member("b").system, func(lines *[]string) { held -= len(*lines) }))
		if err != nil || held != 0 {
			t.Errorf("a cast has added %d lines: %v", -held, err)
		}

		must(call(worker, clearing))
		time.Sleep(2 * time.Second)
		if err := trouble(); err != nil {
			t.Error(err)
		}
		must(call(worker, line))
	})
}

func TestARestartedReplicaLetsGoOfTheLogThatItHasLoaded(t *testing.T) {
	kind := replicated.Of("count", func(n *int, add int) (int, error) { *n += add; return *n, nil })
	inWorld(t, kind, func(w *world) {
		must(kind.Call(w.t.Context(), w.member("b").system, 1))
		w.crash("b")
		w.start("b")
		time.Sleep(10 * time.Second)
		must(kind.Call(w.t.Context(), w.member("b").system, 1))
		runtime.GC()
		disk := &w.machines["b"].disk
		disk.mu.Lock()
		defer disk.mu.Unlock()
		if disk.loaded.Value() != nil {
			t.Error("the loaded log is still in memory")
		}
	})
}

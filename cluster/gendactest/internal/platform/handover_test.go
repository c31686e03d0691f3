package platform_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

// droppedHandovers keeps the lines of the logs that tell of one.
type droppedHandovers struct {
	mu    sync.Mutex
	lines []string
}

func (d *droppedHandovers) Write(line []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if text := string(line); strings.Contains(text, "handover is dropped") {
		d.lines = append(d.lines, text)
	}
	return len(line), nil
}

func (d *droppedHandovers) of(application string) []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(d.lines), func(line string) bool {
		return !strings.Contains(line, "till/"+application) && !strings.Contains(line, "handover of "+application)
	})
}

// stopInTurn stops the active of the till and then the other workers, and starts all again.
func stopInTurn(apart time.Duration) func(*cell) {
	return func(c *cell) {
		first := activeOf(c, tillUnit)
		c.Stop(first)
		time.Sleep(apart)
		for _, name := range workers {
			if name != first {
				c.Stop(name)
			}
		}
		time.Sleep(20 * time.Second)
		for _, name := range workers {
			c.start(name, former)
		}
	}
}

var slowStart = actor.WithOnInit(func(actor.Context) { time.Sleep(500 * time.Millisecond) })

func TestAHandoverArrivesOrItsLossIsLogged(t *testing.T) {
	long.Test(t)
	move := func(c *cell) { c.do(model.Wish{What: model.Move, Unit: tillUnit}) }
	for name, scene := range map[string]struct {
		play    func(*cell)
		arrives bool
	}{
		"a switchover":           {move, true},
		"a restart":              {func(c *cell) { c.do(model.Wish{What: model.Restart, Unit: tillUnit}) }, true},
		"a drain":                {func(c *cell) { c.do(model.Wish{What: model.Drain, Member: activeOf(c, tillUnit)}) }, true},
		"the member stops":       {func(c *cell) { c.stop(activeOf(c, tillUnit)) }, true},
		"all stop at once":       {stopInTurn(0), true},
		"all stop during a stop": {stopInTurn(time.Second), true},
		"all stop at a start":    {stopInTurn(3200 * time.Millisecond), true},
		"the successor dies in its start": {play: func(c *cell) {
			c.Stop(activeOf(c, tillUnit))
			time.Sleep(3200 * time.Millisecond)
			c.Kill(activeOf(c, tillUnit))
		}},
		"a halt": {arrives: true, play: func(c *cell) {
			halt := c.do(model.Wish{What: model.Halt, Unit: tillUnit})
			c.want(c.Running()[0].Control().End(context.Background(), halt) == nil, "the halt is not taken back")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			var quick, slow, givenQuick, givenSlow atomic.Int64
			var dropped droppedHandovers
			web := program.App("web", saver(&quick, &givenQuick).Configure(slowStart))
			w := withTill(program.Pair("till", saver(&slow, &givenSlow).Configure(slowStart)).With(web).On("worker"))
			w.logs = &dropped
			playCell(t, w, idle, steady, func(c *cell) {
				move(c)
				slow.Store(int64(3 * time.Second))
				scene.play(c)
				c.pass(10 * time.Second)
				for application, given := range map[string]int64{"till": givenSlow.Load(), "web": givenQuick.Load()} {
					lines := dropped.of(application)
					c.want((given == 2) == scene.arrives && (len(lines) == 0) == scene.arrives, "%s was given %d bytes, and the logs have %q", application, given, lines)
				}
			})
		})
	}
}

func TestAHandoverThatWasUsedIsNotLoggedAsLost(t *testing.T) {
	long.Test(t)
	for _, end := range []func(*cell, string){(*cell).Kill, (*cell).PowerOff} {
		var takes, given atomic.Int64
		var dropped droppedHandovers
		w := withTill(program.Pair("till", saver(&takes, &given)).On("worker"))
		w.logs = &dropped
		playCell(t, w, idle, steady, func(c *cell) {
			c.do(model.Wish{What: model.Move, Unit: tillUnit})
			end(c, activeOf(c, tillUnit))
			c.pass(15 * time.Second)
			c.want(given.Load() == 0 && len(dropped.of("till")) == 0, "the till was given %d bytes, and the logs have %q", given.Load(), dropped.of("till"))
		})
	}
}

//go:build !race

package likeness

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

// A workshop is a drawn tree with FinishBacklog. Its workers pass jobs to each other and to themselves.
type workshop struct {
	name  string
	tasks []task
	jobs  int           // the first tasks, which come from outside
	work  time.Duration // the time of all tasks
	done  atomic.Int64  // the tasks that were finished with the role held
}

// A task is one message to a worker.
type task struct {
	worker int
	takes  time.Duration
	causes []int
}

const workshopSize = 4

func drawWorkshop(r *rand.Rand, name string) *workshop {
	w := &workshop{name: name, jobs: pick(r, 1, 3, 20)}
	longest := pick(r, 100*time.Millisecond, time.Second, 4*time.Second)
	for i := range w.jobs + r.IntN(40) {
		next := task{worker: r.IntN(workshopSize), takes: time.Duration(r.Int64N(int64(longest)))}
		w.tasks = append(w.tasks, next)
		w.work += next.takes
		if i >= w.jobs {
			cause := &w.tasks[pick(r, i-1, i-1, i-1, r.IntN(i))]
			cause.causes = append(cause.causes, i)
		}
	}
	return w
}

func (w *workshop) assign(ctx actor.Context, n int) {
	ctx.Send(ctx.ActorSystem().NewLocalPID(fmt.Sprint(w.name, "/", w.tasks[n].worker)), w.tasks[n])
}

func (w *workshop) top(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		for i := range workshopSize {
			must(ctx.SpawnNamed(actor.PropsFromFunc(w.worker), fmt.Sprint(i)))
		}
	case *wrapperspb.Int64Value:
		w.assign(ctx, int(msg.GetValue()))
	}
}

func (w *workshop) worker(ctx actor.Context) {
	if msg, is := ctx.Message().(task); is {
		time.Sleep(msg.takes)
		if app.From(ctx).Active() {
			w.done.Add(1)
		}
		for _, n := range msg.causes {
			w.assign(ctx, n)
		}
	}
}

// move sends the jobs, and judges a switchover.
func (w *workshop) move(t *testing.T, from *host, hasFaults bool) {
	e := from.entrance(w.name)
	for n := range w.jobs {
		e.system.Root.Send(e.pid, wrapperspb.Int64(int64(n)))
	}
	time.Sleep(100 * time.Millisecond)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Second)
	defer cancel()
	_, err := from.core.Control().Do(ctx, model.Wish{What: model.Move, Unit: model.Unit{Group: w.name}})
	if done := int(w.done.Load()); err == nil && done != len(w.tasks) {
		t.Errorf("%s: the move succeeds with %d of %d tasks done", w.name, done, len(w.tasks))
	}
	if err != nil && !hasFaults && w.work < 30*time.Second {
		t.Errorf("%s: the move fails with work for %v: %v", w.name, w.work, err)
	}
}

func TestGeneratedBacklogsAreFinishedOrFailTheMove(t *testing.T) {
	long.Test(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	for seed := *first; seed < *first+*programs; seed += perCluster {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { playWorkshops(t, rand.New(rand.NewPCG(seed, 3))) })
		})
	}
}

func playWorkshops(t *testing.T, r *rand.Rand) {
	var shops []*workshop
	var groups []program.Group
	for i := range 8 {
		w := drawWorkshop(r, fmt.Sprint("shop", i))
		shops = append(shops, w)
		groups = append(groups, program.Pair(w.name, actor.PropsFromFunc(w.top)).FinishBacklog())
	}
	c := &cluster{latency: time.Millisecond}
	c.run(groups)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must(0, c.member("c").core.Control().AwaitActive(ctx, model.Unit{}))
	time.Sleep(time.Second) // for the standbys
	hasFaults := r.IntN(3) > 0
	var moves sync.WaitGroup
	for _, w := range shops {
		moves.Go(func() { w.move(t, c.member("c"), hasFaults) })
	}
	if hasFaults {
		time.Sleep(time.Second / 2) // the moves have begun
		c.strike(r)
	}
	moves.Wait()
	for _, name := range memberNames {
		c.kill(name)
	}
	windDown(nil)
}

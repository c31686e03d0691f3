package busy

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/gdict"
)

// itemSize is the bytes of each message or value of a flood.
const itemSize = 100_000

type (
	product struct{ Stock int64 }
	lookup  struct{ entity.Returns[int64] }
)

// lines is a leader behaviour that keeps each request. An empty one clears it.
var lines = replicated.Of("lines", func(all *[]string, line string) (int, error) {
	if line == "" {
		*all = nil
		return 0, nil
	}
	*all = append(*all, line)
	return len(*all), nil
}).WhenFull(func(line string) bool { return line == "" })

// withFloodTargets adds the applications that floods are aimed at.
func withFloodTargets(p program.Program) program.Program {
	const perMessage = 100 * time.Millisecond
	look := func(_ *entity.Entity, p *product, _ lookup) (int64, error) { return p.Stock, nil }
	show := func(*entity.Entity, *product, *wrapperspb.BytesValue) error {
		time.Sleep(5 * perMessage)
		return nil
	}
	sink := actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(*wrapperspb.BytesValue); is {
			time.Sleep(perMessage)
		}
	})
	products := entity.Of("products", entity.OnCall(look), entity.OnMessage(show))
	products.Config.Idle = time.Minute
	p.Entities = append(p.Entities, products)
	p.Groups = append(p.Groups, program.Pair("sink", sink).On("worker"))
	p.Leaders = program.Leaders{lines}
	return p
}

// A sender makes the items of one kind of flood.
type sender struct {
	atOnce int
	every  time.Duration // between two items; zero: as fast as they are taken
	send   func(ctx context.Context, item int64) error
}

func sendersOf(n *node.Node) map[string]sender {
	products := entity.In("products", n.Active)
	router := sync.OnceValues(func() (*actor.PID, error) {
		sink, err := n.Active("sink")
		if err != nil {
			return nil, err
		}
		return sink.Router(), nil
	})
	line := func(text string) func(context.Context, int64) error {
		return func(ctx context.Context, _ int64) error {
			_, err := lines.Call(ctx, n.System(), text)
			return err
		}
	}
	return map[string]sender{
		"send": {atOnce: 1, every: time.Second / 150, send: func(context.Context, int64) error {
			to, err := router()
			if err == nil {
				n.System().Root.Send(to, wrapperspb.Bytes(make([]byte, itemSize)))
			}
			return err
		}},
		"look": {atOnce: 64, send: func(ctx context.Context, item int64) error {
			_, err := entity.Ask(ctx, products, fmt.Sprint(item), lookup{})
			return err
		}},
		"cast": {atOnce: 4, send: func(ctx context.Context, item int64) error {
			return products.Cast(ctx, fmt.Sprint(item%8), wrapperspb.Bytes(make([]byte, itemSize)))
		}},
		"store": {atOnce: 4, send: func(ctx context.Context, item int64) error {
			_, err := n.Dict().Store(ctx, fmt.Sprint("flood/", item), make([]byte, itemSize))
			return err
		}},
		"erase": {atOnce: 1, send: func(ctx context.Context, _ int64) error {
			_, err := n.Dict().ErasePrefix(ctx, "flood/")
			return err
		}},
		"append": {atOnce: 4, send: line(strings.Repeat("x", itemSize))},
		"clear":  {atOnce: 1, send: line("")},
	}
}

// run returns how many items were refused for lack of room, and the first other error.
func (s sender) run(ctx context.Context, items int64) (int64, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var next, refused atomic.Int64
	var all sync.WaitGroup
	began := time.Now()
	for range s.atOnce {
		all.Go(func() {
			for item := next.Add(1); item <= items && ctx.Err() == nil; item = next.Add(1) {
				time.Sleep(time.Until(began.Add(time.Duration(item) * s.every)))
				switch err := s.send(ctx, item); {
				case isForLackOfRoom(err):
					refused.Add(1)
				case err != nil:
					fail(err)
				}
			}
		})
	}
	all.Wait()
	return refused.Load(), context.Cause(ctx)
}

func isForLackOfRoom(err error) bool {
	_, isBeyondLimit := errors.AsType[*gdict.LimitError](err)
	return isBeyondLimit || errors.Is(err, process.ErrOverload) || errors.Is(err, replicated.ErrFull)
}

// floodRoutes adds the routes that make a flood, and those that show its effects.
func floodRoutes(n *node.Node, route func(string, func(*http.Request) (int64, error))) {
	senders := sendersOf(n)
	route("/flood/{kind}/{items}", func(r *http.Request) (int64, error) {
		items, err := strconv.ParseInt(r.PathValue("items"), 10, 64)
		if err != nil {
			return 0, err
		}
		return senders[r.PathValue("kind")].run(r.Context(), items)
	})
	route("/heap", func(*http.Request) (int64, error) {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc), nil
	})
	route("/alarm/{name}", func(r *http.Request) (int64, error) {
		name, alarms := r.PathValue("name"), n.Status().Alarms
		if !slices.ContainsFunc(alarms, func(line string) bool { return strings.Contains(line, name) }) {
			return 0, fmt.Errorf("no alarm %s is among %v", name, alarms)
		}
		return 0, nil
	})
	route("/ready", func(r *http.Request) (int64, error) { return 0, n.Ready(r.Context()) })
}

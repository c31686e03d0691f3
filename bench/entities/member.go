package main

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	group   = "clocks"
	callers = 32 // of each member

	keyDigits = 9

	idleAfter      = 2 * time.Second
	idleWithStored = 15 * time.Second // so that all stay until the heap is read
)

// An order is a line to a member.
type order struct {
	Spread bool          // the units over the members
	Calls  time.Duration // for so long, measure the rate of calls from Go
	Heap   bool          // collect the garbage, measure the heap, and return free memory to the system

	MigrateTo string // store or dictionary

	// Of so many keys the member calls its share. Each sets so many reminders, which are spread over a time.
	Prefix        string
	Keys, Stride  int
	Share, Shares int
	Each          int
	From          time.Time
	Over          time.Duration
	Want          int // the state that each key must have
}

// A report is the member's answer.
type report struct {
	CPU              time.Duration // since its start
	Collection       time.Duration // the CPU of one collection
	Heap, Dictionary uint64
	Live             int64
	Late             map[string]time.Duration // of the reminders that have fired since the last report, by key
	Migration        migration
	Rate             float64 // calls in a second
	Admin            string  // the TCP address of the admin API
	Err              string
}

type (
	remind struct {
		entity.Returns[int]
		Count int
		At    time.Time
	}
	ring struct{ At time.Time }
)

func init() {
	entity.Register[remind]("remind")
	entity.Register[ring]("ring")
}

// seen is what the entities of this process have done.
var seen struct {
	live atomic.Int64
	mu   sync.Mutex
	late map[string]time.Duration
}

// A clock counts the reminders that it has had.
type clock struct {
	genserver.Defaults
	self *entity.Entity
	rung int
}

func (c *clock) Init(ctx *genserver.Context) error {
	seen.live.Add(1)
	c.self = entity.From(ctx)
	return c.self.Keep(&c.rung)
}

func (c *clock) Terminate(*genserver.Context, error) { seen.live.Add(-1) }

func (c *clock) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	if b, is := req.(bump); is {
		c.rung++
		return b.Reply(c.rung)
	}
	if a, is := req.(add); is {
		c.rung += a.N
		return a.Reply(c.rung)
	}
	r := req.(remind)
	for i := range r.Count {
		at := r.At.Add(time.Duration(i) * time.Minute)
		c.self.Send(c.self.Address(), ring{At: at}, entity.At(at))
	}
	return r.Reply(c.rung)
}

func (c *clock) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	c.rung++
	seen.mu.Lock()
	defer seen.mu.Unlock()
	seen.late[c.self.Key()] = time.Since(msg.(ring).At).Round(100 * time.Microsecond)
	return genserver.NoReply()
}

func open(schema string) (*sql.DB, error) {
	config, err := pgx.ParseConfig(*postgres)
	if err != nil {
		return nil, err
	}
	config.RuntimeParams["search_path"] = schema
	db := stdlib.OpenDB(*config)
	db.SetMaxIdleConns(16)
	return db, nil
}

func execute(schema, statement string) error {
	db, err := open(schema)
	if err != nil {
		return err
	}
	_, err = db.ExecContext(context.Background(), statement)
	return errors.Join(err, db.Close())
}

func start() (*node.Node, error) {
	var (
		name, dir, schema string
		ports             [3]int
	)
	if _, err := fmt.Sscan(*asMember, &name, &dir, &schema, &ports[0], &ports[1], &ports[2]); err != nil {
		return nil, err
	}
	what, err := spec.Parse(fmt.Appendf(nil, `
cluster: bench
members: {m1: {addr: "127.0.0.1:%d"}, m2: {addr: "127.0.0.1:%d"}, m3: {addr: "127.0.0.1:%d"}}
applications: {clock: {}}
groups: [{name: %s, copies: %d, run: [clock]}]`, ports[0], ports[1], ports[2], group, *copies))
	if err != nil {
		return nil, err
	}
	config := entity.Config{Idle: idleAfter, Exposed: entity.Expose(add{})}
	if *stored != "" {
		config.Idle = idleWithStored
	}
	if *migrated > 0 {
		config.Idle, config.Movable = 0, true
	}
	if *postgres != "" {
		db, err := open(schema)
		if err != nil {
			return nil, err
		}
		config.Store = pgstore.New(db)
	}
	return node.Start(node.Config{
		Name: name, Spec: what, DataDir: filepath.Join(dir, name), Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
		Admin: "127.0.0.1:0",
		Apps:  app.Registry{"clock": entity.OfProps("", genserver.Props(func() genserver.Server { return &clock{} }), config).App()},
	})
}

// serve is a member, until its input ends.
func serve() error {
	seen.late = map[string]time.Duration{}
	n, err := start()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := errors.Join(n.Control().AwaitVersion(ctx, 1), n.Control().AwaitActive(ctx, model.Unit{})); err != nil {
		return err
	}
	clocks := entity.In(group, n.Active)
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); in.More(); {
		var o order
		if err := in.Decode(&o); err != nil {
			return err
		}
		if err := out.Encode(carryOut(n, clocks, o)); err != nil {
			return err
		}
	}
	return nil
}

func carryOut(n *node.Node, clocks *entity.Group, o order) (r report) {
	err := callKeys(clocks, o)
	if o.MigrateTo != "" {
		r.Migration, err = migrate(n, clocks, o)
	}
	if o.Spread {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_, err = n.Control().Rebalance(ctx, model.Unit{})
		err = errors.Join(err, n.Control().AwaitActive(ctx, model.Unit{}))
	}
	if o.Calls > 0 {
		r.Admin = n.Admin()
		r.Rate, err = rateFromGo(clocks, o.Calls)
	}
	if o.Heap {
		var memory runtime.MemStats
		before := usedCPU()
		runtime.GC()
		r.Collection = usedCPU() - before
		runtime.ReadMemStats(&memory)
		r.Heap = memory.HeapAlloc
		debug.FreeOSMemory()
	}
	if err != nil {
		r.Err = err.Error()
	}
	r.CPU, r.Live = usedCPU(), seen.live.Load()
	r.Dictionary, _ = n.Dict().View().Bytes()
	seen.mu.Lock()
	defer seen.mu.Unlock()
	r.Late, seen.late = seen.late, map[string]time.Duration{}
	return r
}

func usedCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it fails only for bad arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func callKeys(clocks *entity.Group, o order) error {
	var (
		calling sync.WaitGroup
		errs    [callers]error
	)
	for c := range errs {
		calling.Go(func() {
			for i := o.Share + c*o.Shares; i < o.Keys && errs[c] == nil; i += callers * o.Shares {
				errs[c] = callKey(clocks, o, i)
			}
		})
	}
	calling.Wait()
	return cmp.Or(errs[:]...)
}

func callKey(clocks *entity.Group, o order, i int) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	key := fmt.Sprintf("%s%0*d", o.Prefix, keyDigits, i*max(1, o.Stride))
	at := o.From.Add(o.Over / time.Duration(o.Keys) * time.Duration(i))
	state, err := entity.Ask(ctx, clocks, key, remind{Count: o.Each, At: at})
	for errors.Is(err, active.ErrUncertain) && ctx.Err() == nil { // after a failover; a few reminders too many do no harm
		time.Sleep(100 * time.Millisecond)
		state, err = entity.Ask(ctx, clocks, key, remind{Count: o.Each, At: at})
	}
	if err == nil && state != o.Want {
		err = fmt.Errorf("%s has the state %d, not %d", key, state, o.Want)
	}
	return err
}

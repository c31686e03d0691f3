package main

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"reflect"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// The groups.
const (
	onDictionary = "dictionary"
	onPostgres   = "pgstore"
	onBarePool   = "barepool"
	withHandlers = "typed"
)

const (
	keys      = 10_000
	copies    = 24
	timeout   = 20 * time.Second // entity.Config.Timeout
	rejection = "rejected as asked"
)

// typedApp is the application of withHandlers; nil if the commit has no typed handlers.
var typedApp func() app.App

// The settings of a member.
type settings struct {
	Name, Dir, Source string
	Ports             []int // the ports of the named members
	Port              int   // the port of this member
	HasWorkers        bool  // thin workers run the groups, and all state is in memory
	Groups            []string
}

type (
	// A request to an account.
	request struct {
		entity.Returns[int]
		Add    int    `json:",omitempty"`
		Grow   int    `json:",omitempty"` // the state, to so many entries
		Send   int    `json:",omitempty"` // so many credits
		To     string `json:",omitempty"` // empty: consecutive keys from a random one
		Remind bool   `json:",omitempty"` // the credits are named, and due tomorrow
		Among  int    `json:",omitempty"` // the credits go to so many keys; zero: to all
		Stop   bool   `json:",omitempty"` // the actor ends, so the next call is cold
		Reject bool   `json:",omitempty"` // a typed handler returns an error
	}
	credit struct{}
)

func init() {
	entity.Register[request]("request")
	entity.Register[credit]("credit")
}

// credits counts those that the accounts of this process have handled.
var credits atomic.Int64

type account struct {
	genserver.Defaults
	self  *entity.Entity
	state struct {
		Balance int
		History []int `json:",omitempty"`
	}
}

func (a *account) Init(ctx *genserver.Context) error {
	a.self = entity.From(ctx)
	if strings.HasPrefix(a.self.Key(), stateless) {
		return nil
	}
	return a.self.Keep(&a.state)
}

// stateless begins the keys of accounts that keep nothing.
const stateless = "stateless"

func (a *account) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	r := req.(request)
	if reader, is := any(a.self).(interface{ ReadOnly() }); is && r == (request{}) { // a former commit may lack it
		reader.ReadOnly()
	}
	a.state.Balance += r.Add
	for len(a.state.History) < r.Grow {
		a.state.History = append(a.state.History, rand.Int())
	}
	first := rand.IntN(keys)
	for i := range r.Send {
		to := entity.Address{Group: a.self.Address().Group, Key: r.To}
		if r.To == "" {
			to.Key = strconv.Itoa((first + i) % cmp.Or(r.Among, keys))
		}
		if r.Remind {
			a.self.Send(to, credit{}, entity.Named(strconv.Itoa(rand.Int())), entity.After(24*time.Hour))
		} else {
			a.self.Send(to, credit{})
		}
	}
	if r.Stop {
		return genserver.StopReply(nil, a.state.Balance)
	}
	return r.Reply(a.state.Balance)
}

func (a *account) HandleCast(*genserver.Context, any) genserver.Return {
	a.state.Balance++
	credits.Add(1)
	return genserver.NoReply()
}

func (s settings) start() (*node.Node, error) {
	var members, applications, groups []string
	for i, port := range s.Ports {
		members = append(members, fmt.Sprintf(`m%d: {addr: "127.0.0.1:%d"}`, i+1, port))
	}
	apps, hosts, types := app.Registry{}, "", ""
	if s.HasWorkers {
		hosts, types = "types: [worker], ", "member_types: {worker: {open: true, thin: true}}\n"
		types += "timing: {heartbeat: 100ms, election: 2s, lease: 5s, start_after: 7s}\n" // fifteen busy processes may share two cores
	}
	for _, group := range s.Groups {
		config, err := s.configOf(group)
		if err != nil {
			return nil, err
		}
		apps[group] = entity.OfProps("", genserver.Props(func() genserver.Server { return &account{} }), config).App()
		if group == withHandlers && typedApp != nil {
			apps[group] = typedApp
		}
		applications = append(applications, group+": {}")
		groups = append(groups, fmt.Sprintf("{name: %s, copies: %d, %srun: [%[1]s]}", group, copies, hosts))
	}
	what, err := spec.Parse(fmt.Appendf(nil, "cluster: bench\n%smembers: {%s}\napplications: {%s}\ngroups: [%s]",
		types, strings.Join(members, ", "), strings.Join(applications, ", "), strings.Join(groups, ", ")))
	if err != nil {
		return nil, err
	}
	config := node.Config{Name: s.Name, Spec: what, DataDir: s.Dir, Apps: apps, Logger: slog.New(slog.DiscardHandler)}
	if s.HasWorkers {
		config.DataDir, config.InMemory = "", true
	}
	if s.isWorker() {
		config.Type, config.Bind = "worker", fmt.Sprint("127.0.0.1:", s.Port)
	}
	return node.Start(config)
}

func (s settings) isWorker() bool { return !slices.Contains(s.Ports, s.Port) }

// await returns when the member can make calls. A worker asks for no other member's records, since it would follow them from then on.
func (s settings) await(ctx context.Context, n *node.Node) error {
	if !s.HasWorkers {
		return errors.Join(n.Control().AwaitVersion(ctx, 1), n.Control().AwaitActive(ctx, model.Unit{}))
	}
	for n.Ready(ctx) != nil && ctx.Err() == nil {
		time.Sleep(50 * time.Millisecond)
	}
	return ctx.Err()
}

// mostUnits returns how many units the busiest member runs.
func mostUnits(n *node.Node) (most int) {
	running := map[string]int{}
	for _, g := range n.Status().Groups {
		running[g.Active]++
		most = max(most, running[g.Active])
	}
	return most
}

func (s settings) configOf(group string) (entity.Config, error) {
	config := entity.Config{Idle: time.Hour, Timeout: timeout}
	if batch := reflect.ValueOf(&config).Elem().FieldByName("Batch"); batch.IsValid() { // a former commit may lack it
		batch.SetBool(true)
	}
	if group == onDictionary || group == withHandlers {
		return config, nil
	}
	db, err := sql.Open("pgx", s.Source)
	if err != nil {
		return config, err
	}
	if group == onPostgres {
		db.SetMaxOpenConns(16)
		db.SetMaxIdleConns(16)
	}
	config.Store = pgstore.New(db)
	return config, nil
}

// An order has the members make calls. The zero value only asks for a report.
type order struct {
	Spread  bool   // the units over the members
	Profile string // begins the name of a file

	Group         string
	Callers       int // of all members
	Share, Shares int
	For           time.Duration
	Calls         int // of all callers, in the place of For; they go through the keys in their order
	Prefix        string
	Keys          int
	Request       request
	HasIDs        bool // each call has a new request id
}

// A report is a member's answer to an order.
type report struct {
	Done, Failed int64
	Credits      int64  // since its start
	MostUnits    int    // of any member, after Spread
	Err          string // of one failed call
}

// serve is a member, until its input ends.
func serve() error {
	var s settings
	if err := json.Unmarshal([]byte(*asMember), &s); err != nil {
		return err
	}
	n, err := s.start()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	if err := s.await(ctx, n); err != nil {
		return err
	}
	groups := map[string]*entity.Group{}
	for _, name := range s.Groups {
		groups[name] = entity.In(name, n.Active)
	}
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); in.More(); {
		var o order
		err := in.Decode(&o)
		if o.Spread {
			_, err = n.Control().Rebalance(ctx, model.Unit{})
			err = errors.Join(err, n.Control().AwaitActive(ctx, model.Unit{}))
		}
		endProfile, errProfile := beginProfile(o.Profile, s.Name)
		if err := errors.Join(err, errProfile); err != nil {
			return err
		}
		r := o.carryOut(func(key string) error { return o.call(groups[o.Group], key) })
		if o.Spread {
			r.MostUnits = mostUnits(n)
		}
		r.Credits = credits.Load()
		if err := errors.Join(endProfile(), out.Encode(r)); err != nil {
			return err
		}
	}
	return nil
}

func (o order) call(group *entity.Group, key string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if o.HasIDs {
		_, err = entity.AskOnce(ctx, group, key, strconv.FormatUint(rand.Uint64(), 36), o.Request)
	} else {
		_, err = entity.Ask(ctx, group, key, o.Request)
	}
	switch {
	case !o.Request.Reject:
		return err
	case err != nil && err.Error() == rejection:
		return nil
	}
	return errors.Join(errors.New("the call was not rejected"), err)
}

func beginProfile(prefix, member string) (end func() error, err error) {
	if prefix == "" {
		return func() error { return nil }, nil
	}
	file, err := os.Create(prefix + "-" + member + ".prof")
	if err != nil {
		return nil, err
	}
	return func() error {
		pprof.StopCPUProfile()
		return file.Close()
	}, pprof.StartCPUProfile(file)
}

// carryOut runs a process's share of the callers.
func (o order) carryOut(call func(key string) error) (r report) {
	var (
		calling sync.WaitGroup
		mu      sync.Mutex
		end     = time.Now().Add(o.For)
	)
	for caller := o.Share; caller < o.Callers; caller += o.Shares {
		calling.Go(func() {
			for i := caller; i < o.Calls || time.Now().Before(end); i += o.Callers {
				key := i % o.Keys
				if o.Calls == 0 {
					key = rand.IntN(o.Keys)
				}
				err := call(o.Prefix + strconv.Itoa(key))
				mu.Lock()
				if err == nil {
					r.Done++
				} else {
					r.Failed, r.Err = r.Failed+1, err.Error()
				}
				mu.Unlock()
			}
		})
	}
	calling.Wait()
	time.Sleep(time.Until(end)) // a member without callers is profiled for as long
	return r
}

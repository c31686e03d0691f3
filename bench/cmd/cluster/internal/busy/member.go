package busy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

// settingsVariable has the settings of a child process as JSON.
const settingsVariable = "GENDAC_BUSY"

// settings describe one child process.
type settings struct {
	Speed speed
	Tree  burst
	// Work is what one request computes.
	Work time.Duration
	// GivesWay wraps the HTTP requests that compute in node.GiveWay.
	GivesWay bool
	// IsBare runs Tree on Proto.Actor alone, and no member.
	IsBare bool
	// Lease is zero for the timing of a new program.
	Lease time.Duration
	// Memory is the limit of MemoryCgroup in bytes, or zero. A member with a limit also has the targets of floods.
	Memory       int
	MemoryCgroup string
	// RunAddr is where Program.Run listens, and PairAddr where the pair does while it is active.
	RunAddr, PairAddr string
}

type (
	account struct{ Balance int64 }
	deposit struct {
		entity.Returns[int64]
		Cents int64
		Work  time.Duration
	}
)

func (s settings) program() program.Program {
	book := func(_ *entity.Entity, a *account, d deposit) (int64, error) {
		s.Speed.compute(d.Work)
		a.Balance += d.Cents
		return a.Balance, nil
	}
	return program.Program{
		Cluster:  "busy",
		Entities: []*entity.Kind{entity.Of("accounts", entity.OnCall(book))},
		Groups:   []program.Group{program.Pair("pair", actor.PropsFromFunc(s.receive)).On("worker")},
		Run:      s.run,
		Edit: func(to *spec.Spec) {
			lease := spec.Duration(s.Lease)
			to.Timing = spec.Timing{Election: lease / 2, Lease: lease, StartAfter: lease * 13 / 10}
			for i := range to.Groups {
				to.Groups[i].Types = []string{"worker"}
			}
		},
	}
}

func (s settings) receive(c actor.Context) {
	s.Tree.receive(c, s.Speed)
	if _, starts := c.Message().(*actor.Started); starts {
		role := app.From(c)
		role.Go(func() error { return serve(role, s.PairAddr, s.computing(role.System())) })
		role.Go(func() error {
			for now := time.Now(); role.Active(); now = time.Now() {
				fmt.Println("active", role.Epoch(), now.UnixNano())
				time.Sleep(20 * time.Millisecond)
			}
			return nil
		})
	}
}

func (s settings) compute(w http.ResponseWriter, _ *http.Request) {
	s.Speed.compute(s.Work)
	fmt.Fprint(w, 0)
}

func (s settings) computing(system *actor.ActorSystem) http.Handler {
	if s.GivesWay {
		return node.GiveWay(system, http.HandlerFunc(s.compute))
	}
	return http.HandlerFunc(s.compute)
}

// run serves the routes by which the driver loads and inspects a member. Each answers with one number.
func (s settings) run(ctx context.Context, n *node.Node) error {
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // the driver's end closes the pipe
		os.Exit(1)
	}()
	accounts, routes := entity.In("accounts", n.Active), http.NewServeMux()
	route := func(path string, answer func(*http.Request) (int64, error)) {
		routes.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			number, err := answer(r)
			if err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
			fmt.Fprint(w, number)
		})
	}
	routes.Handle("/compute", s.computing(n.System()))
	route("/deposit/{key}/{cents}/{work}", func(r *http.Request) (int64, error) {
		cents, errCents := strconv.ParseInt(r.PathValue("cents"), 10, 64)
		work, errWork := time.ParseDuration(r.PathValue("work"))
		if err := errors.Join(errCents, errWork); err != nil {
			return 0, err
		}
		return entity.Ask(r.Context(), accounts, r.PathValue("key"), deposit{Cents: cents, Work: work})
	})
	route("/tree", func(r *http.Request) (int64, error) {
		pair, err := n.Active("pair")
		if err != nil {
			return 0, err
		}
		ctx, cancel := context.WithTimeout(r.Context(), patience)
		defer cancel()
		took, err := active.Call[time.Duration](ctx, pair, begin{})
		return int64(took), err
	})
	if s.Memory > 0 {
		floodRoutes(n, route)
	}
	route("/settled", func(*http.Request) (int64, error) { return 0, unsettled(n) })
	route("/term", func(*http.Request) (int64, error) { return int64(n.Status().Term), nil })
	return serve(ctx, s.RunAddr, routes)
}

// unsettled returns nil once all servers vote, and all units run in even shares.
func unsettled(n *node.Node) error {
	status, voters, units := n.Status(), 0, map[string]int{}
	for _, m := range status.Members {
		if m.Voter {
			voters++
		}
	}
	for _, g := range status.Groups {
		if g.Phase != "running" {
			return fmt.Errorf("a unit is %s", g.Phase)
		}
		units[g.Active]++
	}
	share := max(1, len(status.Groups)/len(workers)-1)
	if voters < len(servers) || min(units[workers[0]], units[workers[1]]) < share {
		return fmt.Errorf("%d voters, and the units %v", voters, units)
	}
	return nil
}

func serve(ctx context.Context, addr string, handler http.Handler) error {
	server := &http.Server{Addr: addr, Handler: handler}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

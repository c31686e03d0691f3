package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const pairOfClocks = `
cluster: bench
members: {a1: {addr: "127.0.0.1:%d"}, b1: {addr: "127.0.0.1:%d"}, w1: {addr: "127.0.0.1:%d", witness: true}}
applications: {clock: {}}
groups: [{name: pair, members: [a1, b1], pair: {active: [clock]}}]
`

// With the arguments "member NAME SPECIFICATION", the test binary is a member until its stdin ends.
func TestMain(m *testing.M) {
	if len(os.Args) != 4 || os.Args[1] != "member" {
		os.Exit(m.Run())
	}
	if _, err := startMember(os.Args[2], os.Args[3]); err != nil {
		log.Fatal(err)
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func startMember(name, text string) (*node.Node, error) {
	what, err := spec.Parse([]byte(text))
	if err != nil {
		return nil, err
	}
	return node.Start(node.Config{Name: name, Spec: what, Apps: app.Registry{"clock": func() app.App { return &clock{} }}, InMemory: true})
}

// A clock answers each call with the time at which its latest Start returned.
type clock struct {
	app.Defaults
	started int64
}

func (c *clock) Start(*app.Context, app.Start) error {
	c.started = time.Now().UnixNano()
	return nil
}

func (c *clock) Receive(_ *app.Context, msg any) {
	if call, is := msg.(*process.Request); is {
		process.Respond(call.From, wrapperspb.Int64(c.started), nil)
	}
}

// BenchmarkFirstCallAfterAFailover kills the process of the active, and calls from a third member. It measures from the end of the successor's
// Start until the caller has its answer. Run it with -benchtime 40x.
func BenchmarkFirstCallAfterAFailover(b *testing.B) {
	var took []time.Duration
	for b.Loop() {
		took = append(took, firstCall(b))
	}
	slices.Sort(took)
	b.ReportMetric(0, "ns/op")
	for name, percent := range map[string]int{"p50-ms": 50, "p90-ms": 90, "max-ms": 100} {
		b.ReportMetric(took[(len(took)-1)*percent/100].Seconds()*1e3, name)
	}
}

func firstCall(b *testing.B) time.Duration {
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	ports, err := porttest.Free(3)
	must(err)
	ctx, cancel := context.WithTimeout(b.Context(), time.Minute)
	defer cancel()
	text, members := fmt.Sprintf(pairOfClocks, ports[0], ports[1], ports[2]), map[string]*exec.Cmd{}
	for _, name := range []string{"a1", "b1"} {
		cmd := exec.CommandContext(ctx, os.Args[0], "member", name, text)
		stdin, err := cmd.StdinPipe()
		must(errors.Join(err, cmd.Start()))
		members[name] = cmd
		defer func() { stdin.Close(); _ = cmd.Wait() }()
	}
	caller, err := startMember("w1", text)
	must(err)
	defer caller.Stop(ctx, node.Force()) //nolint:errcheck // the cluster is thrown away
	target, err := caller.Active("pair")
	must(err)
	former, err := active.Call[*wrapperspb.Int64Value](ctx, target, nil)
	must(err)
	time.Sleep(time.Second) // for the standby to start, and for all to vote
	for now := range target.Follow(ctx) {
		must(members[now.Member].Process.Kill())
		break
	}
	for {
		started, err := active.Call[*wrapperspb.Int64Value](ctx, target, nil)
		if err == nil && started.GetValue() != former.GetValue() {
			return time.Since(time.Unix(0, started.GetValue()))
		}
		must(ctx.Err())
	}
}

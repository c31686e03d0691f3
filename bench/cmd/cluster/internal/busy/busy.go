// Package busy is the command "cluster busy". It puts load that computes on three servers and two thin workers of a Program, and checks
// that nothing stops or moves. Its floods offer those members more than their memory holds.
package busy

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"
)

// patience bounds one burst or request.
const patience = 5 * time.Minute

// A row is one kind of load: a burst in the pair's tree, or clients that each wait for their answers.
type row struct {
	tree    burst
	clients int
	flood   flood // the zero value is none
	// url returns what a client asks. Pair is the member on which the pair was active when the load began.
	url func(c cluster, pair *child, client int) string
}

var rows = map[string]row{
	"children": {tree: burst{Children: 2000, Messages: 1, Each: time.Millisecond}},
	"backlogs": {tree: burst{Children: 20, Messages: 50, Each: 5 * time.Millisecond}},
	"long":     {tree: burst{Children: 20, Messages: 1, Each: 250 * time.Millisecond}},
	"batch":    {tree: burst{Children: 160, Messages: 1, Each: 300 * time.Millisecond}},
	"entities": {clients: 800, url: func(c cluster, pair *child, client int) string {
		return fmt.Sprintf("%s/deposit/%d/1/%v", c[servers[client%len(servers)]].RunAddr, client, pair.Work)
	}},
	"pair-http": {clients: 200, url: func(_ cluster, pair *child, _ int) string { return pair.PairAddr }},
	"run-http": {clients: 200, url: func(c cluster, _ *child, client int) string {
		return c[servers[client%len(servers)]].RunAddr + "/compute"
	}},
}

type options struct {
	lease, length   time.Duration
	work            time.Duration
	quota           float64
	times           int
	givesWay        bool
	memory, percent int
}

// Main runs the command, or one of its child processes.
func Main(ctx context.Context, args []string, out io.Writer) error {
	if text, isChild := os.LookupEnv(settingsVariable); isChild {
		return runChild(text, args)
	}
	var o options
	known := strings.Join(slices.Sorted(maps.Keys(rows)), ",")
	knownFloods := strings.Join(slices.Sorted(maps.Keys(floods)), ",")
	flags := flag.NewFlagSet("cluster busy", flag.ContinueOnError)
	chosen := flags.String("rows", known, "the kinds of load, with commas between them; these need root: "+knownFloods)
	flags.IntVar(&o.memory, "memory", 256, "the memory of each member in a flood, in `MiB`")
	flags.IntVar(&o.percent, "percent", 100, "scales the messages, keys or values of a flood")
	flags.DurationVar(&o.lease, "lease", 0, "the lease, with half of it as the election time (default: the timing of a new program)")
	flags.DurationVar(&o.length, "for", 20*time.Second, "for how long clients call")
	flags.DurationVar(&o.work, "work", 5*time.Millisecond, "what one request of a client computes")
	flags.Float64Var(&o.quota, "quota", 0, "the CPU quota of each member, in `cores`; needs root")
	flags.IntVar(&o.times, "times", 1, "multiplies the children or the clients")
	flags.BoolVar(&o.givesWay, "give-way", false, "wrap the HTTP handlers in node.GiveWay")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if o.times < 1 || o.length <= 0 {
		return fmt.Errorf("-times %d and -for %v: both must be above zero", o.times, o.length)
	}
	if o.memory < 1 || o.percent < 1 {
		return fmt.Errorf("-memory %d and -percent %d: both must be above zero", o.memory, o.percent)
	}
	var problems error
	for name := range strings.SplitSeq(*chosen, ",") {
		r, exists := rows[name]
		if !exists {
			r.flood, exists = floods[name]
		}
		if !exists {
			return fmt.Errorf("-rows: %q is none of %s,%s", name, known, knownFloods)
		}
		r.tree.Children *= o.times
		r.clients *= o.times
		fmt.Fprintf(out, "%s:\n", name)
		if err := play(ctx, r, o, out); err != nil {
			problems = errors.Join(problems, fmt.Errorf("%s: %w", name, err))
		}
	}
	return problems
}

func runChild(text string, args []string) error {
	var s settings
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return err
	}
	if s.IsBare {
		return s.Tree.runBare(s.Speed)
	}
	os.Args = append(os.Args[:1:1], args...)
	p := s.program()
	if s.Memory > 0 {
		if err := writeNumber(s.MemoryCgroup, "cgroup.procs", os.Getpid()); err != nil {
			return err
		}
		p = withFloodTargets(p)
	}
	p.Main()
	return nil
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/cmd/cluster/internal/busy"
)

// peerSystems are what gendac can be compared with, by their names on the command line.
var peerSystems = map[string]func() system{
	"consul": func() system { return &consul{} },
	"etcd":   func() system { return &etcd{} },
	"otp":    func() system { return &otp{} },

	"consul-defaults": func() system { return &consul{tuning: untuned} },
	"etcd-defaults":   func() system { return &etcd{tuning: untuned} },
	"otp-defaults":    func() system { return &otp{tuning: untuned} },
}

func main() {
	// Linux kills our children when the thread that started them ends. The main thread lives as long as the process.
	runtime.LockOSThread()
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer cancel()
	var err error
	switch word := strings.Join(os.Args[1:min(2, len(os.Args))], ""); word {
	case "member":
		err = runMember(ctx, os.Args[2:], os.Stdin, os.Stdout)
	case "busy":
		err = busy.Main(ctx, os.Args[2:], os.Stdout)
	case "consul":
		err = runConsulMember(ctx, os.Args[2:], os.Stdin, os.Stdout)
	case "etcd":
		err = runEtcdMember(ctx, os.Args[2:], os.Stdin, os.Stdout)
	default:
		err = runAll(ctx, os.Args[1:], os.Stdout, os.Stderr)
	}
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1)
	}
}

// runAll measures gendac and its peers at every size, one after the other, and prints what it came to.
func runAll(ctx context.Context, args []string, out, progress io.Writer) error {
	o, err := parse(args, progress)
	if err != nil {
		return err
	}
	r := report{Title: o.title, Command: commandOf(args), Taken: time.Now(), Machine: machineHere()}
	var problems []error
	for _, s := range sizesOf(o) {
		if o.virtual {
			p, err := project(ctx, s, progress)
			r.Virtual, problems = append(r.Virtual, p), append(problems, err)
			continue
		}
		results, err := compare(ctx, s, progress)
		r.Results, problems = append(r.Results, results...), append(problems, err)
		if ctx.Err() != nil {
			return errors.Join(problems...)
		}
	}
	return errors.Join(append(problems, r.write(o, out))...)
}

// commandOf is what to type for the same.
func commandOf(args []string) string {
	words := []string{"go run ./bench/cmd/cluster"}
	for _, word := range args {
		if strings.ContainsAny(word, " '") {
			word = strconv.Quote(word)
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// compare measures gendac and its peers at one size.
func compare(ctx context.Context, s size, progress io.Writer) (results []result, err error) {
	var problems []error
	for _, what := range append([]system{&gendac{}}, peersOf(s.options)...) {
		r, err := measureTimes(ctx, s, what, progress)
		if err != nil {
			problems = append(problems, fmt.Errorf("%s, %d units: %w", r.System, s.units, err))
			if ctx.Err() != nil {
				break
			}
			continue
		}
		_, ours := what.(*gendac)
		if ours && s.units >= hosted {
			r.HostedHeap = hostedHeap(fullRecord)
		}
		results = append(results, r)
		if ours {
			problems = append(problems, r.broken())
		}
	}
	return results, errors.Join(problems...)
}

func sizesOf(o options) (all []size) {
	for _, members := range o.members {
		for _, units := range o.units {
			for _, discovery := range o.discoveries {
				all = append(all, size{options: o, discovery: discovery, members: members + o.servers, units: units})
			}
		}
	}
	return all
}

func peersOf(o options) (peers []system) {
	for _, name := range o.peers {
		peers = append(peers, peerSystems[name]())
	}
	return peers
}

// measureTimes starts a system as often as wanted. The outages of all times count, and the costs of the last.
func measureTimes(ctx context.Context, s size, what system, progress io.Writer) (r result, err error) {
	var seen []*activity
	var starts []float64
	for _, round := range slices.Repeat(roundsOf(s), s.repeat) {
		if r, err = measureIn(ctx, round, what, progress); err != nil {
			return r, err
		}
		seen, starts = append(seen, r.seen), append(starts, r.FirstStart)
	}
	slices.Sort(starts)
	r.FirstStart = quantile(starts, 50)
	r.judge(seen)
	return r, nil
}

// roundsOf gives each fault a start of its own if systems are compared. Only some give a member its units back, so later faults would hit
// unequal shares.
func roundsOf(s size) (rounds []size) {
	const faultAfter = 200 * time.Millisecond
	singles := s.faults.singly(s.span, faultAfter)
	if len(s.peers) == 0 || len(singles) == 0 {
		return []size{s}
	}
	for _, single := range singles {
		s.faults, s.span = single, faultAfter
		rounds = append(rounds, s)
	}
	return rounds
}

// measureIn gives a run a directory, which stays if the run fails.
func measureIn(ctx context.Context, s size, what system, progress io.Writer) (result, error) {
	var err error
	if s.dir, err = os.MkdirTemp("", "gendac-bench-"); err != nil {
		return result{}, err
	}
	r, err := measure(ctx, s, what, progress)
	if err != nil && ctx.Err() == nil {
		return r, err
	}
	return r, errors.Join(err, os.RemoveAll(s.dir))
}

// broken says which promise did not hold.
func (r result) broken() error {
	switch {
	case r.Overlaps > 0:
		return fmt.Errorf("%d times two members were active for one unit, for up to %.1f ms", r.Overlaps, r.Longest)
	case r.Missing > 0:
		return fmt.Errorf("%d units did not become active again", r.Missing)
	case r.Churn != nil && r.Churn.Failed+r.Churn.Lost > 0:
		return fmt.Errorf("while processes were replaced, %d calls failed and %d writes were lost", r.Churn.Failed, r.Churn.Lost)
	case r.Uneven:
		return fmt.Errorf("the first start was uneven: the members were active for %v units", r.Actives)
	default:
		return nil
	}
}

// write prints a report, and puts it into the files that were asked for.
func (r report) write(o options, out io.Writer) error {
	if len(r.Results)+len(r.Virtual) == 0 {
		return nil
	}
	problems := []error{r.print(out)}
	if o.json != "" {
		text, err := json.MarshalIndent(r, "", "  ")
		problems = append(problems, err, os.MkdirAll(filepath.Dir(o.json), 0o755), os.WriteFile(o.json, append(text, '\n'), 0o644))
	}
	for _, g := range growths {
		if o.plot != "" && len(g.along(o)) > 1 && len(r.Results) > 0 {
			file, err := plot(o.plot, g, r.Results)
			problems = append(problems, err)
			fmt.Fprintf(out, "\nplot: %s\n", file)
		}
	}
	return errors.Join(problems...)
}

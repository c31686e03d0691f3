// Command databases measures what one writing client sees of PostgreSQL and Redis pairs under gendac, beside Patroni and Redis Sentinel.
//
// Each pair has three network namespaces: a and b run the database, and w only votes. It needs root, and Debian's postgresql,
// redis-server, redis-sentinel, patroni, python3-etcd, etcd-server, curl, iproute2 and nftables. From the top of the repository:
//
//	go run -C bench/databases -mod=mod .
//
// It exits with 1 if gendac misses a target. It is a module of its own, so that gendac does not depend on a database driver.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

type options struct {
	only, gendac, bin      string
	repeats, faults, lanes int
	seed                   uint64
	kinds                  *regexp.Regexp
	within                 time.Duration
}

func main() {
	o := options{kinds: regexp.MustCompile("")}
	flag.StringVar(&o.only, "only", "postgres,patroni,redis,sentinel,random", "the parts to run")
	flag.StringVar(&o.gendac, "gendac", "", "a built gendac; default: it is built now")
	flag.StringVar(&o.bin, "bin", "", "the directory of PostgreSQL's programs; default: Debian's newest")
	flag.IntVar(&o.repeats, "repeats", 5, "of each lost machine and switchover")
	flag.IntVar(&o.faults, "faults", 200, "random faults in all")
	flag.IntVar(&o.lanes, "lanes", 2, "clusters that share the random faults")
	flag.Uint64Var(&o.seed, "seed", 1, "of the random faults")
	flag.Func("kinds", "a regular expression for the names of the random faults; default: all", func(text string) (err error) {
		o.kinds, err = regexp.Compile(text)
		return err
	})
	flag.DurationVar(&o.within, "within", time.Hour, "after which no further random fault begins")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "databases:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) error {
	if o.repeats < 1 || o.faults < 1 || o.lanes < 1 {
		return errors.New("-repeats, -faults and -lanes must be at least 1")
	}
	bin, err := postgresPrograms(o.bin)
	if err != nil {
		return err
	}
	if o.gendac == "" {
		dir, err := os.MkdirTemp("", "gendac-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // it is a temporary directory
		o.gendac = filepath.Join(dir, "gendac")
		if out, err := exec.CommandContext(ctx, "go", "build", "-C", "../..", "-o", o.gendac, "./cluster/cmd/gendac").CombinedOutput(); err != nil {
			return fmt.Errorf("building gendac: %w: %s", err, out)
		}
	}
	systems := map[string]system{
		"postgres": gendac{o.gendac, bin, postgres{}}, "patroni": patroni{bin},
		"redis": gendac{o.gendac, "", redis{}}, "sentinel": sentinel{},
	}
	parts := strings.Split(o.only, ",")
	if at := slices.IndexFunc(parts, func(p string) bool { return p != "random" && systems[p] == nil }); at >= 0 {
		return fmt.Errorf("-only: unknown part %q", parts[at])
	}
	r := report{series: map[string]*series{}, load: watchLoad(ctx)}
	var failures []error
	for _, part := range parts {
		if part == "random" {
			r.random, err = shakeAll(ctx, systems["postgres"], o)
		} else {
			r.series[part] = &series{}
			err = withSite(ctx, part, systems[part], func(s *site) error { return r.series[part].measure(ctx, s, o.repeats) })
		}
		failures = append(failures, err)
	}
	return errors.Join(append(failures, r.print(os.Stdout, o))...)
}

func shakeAll(ctx context.Context, sys system, o options) (*shaken, error) {
	total, failures := &shaken{kinds: map[string]int{}}, make([]error, o.lanes)
	var lanes sync.WaitGroup
	until := time.Now().Add(o.within)
	for lane := range o.lanes {
		lanes.Go(func() {
			failures[lane] = withSite(ctx, fmt.Sprint("random", lane), sys, func(s *site) error {
				return total.shake(ctx, s, (o.faults+lane)/o.lanes, o, uint64(lane), until)
			})
		})
	}
	lanes.Wait()
	return total, errors.Join(failures...)
}

func postgresPrograms(given string) (string, error) {
	if given != "" {
		if _, err := exec.LookPath(filepath.Join(given, "postgres")); err != nil {
			return "", fmt.Errorf("-bin: %w", err)
		}
		return filepath.Abs(given)
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if len(found) == 0 {
		return "", errors.New("install the package postgresql")
	}
	return filepath.Dir(found[len(found)-1]), nil
}

package busy

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/model"
)

// A run is one row on a cluster of its own.
type run struct {
	row
	options
	cluster cluster
	dir     string
	out     io.Writer
}

// play leaves the members' logs if the row fails.
func play(ctx context.Context, load row, o options, out io.Writer) error {
	binary, err := consultest.Find()
	if err != nil {
		return err
	}
	agent, err := consultest.Launch(binary)
	if err != nil {
		return err
	}
	defer agent.Stop()
	r := run{row: load, options: o, cluster: cluster{}, out: out}
	if r.dir, err = os.MkdirTemp("", "gendac-busy-"); err != nil {
		return err
	}
	s := settings{Speed: measureSpeed(), Tree: load.tree, Work: o.work, GivesWay: o.givesWay, Lease: o.lease}
	scene := func() error { return errors.Join(r.bear(ctx), r.kill(ctx)) }
	if load.flood != (flood{}) {
		s.Memory = o.memory << 20
		if load.flood.lowers {
			s.Memory += s.Memory / 2
		}
		scene = func() error { return r.withstand(ctx, load.flood) }
	}
	began := time.Now()
	if err = r.cluster.start(ctx, s, o.quota, r.dir, agent.Addr()); err == nil {
		fmt.Fprintf(out, "  first start: %.1f s\n", time.Since(began).Seconds())
		err = r.whileWriting(ctx, scene)
	}
	r.cluster.end()
	if err != nil {
		return fmt.Errorf("%w\nthe logs are in %s", err, r.dir)
	}
	return os.RemoveAll(r.dir)
}

// whileWriting makes deposits during a scene, and then checks the balance.
func (r run) whileWriting(ctx context.Context, scene func() error) error {
	url := r.cluster[servers[0]].RunAddr + "/deposit/audit/"
	writing, stop := context.WithCancel(ctx)
	var tried, acknowledged, balance int64
	var writer sync.WaitGroup
	writer.Go(func() {
		for ; writing.Err() == nil; time.Sleep(50 * time.Millisecond) {
			tried++
			if _, err := get(writing, url+"1/0"); err == nil {
				acknowledged++
			}
		}
	})
	time.Sleep(time.Second)
	err := scene()
	stop()
	writer.Wait()
	err = errors.Join(err, await(ctx, func() (err error) {
		balance, err = get(ctx, url+"0/0")
		return err
	}))
	fmt.Fprintf(r.out, "  writes: %d tried, %d acknowledged, %d kept\n", tried, acknowledged, balance)
	if acknowledged == 0 || balance < acknowledged || balance > tried {
		return errors.Join(err, errors.New("the balance does not fit the acknowledged writes"))
	}
	return err
}

// bear puts the load on the cluster, and fails if anything has stopped.
func (r run) bear(ctx context.Context) (err error) {
	lost, activations := r.cluster.lostLeases(), len(r.cluster.activations())
	if activations == 0 {
		return errors.New("the pair has not said that it is active")
	}
	term := func() int64 {
		n, failure := get(ctx, r.cluster[servers[0]].RunAddr+"/term")
		err = errors.Join(err, failure)
		return n
	}
	firstTerm := term()
	if r.clients > 0 {
		const few = 20
		base, rate := r.call(ctx, few, r.length/4), r.call(ctx, r.clients, r.length)
		fmt.Fprintf(r.out, "  answers a second: %.0f for %d clients, %.0f for %d (%.2f)\n", base, few, rate, r.clients, rate/base)
	} else {
		err = errors.Join(err, r.besideNeighbours(ctx, r.compareTree))
	}
	elections := term() - firstTerm
	lost, moves := r.cluster.lostLeases()-lost, len(r.cluster.activations())-activations
	fmt.Fprintf(r.out, "  under load: %d lost leases, %d new starts of the pair, %d elections\n", lost, moves, elections)
	if lost+moves > 0 {
		return errors.Join(err, errors.New("healthy units have stopped"))
	}
	return err
}

// call returns how many answers the clients get in a second.
func (r run) call(ctx context.Context, clients int, length time.Duration) float64 {
	ctx, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	pair := r.cluster.latest().member
	var answers atomic.Int64
	var all sync.WaitGroup
	for client := range clients {
		all.Go(func() {
			for ctx.Err() == nil {
				if _, err := get(ctx, r.url(r.cluster, pair, client)); err != nil {
					time.Sleep(time.Second / 2)
					continue
				}
				answers.Add(1)
			}
		})
	}
	all.Wait()
	return float64(answers.Load()) / length.Seconds()
}

// neighboursWait is the longest time for which the load of another application may hold up a call to an entity.
const neighboursWait = 5 * time.Second

// besideNeighbours calls entities during a scene, with enough keys to reach each worker.
func (r run) besideNeighbours(ctx context.Context, scene func(context.Context) error) error {
	calling, stop := context.WithCancel(ctx)
	waits := make([]time.Duration, 8)
	cents := 1
	if r.flood.alarm == model.AlarmDictionaryFull {
		cents = 0 // a full dictionary refuses a balance that has grown by a digit
	}
	var callers sync.WaitGroup
	for key := range waits {
		callers.Go(func() {
			for answered := time.Now(); calling.Err() == nil; time.Sleep(200 * time.Millisecond) {
				_, err := get(calling, fmt.Sprintf("%s/deposit/%d/%d/0", r.cluster[servers[0]].RunAddr, key, cents))
				waits[key] = max(waits[key], time.Since(answered))
				if err == nil {
					answered = time.Now()
				}
			}
		})
	}
	err := scene(ctx)
	stop()
	callers.Wait()
	longest := slices.Max(waits)
	fmt.Fprintf(r.out, "  the longest time without an answer of an entity: %.1f s\n", longest.Seconds())
	if longest > neighboursWait {
		return errors.Join(err, errors.New("the load has held up another application"))
	}
	return err
}

func (r run) compareTree(ctx context.Context) error {
	pair := r.cluster.latest().member
	bare, err := startChild(settings{Speed: pair.Speed, Tree: r.tree, IsBare: true}, r.quota, filepath.Join(r.dir, "bare"))
	if err != nil {
		return err
	}
	err = bare.cmd.Wait()
	bare.end()
	alone, errText := time.ParseDuration(textOf(bare.output))
	nanos, errTree := get(ctx, pair.RunAddr+"/tree")
	if err := errors.Join(err, errText, errTree); err != nil {
		return err
	}
	took := time.Duration(nanos).Seconds()
	fmt.Fprintf(r.out, "  %d children: %.2f s, and %.2f s on Proto.Actor alone (%.2f of its rate)\n", r.tree.Children, took, alone.Seconds(), alone.Seconds()/took)
	return nil
}

// kill ends the pair's process under load, and checks that another takes over, and only afterwards.
func (r run) kill(ctx context.Context) error {
	pair := r.cluster.latest().member
	if pair == nil {
		return errors.New("there is no pair to kill")
	}
	loading, stop := context.WithCancel(ctx)
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	load.Go(func() {
		if r.clients > 0 {
			r.call(loading, r.clients, patience)
			return
		}
		_, _ = get(loading, pair.RunAddr+"/tree") // the kill fails it
	})
	time.Sleep(time.Second)
	victim, killed := r.cluster.latest().member, time.Now() // an overload may have moved the pair meanwhile
	err := errors.Join(victim.cmd.Process.Kill(), await(ctx, func() error {
		if r.cluster.latest().member == victim {
			return errors.New("the pair has not failed over")
		}
		return nil
	}))
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "  failover after a kill: %.2f s\n", r.cluster.latest().first.Sub(killed).Seconds())
	all := r.cluster.activations()
	for i, next := range all[1:] {
		if all[i].last.After(next.first) {
			return fmt.Errorf("the epochs %d and %d were active together", all[i].epoch, next.epoch)
		}
	}
	return nil
}

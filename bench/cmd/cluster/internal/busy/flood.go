package busy

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/cluster/model"
)

// A flood is a row that offers members more than their memory holds.
type flood struct {
	// route is where the first server makes the load: see floodRoutes. Undo, if there is one, takes the load back.
	route, undo string
	// items is how many messages, keys or values are offered, and size about what each would take on one member.
	items, size int
	alarm       string
	// lowers starts the members with half as much memory again, and restarts them without that after the load.
	lowers bool
	// restarts names a server that has to come back after the load.
	restarts string
	// encodes is true if members encode all items together. Package json may keep that buffer in its pool.
	encodes bool
}

var floods = map[string]flood{
	"lower-limit": {route: "store", undo: "erase", items: 3000, size: itemSize, alarm: model.AlarmDictionaryFull, lowers: true},
	"fast-sender": {route: "send", items: 6000, size: itemSize, alarm: model.AlarmMailboxFull},
	"lookups":     {route: "look", items: 300_000, size: 1000, alarm: model.AlarmEntitiesEvicted},
	"casts":       {route: "cast", items: 6000, size: itemSize / 2, alarm: model.AlarmMemoryShort},
	"dictionary":  {route: "store", undo: "erase", items: 3000, size: itemSize, alarm: model.AlarmDictionaryFull, restarts: servers[2]},
	"state":       {route: "append", undo: "clear", items: 3000, size: itemSize, alarm: model.AlarmMemoryShort, restarts: servers[2], encodes: true},
}

// heapLeft is by how much the live heap of a member may stay above its first size, for buffers, histories and the tables of maps.
const heapLeft = 24 << 20

// withstand fails if a member dies, if no alarm names the cause, if other applications wait, or if the memory does not come back.
func (r run) withstand(ctx context.Context, f flood) error {
	first := r.cluster[servers[0]].RunAddr
	before, err := r.cluster.heaps(ctx)
	if err != nil {
		return err
	}
	items := f.items * r.percent / 100
	err = r.besideNeighbours(ctx, func(ctx context.Context) error {
		began := time.Now()
		refused, err := get(ctx, fmt.Sprintf("%s/flood/%s/%d", first, f.route, items))
		fmt.Fprintf(r.out, "  %d items in %.1f s; %d refused to the caller\n", items, time.Since(began).Seconds(), refused)
		return err
	})
	loaded, errHeaps := r.cluster.heaps(ctx)
	if err := errors.Join(err, errHeaps); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "  the live heap has grown by up to %d MiB; the most resident memory was %d of %d MiB\n",
		growth(before, loaded)>>20, r.cluster.peak()>>20, r.cluster[servers[0]].Memory>>20)
	if items*f.size > r.memory<<20 {
		if err := await(ctx, func() error { return ask(ctx, first+"/alarm/"+f.alarm) }); err != nil {
			return err
		}
		fmt.Fprintf(r.out, "  alarm: %s\n", f.alarm)
	}
	if err := r.restartAfter(ctx, f); err != nil {
		return err
	}
	return r.recover(ctx, f, before)
}

func (r run) restartAfter(ctx context.Context, f flood) error {
	names := []string{f.restarts}
	switch {
	case f.lowers:
		names = slices.Concat(servers, workers)
	case f.restarts == "":
		return nil
	}
	began := time.Now()
	if err := r.cluster.restart(ctx, names, r.memory<<20, r.quota); err != nil {
		return err
	}
	fmt.Fprintf(r.out, "  %d restarted with %d MiB, and ready after %.1f s\n", len(names), r.memory, time.Since(began).Seconds())
	if !f.lowers {
		return nil
	}
	if err := await(ctx, func() error { return ask(ctx, r.cluster[servers[0]].RunAddr+"/settled") }); err != nil {
		return err
	}
	time.Sleep(time.Second) // until the pair has said that it is active
	victim := r.cluster.latest().member
	if err := r.kill(ctx); err != nil {
		return err
	}
	return r.cluster.restart(ctx, slices.DeleteFunc(slices.Clone(workers), func(name string) bool { return r.cluster[name] != victim }), r.memory<<20, r.quota)
}

// recover takes the load back, and waits until the heaps have about their former size.
func (r run) recover(ctx context.Context, f flood, before map[string]int64) error {
	began := time.Now()
	if f.undo != "" {
		if err := await(ctx, func() error { return ask(ctx, r.cluster[servers[0]].RunAddr+"/flood/"+f.undo+"/1") }); err != nil {
			return err
		}
	}
	allowed := int64(heapLeft)
	if f.encodes {
		allowed += 2 * memory.Size{Bytes: int64(r.memory) << 20}.State()
	}
	return await(ctx, func() error {
		time.Sleep(2 * time.Second) // each look collects the garbage of all members
		after, err := r.cluster.heaps(ctx)
		if err != nil {
			return err
		}
		left := growth(before, after)
		if left > allowed {
			return fmt.Errorf("the memory has not come back: the live heaps were %v, and are %v", before, after)
		}
		fmt.Fprintf(r.out, "  %.0f s later, up to %d MiB of that are left\n", time.Since(began).Seconds(), left>>20)
		return nil
	})
}

func ask(ctx context.Context, url string) error {
	_, err := get(ctx, url)
	return err
}

func growth(before, after map[string]int64) (most int64) {
	for name := range before {
		most = max(most, after[name]-before[name])
	}
	return most
}

// heaps returns the live heap of each member. It fails if one has died.
func (c cluster) heaps(ctx context.Context) (map[string]int64, error) {
	heaps := map[string]int64{}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		var err error
		if heaps[name], err = get(ctx, c[name].RunAddr+"/heap"); err != nil {
			return nil, fmt.Errorf("%s has died: %w", name, err)
		}
	}
	return heaps, nil
}

// peak returns the most resident memory that any member has had, in bytes.
func (c cluster) peak() (most int64) {
	for _, member := range c {
		_, rest, _ := strings.Cut(textOf(fmt.Sprintf("/proc/%d/status", member.cmd.Process.Pid)), "VmHWM:")
		number, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
		kib, _ := strconv.ParseInt(number, 10, 64) // zero for a process that has ended
		most = max(most, kib<<10)
	}
	return most
}

// restart kills some members together, starts them with a memory limit, and waits until they are ready.
func (c cluster) restart(ctx context.Context, names []string, limit int, quota float64) error {
	for _, name := range names {
		_ = c[name].cmd.Process.Kill() // it may have ended
	}
	for _, name := range names {
		c[name].end()
	}
	for _, name := range names {
		former := c[name]
		s := former.settings
		s.Memory = limit
		member, err := startChild(s, quota, former.output+"+", former.cmd.Args[2:]...)
		if err != nil {
			return err
		}
		c[name] = member
	}
	for _, name := range names {
		if err := await(ctx, func() error { return ask(ctx, c[name].RunAddr+"/ready") }); err != nil {
			return fmt.Errorf("%s is not ready: %w", name, err)
		}
	}
	return nil
}

package gendactest

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/gendac/gendac/gdict"
)

// burst is the fault that makes more changes in one write than the history of the dictionary keeps.
const burst = "burst"

func drawBurst(seed uint64, within time.Duration) fault {
	d := chance(seed, 7, 3)
	return fault{at: d.between(0, within, 10*time.Millisecond), what: burst}
}

// strikeBurst stores keys and erases them again: data of entities, or keys of the catalog, which the workers follow.
func strikeBurst(r *run, _ fault) error {
	leader, d := r.leader(), chance(r.seed, 7, 4)
	if leader == nil {
		return errors.New("nobody leads")
	}
	prefix, values := pick(&d, []string{"entity/burst/state/", "entity//burst/"}), map[string][]byte{}
	for i := range gdict.DefaultHistoryChanges + 1 {
		values[prefix+strconv.Itoa(i)] = nil
	}
	r.judge.note("a burst under %s", prefix)
	go func() { // other faults may keep either write from being done
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_, _ = leader.Dict().StoreMany(ctx, values)
		_, _ = leader.Dict().ErasePrefix(ctx, prefix)
	}()
	return nil
}

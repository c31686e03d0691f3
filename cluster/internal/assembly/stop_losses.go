package assembly

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/gendac/gendac/cluster/model"
)

// ErrIncomplete is in the error of a stop that has lost accepted messages or a handover.
var ErrIncomplete = errors.New("incomplete")

// stopLosses collects what the instances lose during the stop of their member, for its exit status.
type stopLosses struct {
	mu       sync.Mutex
	hasBegun bool
	earlier  map[model.Instance]uint64 // the epoch of each instance's latest loss before the stop, which its reports may repeat
	why      map[string]string         // by instance
}

func (l *stopLosses) begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hasBegun = true
}

func (l *stopLosses) note(instance model.Instance, epoch uint64, why string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.why == nil {
		l.earlier, l.why = map[model.Instance]uint64{}, map[string]string{}
	}
	if !l.hasBegun {
		l.earlier[instance] = epoch
	} else if epoch != l.earlier[instance] {
		l.why[instance.String()] = why
	}
}

func (l *stopLosses) err() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var all []error
	for _, instance := range slices.Sorted(maps.Keys(l.why)) {
		all = append(all, fmt.Errorf("node: the stop of %s is %w: %s", instance, ErrIncomplete, l.why[instance]))
	}
	return errors.Join(all...)
}

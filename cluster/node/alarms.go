package node

import (
	"slices"
	"sync"

	"github.com/gendac/gendac/cluster/admin"
)

// AddAlarms adds what source returns to the cluster's alarms: in the status, the metrics and the doctor of every member. Source is called
// from any goroutine, at least once a second, and must not block.
func (n *Node) AddAlarms(source func() []admin.Alarm) {
	n.added.mu.Lock()
	defer n.added.mu.Unlock()
	n.added.sources = append(n.added.sources, source)
}

type addedAlarms struct {
	mu      sync.Mutex
	sources []func() []admin.Alarm
}

// after appends the added alarms to others.
func (a *addedAlarms) after(alarms []admin.Alarm) []admin.Alarm {
	a.mu.Lock()
	sources := slices.Clip(a.sources)
	a.mu.Unlock()
	for _, source := range sources {
		alarms = append(alarms, source()...)
	}
	return alarms
}

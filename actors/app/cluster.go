package app

import (
	"errors"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/gdict"
)

// A Cluster gives an instance access to the rest of the cluster. The member supplies it; a test may supply its own.
type Cluster interface {
	// Dict returns the dictionary as it is for one entry into a role: see Context.Dict.
	Dict(e Entry) *gdict.Dict
	// Group is Context.Group.
	Group(name string) (*active.Target, error)
	// Names is Context.Names.
	Names() *global.Names
}

// ErrNotActive is the error of a write to the dictionary by an instance that is not active. Nothing was changed.
var ErrNotActive = errors.New("app: only the active instance may write: it stands by, or another one was made active")

// Dict returns the cluster's dictionary, for state that has to outlive this member. Any instance may read and watch it.
//
// Only the active instance may write, and the cluster checks its epoch atomically with each write. Once another instance has been
// activated, a write fails with ErrNotActive and changes nothing, even if this member has not learned of that yet. Until then
// App.Stop may still write state for its successor, with a context of its own, because c is cancelled by then.
//
// Dict is nil in a test without Entry.Cluster.
func (c *Context) Dict() *gdict.Dict {
	if dict := c.dict.Load(); dict != nil || c.entry.Cluster == nil {
		return dict
	}
	c.dict.CompareAndSwap(nil, c.entry.Cluster.Dict(c.entry))
	return c.dict.Load()
}

// ErrNoCluster is the error of Context.Group in a test without Entry.Cluster.
var ErrNoCluster = errors.New("app: this context belongs to no cluster")

// Group returns a target for calls to the active instance of a unit, on whatever member it runs: see package active. The name is
// GROUP, GROUP/COPY, or GROUP/COPY/APPLICATION if the unit runs several applications. It fails if the specification has no such
// unit.
func (c *Context) Group(name string) (*active.Target, error) {
	if c.entry.Cluster == nil {
		return nil, ErrNoCluster
	}
	return c.entry.Cluster.Group(name)
}

// Names returns the registry of cluster-wide actor names: see package global. It is nil in a test without Entry.Cluster.
func (c *Context) Names() *global.Names {
	if c.entry.Cluster == nil {
		return nil
	}
	return c.entry.Cluster.Names()
}

// Package platform lets a test start and stop the processes of a simulated cluster one by one, as a service manager or Kubernetes does.
// Package gendactest implements it, so a test imports that too.
package platform

import (
	"io"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// Play starts a cluster in virtual time, and calls scene when all is well. The safety rules of gendactest are judged meanwhile.
var Play func(t *testing.T, site Site, scene func(Platform))

// A Site is a cluster at its first start.
type Site struct {
	Spec    *spec.Spec // Spec includes the members: see spec.Spec.With
	Program func(member string) node.Config
	Logs    io.Writer // may be nil
	// WallError returns how far a member's wall clock is ahead of time.Now at present; nil: all are right.
	WallError func(member string) time.Duration
}

// A Platform runs processes, and restarts none by itself. Only the scene's goroutine may call Start.
type Platform interface {
	// Start starts a process. A name that has run before finds its disk.
	Start(name string, self spec.Member, program node.Config)
	// Stop begins a graceful stop.
	Stop(name string)
	// Kill ends a process at once, and its guard tells the others.
	Kill(name string)
	// PowerOff ends a process at once, and the others hear nothing.
	PowerOff(name string)
	// Running returns the living processes, by name.
	Running() []Process
	// Activations counts how often an instance has been started as the active one.
	Activations() int
}

// A Process is one running member.
type Process struct {
	*assembly.Member
	Name   string
	System *actor.ActorSystem
}

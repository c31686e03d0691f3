//go:build process && linux

package node

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/spec"
)

// TestAMemberThatLosesItsPortEnds, and says that this is why: its peers would take it for dead, and it would act on.
func TestAMemberThatLosesItsPortEnds(t *testing.T) {
	c := newCluster(t)
	for _, name := range []string{"a1", "b1", "w1"} {
		c.start(name)
	}
	c.eventually("a1 active and b1 standby", c.settled("b1", "a1", "b1"))
	a1 := c.nodes["a1"]
	delete(c.nodes, "a1")
	closePort(t, a1.remoting.Addr())
	select {
	case <-a1.Done():
	case <-time.After(30 * time.Second):
		t.Fatal("it lives on without a port")
	}
	if err := a1.Err(); !errors.Is(err, ErrFailed) || !errors.Is(err, remoting.ErrPortLost) {
		t.Errorf("it ended with %v, want the loss of its port", err)
	}
	c.eventually("b1 active", func() bool {
		s := c.nodes["b1"].Status()
		g, _ := s.Group("pair")
		return g.Active == "b1" && g.Phase == "running"
	})
}

// A hungCatalogue does not answer when the member ends.
type hungCatalogue struct{ released chan struct{} }

func (h hungCatalogue) Publish(roles.Self, *roles.Watch) (roles.Publication, error) { return h, nil }
func (hungCatalogue) AwaitWithdrawn(context.Context)                                {}
func (hungCatalogue) Err() error                                                    { return nil }
func (h hungCatalogue) Close(context.Context)                                       { <-h.released }

// The others take a member without a port for dead, so the successors of its fast groups run already.
func TestAMemberThatFailsStopsItsApplicationsWhileConsulHangs(t *testing.T) {
	s, err := spec.Parse([]byte("{cluster: c, members: {a1: {}}, applications: {x: {}}, groups: [{name: g, run: [x]}]}"))
	if err != nil {
		t.Fatal(err)
	}
	hung := hungCatalogue{make(chan struct{})}
	n, err := Start(Config{
		Name: "a1", Spec: s, Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(), InMemory: true, Publisher: hung,
		Apps: app.Registry{"x": func() app.App { return mute{} }},
	})
	if err != nil {
		t.Fatal(err)
	}
	closePort(t, n.remoting.Addr())
	select {
	case <-n.core.AgentDone():
	case <-time.After(10 * time.Second):
		t.Error("its agent still runs")
	}
	close(hung.released)
	<-n.Done()
}

// closePort ends a listening socket of this process behind the back of whoever serves on it.
func closePort(t *testing.T, addr string) {
	t.Helper()
	port := int(netip.MustParseAddrPort(addr).Port())
	for _, e := range rig.Must(os.ReadDir("/proc/self/fd")) {
		fd := rig.Must(strconv.Atoi(e.Name()))
		listens, err := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_ACCEPTCONN)
		if err != nil || listens == 0 {
			continue
		}
		at, err := syscall.Getsockname(fd)
		if in, ok := at.(*syscall.SockaddrInet4); err == nil && ok && in.Port == port {
			rig.Check(t, syscall.Shutdown(fd, syscall.SHUT_RDWR))
			return
		}
	}
	t.Fatalf("nothing of this process listens on %s", addr)
}

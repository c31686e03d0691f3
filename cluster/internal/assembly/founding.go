package assembly

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/bootstrap"
	"github.com/gendac/gendac/cluster/spec"
)

// A member without state cannot tell whether its file is out of date, and whether the cluster exists already among members that the file does
// not name. So it accepts links from any name, and listens for a while before it bootstraps: see package bootstrap.

// listenFor is how long the first named member waits. One that needs nobody else waits longer: for it, a single lost directory is enough.
func listenFor(s *spec.Spec) time.Duration {
	if s.Electorate.Expect == 1 {
		return bootstrap.Listen(bootstrap.Alone)
	}
	return bootstrap.Listen(bootstrap.Quorum)
}

// ineligible says why a process of an open type founds no cluster; nothing if it may.
func ineligible(s *spec.Spec, openType string) string {
	switch serverType := s.ServerType(); {
	case serverType != "" && serverType != openType:
		return "only a process of type " + serverType + " may bootstrap it"
	case serverType == "" && s.FrontEnd(openType) && !s.FrontEnd(s.VotingTypes()[0]):
		return "a front end may not bootstrap it"
	default:
		return ""
	}
}

// Known says whether the transport may link with a process of that name.
func (n *Member) Known(name string) bool { return n.IsMember(name) || n.stateless() }

// stateless says that this member has neither bootstrapped a cluster nor joined one.
func (n *Member) stateless() bool {
	return n.Specification().Number == 0 && len(n.group.View().Voters) == 0
}

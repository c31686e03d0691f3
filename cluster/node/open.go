package node

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/links/join"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/spec"
)

// ErrNotAdmitted is what Err wraps when the leader has refused a process of an open type. The error has the reason.
var ErrNotAdmitted = assembly.ErrNotAdmitted

// openPort is where a process of an open type listens by default.
const openPort = "7100"

// DefaultName returns the name of a process of an open type that has no Config.Name: the host name. If bind has another port than
// 7100, the port is appended, so that one host can run several members. For port 0, the process id is appended.
func DefaultName(bind string) (string, error) {
	host, err := os.Hostname()
	if err != nil {
		return "", &Error{"Name", "", "must be given, because the host has none: " + err.Error()}
	}
	name := strings.Map(func(c rune) rune {
		if (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '_' {
			return c
		}
		return '-'
	}, strings.ToLower(host))
	switch _, port, _ := net.SplitHostPort(bind); port {
	case "", openPort:
		return name, nil
	case "0":
		return name + "-" + strconv.Itoa(os.Getpid()), nil
	default:
		return name + "-" + port, nil
	}
}

// checkOpen refuses the fields of an open type for a named member, and names a process of an open type.
func (c *Config) checkOpen() (err error) {
	switch {
	case c.Type != "" && c.Name == "":
		c.Name, err = DefaultName(c.Bind)
	case c.Type == "" && (len(c.Labels) > 0 || len(c.Capacity) > 0 || c.Bootstrap):
		err = &Error{"Type", "", "must be given with Labels, Capacity and Bootstrap: a named member has its own in the specification"}
	}
	return err
}

// completeOpen checks a process of an open type against the specification, and finds its address.
func (c *Config) completeOpen() error {
	if err := c.Spec.Admits(c.Name, spec.Member{Type: c.Type, Labels: c.Labels, Capacity: c.Capacity}); err != nil {
		return err
	}
	if err := c.checkJoin(); err != nil {
		return err
	}
	if c.Bootstrap && !c.Spec.Nameless() {
		return &Error{"Bootstrap", "true", "is for a specification without named members; here these found the cluster"}
	}
	return c.locate()
}

// locate fills in the host that Bind and Advertise leave open.
func (c *Config) locate() error {
	host, port, err := net.SplitHostPort(cmp.Or(c.Bind, ":"+openPort))
	if err != nil {
		return &Error{"Bind", c.Bind, "must be host:port"}
	}
	if dialable(host, openPort) || c.Advertise != "" {
		c.Bind = net.JoinHostPort(host, port)
		return nil
	}
	own, err := c.ownHost()
	if err != nil {
		return &Error{"Advertise", "", "must be given, or a host in Bind: " + err.Error()}
	}
	if c.Bind == "" || port == "0" {
		c.Bind = net.JoinHostPort(own, port)
	} else {
		c.Advertise = net.JoinHostPort(own, port)
	}
	return nil
}

// ownHost returns the address under which the other members most likely reach this machine.
func (c *Config) ownHost() (string, error) {
	for _, addr := range c.Join {
		if host, err := member.HostToward(addr); err == nil {
			return host, nil
		}
	}
	locator, can := c.Discovery.(member.Locator)
	if !can {
		return onlyAddress()
	}
	ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
	defer cancel()
	host, unlocated := locator.Host(ctx)
	if unlocated == nil {
		return host, nil
	}
	host, err := onlyAddress()
	if err != nil {
		return "", fmt.Errorf("%w, and %w", err, unlocated)
	}
	return host, nil
}

// onlyAddress returns the one address of this machine that others could reach, of IPv4 if it has any. It does not guess among several.
func onlyAddress() (string, error) {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return "", err
	}
	var v4, v6 []string
	for _, addr := range addrs {
		switch network, is := addr.(*net.IPNet); {
		case !is || !network.IP.IsGlobalUnicast():
		case network.IP.To4() != nil:
			v4 = append(v4, network.IP.String())
		default:
			v6 = append(v6, network.IP.String())
		}
	}
	if len(v4) == 0 {
		v4 = v6
	}
	if len(v4) != 1 {
		return "", fmt.Errorf("this machine has the addresses %q", v4)
	}
	return v4[0], nil
}

// applicant is nil for a named member.
func (c *Config) applicant() *assembly.Applicant {
	if c.Type == "" {
		return nil
	}
	arbiter, _ := c.Discovery.(member.Arbiter)
	return &assembly.Applicant{Type: c.Type, Labels: c.Labels, Capacity: c.Capacity, Join: c.Join, Bootstrap: c.Bootstrap, Arbiter: arbiter}
}

// Bootstrap answers Founder/Bootstrap of the admin API.
func (b backend) Bootstrap(ctx context.Context) error { return assembly.Bootstrap(ctx, b.core) }

// asker puts questions to other members. It is made anew each time, because certificates are replaced.
func (n *Node) asker() (*remoting.Asker, error) {
	return remoting.NewAsker(n.identity())
}

var _ assembly.Petitioner = surveying{}

// Petition implements assembly.Petitioner. The process does not know the members yet, so any of the cluster's certificates may answer.
func (s surveying) Petition(ctx context.Context, addr string, request []byte) ([]byte, error) {
	self := s.self()
	self.OpenType = nil
	asker, err := remoting.NewAsker(self)
	if err != nil {
		return nil, err
	}
	_, answer, err := asker.Ask(ctx, addr, admission.Question, request)
	return answer, err
}

// answerApplicants lets processes of an open type ask for the specification, and for admission.
func (n *Node) answerApplicants() {
	n.remoting.AnswerApplicants(admission.Question, func(ctx context.Context, from string, request []byte) ([]byte, error) {
		return n.core.Petitioned(ctx, from, request, func(openType string) bool { return remoting.MayApply(ctx, openType) })
	})
	n.remoting.AnswerApplicants(join.OpenQuestion, func(ctx context.Context, _ string, openType []byte) ([]byte, error) {
		if !remoting.MayApply(ctx, string(openType)) {
			return nil, fmt.Errorf("the certificate is not valid for type %.200q", openType)
		}
		confirmed := n.core.Group().View().Leader.Name != "" && n.core.UpToDate(ctx, confirmWithin)
		s := n.Specification()
		return join.OpenReply(s, string(openType), confirmed && s.Number > 0), nil
	})
}

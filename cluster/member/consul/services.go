package consul

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/hashicorp/consul/api"

	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/roles"
)

// The metadata of a role. It has no metaIncarnation, so discovery does not take the role of a group with the cluster's name for a member.
const (
	metaProcess = "gendac-process"
	metaUnit    = "gendac-unit"
	metaRole    = "gendac-role"
	metaEpoch   = "gendac-epoch"
)

// Services says how groups appear in Consul. The zero value names each service as its group, with the member's host and no port.
type Services struct {
	Prefix string            // of each service's name, for clusters that share a Consul and have groups of the same name
	Addrs  map[string]string // by group: HOST:PORT at which its clients reach this member, or :PORT for the member's own host
}

// Publisher returns what shows each role of a member as an instance of its group's service, for node.Config.Publisher. The instance has
// the tag active or standby, and the epoch in its metadata. Addr and the options for token, TLS, namespace, logger and WithForget are as
// for [Discovery]; the member need not use that. The error is a *member.Error.
func Publisher(addr string, services Services, opts ...Option) (roles.Publisher, error) {
	p := publisher{config: newConfig(addr, opts), prefix: services.Prefix, endpoints: map[string]endpoint{}}
	for group, at := range services.Addrs {
		host, port, err := net.SplitHostPort(at)
		n, bad := strconv.ParseUint(port, 10, 16)
		if err != nil || bad != nil {
			return nil, &member.Error{Field: "Services.Addrs." + group, Value: at, Problem: "want HOST:PORT or :PORT"}
		}
		p.endpoints[group] = endpoint{host, int(n)}
	}
	if err := p.validate(); err != nil {
		return nil, err
	}
	return p, nil
}

type endpoint struct {
	host string
	port int
}

type publisher struct {
	config
	prefix    string
	endpoints map[string]endpoint
}

// Publish implements roles.Publisher.
func (p publisher) Publish(self roles.Self, w *roles.Watch) (roles.Publication, error) {
	a, err := dial(p.config, member.Member{})
	if err != nil {
		return nil, err
	}
	id := fmt.Sprintf("%s:%s:roles:%d", self.Cluster, self.Member.Name, self.Member.Incarnation)
	return newPublication(&agentCatalogue{publisher: p, agent: a, self: self, id: id}, w, self.Lease, p.config), nil
}

// An agentCatalogue is the catalogue of a real agent. One service of the process has a TTL check, and the check of each role is an alias
// of it. So one request renews all roles.
type agentCatalogue struct {
	publisher
	agent *agent
	self  roles.Self
	id    string // of that service and its check. It has the incarnation, so a later process does not revive what this one leaves behind

	registered time.Duration // the TTL that the check has at the agent; 0: unknown
}

func within(ctx context.Context) *api.QueryOptions { return (&api.QueryOptions{}).WithContext(ctx) }

func (c *agentCatalogue) renew(ctx context.Context, ttl time.Duration) (anew bool, err error) {
	pass := func() error { return c.agent.client.Agent().UpdateTTLOpts(c.id, "", api.HealthPassing, within(ctx)) }
	if ttl == c.registered {
		if err := pass(); !unknownCheck(err) {
			return false, plain(err)
		}
	}
	c.registered = 0
	err = c.register(ctx, &api.AgentServiceRegistration{ID: c.id, Name: c.self.Cluster + "-roles", Check: &api.AgentServiceCheck{TTL: ttl.String()}})
	if err != nil {
		return true, err
	}
	c.registered = ttl
	return true, plain(pass()) // a check that is registered again keeps its health
}

func (c *agentCatalogue) store(ctx context.Context, s roles.State) error {
	id := c.id + ":" + s.Unit.Group + ":" + s.Unit.Copy // names of a specification have no colon and no capital
	if !s.Held {
		return c.deregister(ctx, id)
	}
	tags := []string{s.Role.String()}
	if s.Unit.Copy != "" {
		tags = append(tags, s.Role.String()+"-"+s.Unit.Copy)
	}
	at := c.endpoints[s.Unit.Group]
	return c.register(ctx, &api.AgentServiceRegistration{
		ID: id, Name: c.prefix + s.Unit.Group, Tags: tags, Address: at.host, Port: at.port,
		Meta: map[string]string{
			metaProcess: c.id, metaMember: c.self.Member.Name,
			metaUnit: s.Unit.String(), metaRole: s.Role.String(), metaEpoch: strconv.FormatUint(s.Epoch, 10),
		},
		Check: &api.AgentServiceCheck{AliasService: c.id},
	})
}

func (c *agentCatalogue) register(ctx context.Context, r *api.AgentServiceRegistration) error {
	r.Address = cmp.Or(r.Address, hostOf(c.self.Addr))
	r.Check.CheckID, r.Check.Name = r.ID, "gendac member "+c.self.Member.Name+" keeps its roles up to date"
	r.Check.Status, r.Check.DeregisterCriticalServiceAfter = api.HealthPassing, c.forget.String()
	return plain(c.agent.client.Agent().ServiceRegisterOpts(r, api.ServiceRegisterOpts{}.WithContext(ctx)))
}

func (c *agentCatalogue) deregister(ctx context.Context, id string) error {
	err := c.agent.client.Agent().ServiceDeregisterOpts(id, within(ctx))
	if refusal, ok := errors.AsType[*AnswerError](err); ok && (refusal.Status == http.StatusNotFound || refusal.unknownService()) {
		return nil
	}
	return plain(err)
}

func (c *agentCatalogue) list(ctx context.Context) ([]roles.State, error) {
	services, err := c.agent.client.Agent().ServicesWithFilterOpts(fmt.Sprintf("Meta[%q] == %q", metaProcess, c.id), within(ctx))
	var listed []roles.State
	for _, service := range services {
		if service == nil {
			continue
		}
		epoch, bad := strconv.ParseUint(service.Meta[metaEpoch], 10, 64)
		s := roles.State{Held: true, Epoch: epoch}
		if cmp.Or(bad, s.Unit.UnmarshalText([]byte(service.Meta[metaUnit])), s.Role.UnmarshalText([]byte(service.Meta[metaRole]))) == nil {
			listed = append(listed, s)
		}
	}
	return listed, plain(err)
}

func (c *agentCatalogue) leave(ctx context.Context) {
	_ = c.deregister(ctx, c.id) // else its TTL ends it
	c.agent.close()
}

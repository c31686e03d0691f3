package consul

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/hashicorp/consul/api"

	"github.com/gendac/gendac/cluster/member"
)

var _ member.Locator = config{}

// Host implements member.Locator. It is the address that the agent advertises, if the agent runs on this machine; that needs agent:read.
// Otherwise, as in a container, it is the address from which this machine reaches the agent.
func (c config) Host(ctx context.Context) (string, error) {
	if err := c.validate(); err != nil {
		return "", err
	}
	_, addr, _ := strings.Cut(c.addr, "://")
	if addr == "" {
		addr = c.addr
	}
	addr, _, _ = strings.Cut(addr, "/") // the prefix of a proxy
	if host, err := member.HostToward(addr); err == nil && !net.ParseIP(host).IsLoopback() {
		return host, nil
	}
	a, err := dial(c, member.Member{})
	if err != nil {
		return "", err
	}
	defer a.close()
	var self struct{ Member struct{ Addr string } }
	if _, err := a.client.Raw().Query("/v1/agent/self", &self, (&api.QueryOptions{}).WithContext(ctx)); err != nil {
		if refusal, is := errors.AsType[*AnswerError](err); is && refusal.Status == http.StatusForbidden {
			return "", fmt.Errorf("consul: %s: give the token agent:read, so that the agent tells its address: %s", c.addr, refusal.Text)
		}
		return "", fmt.Errorf("consul: cannot ask the agent at %s for its address: %w", c.addr, plain(err))
	}
	if net.ParseIP(self.Member.Addr) == nil {
		return "", fmt.Errorf("consul: the agent at %s has the address %.100q", c.addr, self.Member.Addr)
	}
	return self.Member.Addr, nil
}

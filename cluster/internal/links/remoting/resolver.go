package remoting

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	lookupTimeout = 15 * time.Second      // resolvers wait 5 s for each name server that is down
	freshWithin   = 20 * time.Millisecond // how long a dial waits for a lookup if there is an earlier answer
	maxHosts      = 1024                  // that are remembered; a stranger can name any
)

type lookupFunc func(ctx context.Context, host string) ([]netip.Addr, error)

func systemLookup(ctx context.Context, host string) ([]netip.Addr, error) {
	return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
}

// A resolver keeps DNS out of the short timeouts of links. Every use refreshes a name, and takes the previous answer if DNS is slow or down.
type resolver struct {
	ctx    context.Context // ends all lookups
	lookup lookupFunc

	mu    sync.Mutex
	hosts map[string]*resolved
}

// resolved is what is known of one host name.
type resolved struct {
	ips     []netip.Addr
	err     error         // why there are none
	pending chan struct{} // closed when the running lookup ends; nil if none runs
}

func newResolver(ctx context.Context, lookup lookupFunc) *resolver {
	return &resolver{ctx: ctx, lookup: lookup, hosts: map[string]*resolved{}}
}

// resolve returns at least one ip:port for a host:port.
func (r *resolver) resolve(ctx context.Context, addr string) ([]string, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return []string{addr}, nil
	}
	h, done, known := r.refresh(host)
	var enough <-chan time.Time
	if known {
		enough = time.After(freshWithin)
	}
	select {
	case <-done:
	case <-enough:
	case <-ctx.Done():
		return nil, fmt.Errorf("lookup %s: %w", host, ctx.Err())
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var addrs []string
	for _, ip := range h.ips {
		addrs = append(addrs, net.JoinHostPort(ip.Unmap().String(), port))
	}
	return addrs, h.err
}

// refresh starts a lookup unless one runs. Known says that there is an earlier answer.
func (r *resolver) refresh(host string) (h *resolved, done <-chan struct{}, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if h = r.hosts[host]; h == nil {
		if len(r.hosts) >= maxHosts {
			clear(r.hosts)
		}
		h = &resolved{}
		r.hosts[host] = h
	}
	if h.pending == nil {
		h.pending = make(chan struct{})
		go r.update(host, h)
	}
	return h, h.pending, len(h.ips) > 0
}

func (r *resolver) update(host string, h *resolved) {
	ctx, cancel := context.WithTimeout(r.ctx, lookupTimeout)
	defer cancel()
	ips, err := r.lookup(ctx, host)
	dns, fromDNS := errors.AsType[*net.DNSError](err)
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil || len(h.ips) == 0 || fromDNS && dns.IsNotFound {
		h.ips, h.err = ips, err
	}
	close(h.pending)
	h.pending = nil
}

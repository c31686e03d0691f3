package remoting

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

var localhost = []netip.Addr{netip.MustParseAddr("127.0.0.1")}

// Write makes a node the destination of a log.
func (n *node) Write(line []byte) (int, error) {
	n.note(string(line))
	return len(line), nil
}

func TestMembersLinkThroughSlowDNS(t *testing.T) {
	t.Parallel()
	start := func(name string) *node {
		bind := rig.Addr(t)
		_, port, _ := net.SplitHostPort(bind)
		n := startNode(t, Config{Name: name, Bind: bind, Advertise: name + ".test:" + port})
		n.names.lookup = func(ctx context.Context, _ string) ([]netip.Addr, error) {
			select {
			case <-time.After(connectTimeout + dialTimeout):
				return localhost, nil
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		return n
	}
	a, b := start("a"), start("b")
	acquaint(a, b)
	a.await(t, "up b")
	b.await(t, "up a")
	stillTalks(t, a, b, "slow lookups")
	b.vanish()
	a.await(t, "down b refused=true bye=false")
}

func TestAnAddressOutlastsAFailureOfDNSButNotItsRemoval(t *testing.T) {
	var (
		ips     []netip.Addr
		failure error
	)
	r := newResolver(t.Context(), func(context.Context, string) ([]netip.Addr, error) { return ips, failure })
	down, removed := &net.DNSError{Err: "down", Name: "h"}, &net.DNSError{Err: "removed", Name: "h", IsNotFound: true}
	for i, c := range []struct {
		ips  []netip.Addr
		err  error
		want string
	}{
		{nil, down, "[] lookup h: down"},
		{localhost, nil, "[127.0.0.1] <nil>"},
		{nil, down, "[127.0.0.1] <nil>"},
		{[]netip.Addr{netip.IPv6Loopback()}, nil, "[::1] <nil>"},
		{nil, removed, "[] lookup h: removed"},
	} {
		ips, failure = c.ips, c.err
		h, done, _ := r.refresh("h")
		<-done
		if got := fmt.Sprint(h.ips, h.err); got != c.want {
			t.Errorf("lookup %d: got %s, want %s", i, got, c.want)
		}
	}
}

func TestEachAddressOfAHostIsTried(t *testing.T) {
	closed, open := rig.Addr(t), startNode(t, Config{Name: "a"}).Addr()
	conn, err := connect(within(t), []string{closed, open})
	if err != nil {
		t.Fatal(err)
	}
	conn.Close()
	if _, err := connect(within(t), []string{closed, closed}); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("nobody listens: %v", err)
	}
}

func TestTheErrorOfALastingDialFailureIsLogged(t *testing.T) {
	t.Parallel()
	log := &node{moved: make(chan struct{})}
	a := startNode(t, Config{Name: "a", Logger: slog.New(slog.NewTextHandler(log, nil))})
	a.names.lookup = func(_ context.Context, host string) ([]netip.Addr, error) {
		return nil, &net.DNSError{Err: "no such host", Name: host, IsNotFound: true}
	}
	a.SetPeers(map[string]string{"b": "b.test:7100"})
	a.Open()
	const want = `level=WARN msg="cannot reach a member" peer=b addr=b.test:7100 err="lookup b.test: no such host"`
	eventually(t, want, func() bool {
		return slices.ContainsFunc(log.notes(), func(line string) bool { return strings.Contains(line, want) })
	})
}

func TestAHostNameOnLoopbackIsReportedWhenPeersAreElsewhere(t *testing.T) {
	for _, c := range []struct{ bind, advertise, local, peer, want string }{
		{"a1:7100", "a1:7100", "127.0.1.1:7100", "192.0.2.2:7100", "127.0.1.1 on this machine: correct its line in /etc/hosts, or use --bind :7100 --advertise a1:7100"},
		{"127.0.0.1:0", "127.0.0.1:7100", "127.0.0.1:7100", "192.0.2.2:7100", "127.0.0.1:0 is a loopback address"},
		{"a1:7100", "a1:7100", "127.0.1.1:7100", "127.0.1.1:7101", ""},
		{"a1:7100", "a1:7100", "192.0.2.1:7100", "192.0.2.2:7100", ""},
		{"127.0.0.1:7100", "proxy:7100", "127.0.0.1:7100", "192.0.2.2:7100", ""},
	} {
		var log strings.Builder
		local := net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.local))
		r := Remoting{log: slog.New(slog.NewTextHandler(&log, nil)), loopback: onlyLoopback(Config{Bind: c.bind, Advertise: c.advertise}, local)}
		r.checkReachableFrom(c.peer)
		if got := log.String(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: logged %q", c, got)
		}
	}
}

package remoting

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"syscall"
	"time"
)

// nextAddressAfter is the head start that each address of a host has before the next one.
const nextAddressAfter = 30 * time.Millisecond

// connect returns a connection to whichever of a host's addresses accepts first, or the error of the first address. Members use no proxy.
func connect(ctx context.Context, addrs []string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	conns, errs := make(chan net.Conn), make([]error, len(addrs))
	for i, addr := range addrs {
		go func() {
			select {
			case <-time.After(time.Duration(i) * nextAddressAfter):
			case <-ctx.Done():
			}
			var conn net.Conn
			conn, errs[i] = (&net.Dialer{}).DialContext(ctx, "tcp", addr)
			conns <- conn
		}()
	}
	var first net.Conn
	for range addrs {
		switch conn := <-conns; {
		case conn == nil:
		case first == nil:
			first = conn
			cancel()
		default:
			conn.Close()
		}
	}
	if first == nil {
		return nil, cmp.Or(errs...)
	}
	return first, nil
}

// dialLink makes one connection of a link.
func (r *Remoting) dialLink(ctx context.Context, addr string, control bool) (net.Conn, error) {
	addrs, err := r.names.resolve(ctx, addr)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout+r.ownDelay())
	defer cancel()
	conn, err := connect(ctx, addrs)
	if err == nil && control {
		prioritize(conn)
	}
	return conn, err
}

// probe returns nil if a process listens at addr. The timeout begins when the name is resolved.
func (r *Remoting) probe(addr string, timeout time.Duration) error {
	addrs, err := r.names.resolve(r.quit, addr)
	if err != nil {
		return err
	}
	r.checkReachableFrom(addrs[0])
	ctx, cancel := context.WithTimeout(r.quit, timeout+r.ownDelay()+time.Duration(len(addrs)-1)*nextAddressAfter)
	defer cancel()
	conn, err := connect(ctx, addrs)
	if err != nil {
		return err
	}
	defer conn.Close()
	if conn.LocalAddr().String() == conn.RemoteAddr().String() { // on loopback, a dial of a free port can meet itself
		return syscall.ECONNREFUSED
	}
	return nil
}

// ownDelay is the part of a dial that this process may spend waiting for a processor, which says nothing about the peer.
func (r *Remoting) ownDelay() time.Duration { return min(2*r.out.congestion.delay(), handshakeTimeout) }

func outcomeOf(err error) outcome {
	switch _, fromDNS := errors.AsType[*net.DNSError](err); {
	case err == nil:
		return accepted
	case fromDNS: // a name server that refuses says nothing about the peer
		return failedDial
	case errors.Is(err, syscall.ECONNREFUSED):
		return refusedDial
	case errors.Is(err, syscall.ECONNRESET):
		return resetDial
	}
	return failedDial
}

// A dialReport decides when failed probes of a peer are logged. Members start one after the other, so the first failures are normal.
type dialReport struct{ due time.Time }

const (
	firstReportAfter = 3 * time.Second
	reportEvery      = time.Minute
)

func (d *dialReport) take(now time.Time, err error) (log bool) {
	switch {
	case err == nil:
		d.due = time.Time{}
	case d.due.IsZero():
		d.due = now.Add(firstReportAfter)
	case !now.Before(d.due):
		d.due = now.Add(reportEvery)
		return true
	}
	return false
}

func (g *shell) dialled(m dialled) {
	if l := g.links[m.name]; l != nil && l.report.take(time.Now(), m.err) {
		g.r.log.Warn("cannot reach a member", slog.String("peer", m.name), slog.String("addr", m.addr), slog.Any("err", m.err))
	}
	g.step(m.name, Dialled{m.gen, outcomeOf(m.err)})
	if g.r.demand != nil && outcomeOf(m.err) == refusedDial {
		g.call(kindProcess, func() { g.r.demand.Refused(m.name, m.addr) })
	}
}

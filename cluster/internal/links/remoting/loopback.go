package remoting

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
)

// onlyLoopback returns why other machines cannot reach a member that listens at local, or nil if they may. A member that advertises
// another address than it binds may be behind a proxy.
func onlyLoopback(cfg Config, local net.Addr) error {
	at, err := netip.ParseAddrPort(local.String())
	if err != nil || !at.Addr().IsLoopback() || cfg.Advertise != cfg.Bind && cfg.Advertise != local.String() {
		return nil
	}
	host, _, _ := net.SplitHostPort(cfg.Bind) // Start has checked it
	if host == at.Addr().String() || host == "localhost" {
		return fmt.Errorf("%s is a loopback address: bind an address of the network", cfg.Bind)
	}
	return fmt.Errorf("%[1]s resolves to the loopback address %[2]s on this machine: correct its line in /etc/hosts, or use --bind :%[3]d --advertise %[1]s:%[3]d",
		host, at.Addr(), at.Port())
}

// checkReachableFrom logs an error if the peer at an ip:port cannot dial us back. A link needs both directions.
func (r *Remoting) checkReachableFrom(peer string) {
	if at, err := netip.ParseAddrPort(peer); r.loopback != nil && err == nil && !at.Addr().IsLoopback() && r.warn.allow("loopback") {
		r.log.Error("members on other machines cannot reach this member", slog.String("addr", peer), slog.Any("err", r.loopback))
	}
}

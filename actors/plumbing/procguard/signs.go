package procguard

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/listener"
)

// Signs says what suggests that a service outlives its command. The zero value, as in hooks without the field, suspects every service.
type Signs struct {
	// None is false if a known client runs the service, if a hook has failed to end it, or if a probe has found it after the command's end.
	None bool `json:"none"`
	// Addresses are those of the service's checks.
	Addresses []string `json:"addresses,omitempty"`
}

// Show takes the result of a probe after the command's end, and reports whether its failure may be that of a living service.
func (s *Signs) Show(found app.Probe, failure error, hasHung bool) bool {
	if found.Role == app.FoundActive {
		s.None = false
	}
	isSuspect := !s.None || hasHung
	return failure != nil && (isSuspect || slices.ContainsFunc(s.Addresses, isListenedAt))
}

func isListenedAt(address string) bool {
	addrs := Resolve(address)
	return slices.ContainsFunc(listener.All(), func(s listener.Socket) bool { return slices.ContainsFunc(addrs, s.Serves) })
}

// resolveWithin bounds the look-up of a name that a check has just looked up.
const resolveWithin = 100 * time.Millisecond

// Resolve returns nothing if it fails.
func Resolve(address string) (addrs []netip.AddrPort) {
	ctx, cancel := context.WithTimeout(context.Background(), resolveWithin)
	defer cancel()
	host, service, _ := net.SplitHostPort(address)
	port, _ := net.DefaultResolver.LookupPort(ctx, "tcp", service)
	hosts, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", cmp.Or(host, "localhost"))
	for _, addr := range hosts {
		addrs = append(addrs, netip.AddrPortFrom(addr, uint16(port)))
	}
	return addrs
}

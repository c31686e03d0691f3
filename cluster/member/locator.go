package member

import (
	"context"
	"net"
	"time"
)

// A Locator is a Discovery that knows under which address other machines reach this one.
type Locator interface {
	// Host returns that address, without a port. ctx bounds it.
	Host(ctx context.Context) (string, error)
}

// HostToward returns the address that this machine uses to reach host:port. It sends nothing there.
func HostToward(addr string) (string, error) {
	conn, err := net.DialTimeout("udp", addr, time.Second) // the time is for DNS
	if err != nil {
		return "", err
	}
	defer conn.Close()
	host, _, err := net.SplitHostPort(conn.LocalAddr().String())
	return host, err
}

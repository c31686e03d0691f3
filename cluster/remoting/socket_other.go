//go:build !linux

package remoting

import "net"

func quiet(conn net.Conn) net.Conn { return conn }

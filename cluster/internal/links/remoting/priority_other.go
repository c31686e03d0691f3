//go:build !linux

package remoting

import "net"

func prioritize(net.Conn) {}

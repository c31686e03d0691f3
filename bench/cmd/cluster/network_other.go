//go:build !linux

package main

import "errors"

func newWires([]string) (wires, error) {
	return nil, errors.New("-cut, -inbound, -rtt, -bandwidth: only Linux has network namespaces")
}

package main

import "github.com/gendac/gendac/bench/rig/netnstest"

func newWires(members []string) (wires, error) {
	n, err := netnstest.New(members...)
	if err != nil {
		return nil, err
	}
	return n, nil
}

package main

import (
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestCheckRefusesAnAddressThatNobodyCanDial(t *testing.T) {
	for _, addr := range []string{"0.0.0.0:7100", "[::]:7100"} {
		s := &spec.Spec{Members: map[string]spec.Member{"a1": {Addr: addr}}}
		if checkDialable(s) == nil {
			t.Errorf("check passes a member at %s", addr)
		}
	}
}

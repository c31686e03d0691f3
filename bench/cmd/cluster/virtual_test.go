package main

import (
	"io"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
)

// TestAVirtualLeaderGivesOutWhatALostMemberHad with real writes, in real time. How long it takes is not checked.
func TestAVirtualLeaderGivesOutWhatALostMemberHad(t *testing.T) {
	long.Test(t)
	s := size{options: options{mix: []string{"partition"}, failover: "fast", patience: time.Minute}, members: 20, units: 100}
	p, err := project(t.Context(), s, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if p.Moved < 5 || p.Elsewhere == 0 || p.Records < 3 || p.Bytes == 0 || p.Heap == 0 || p.PlanAll == 0 || p.FirstStart == 0 {
		t.Errorf("%+v", p)
	}
}

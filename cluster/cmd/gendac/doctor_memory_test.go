package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

func TestTheDoctorShowsEachSetOfBudgetsOnce(t *testing.T) {
	small := admin.Memory{Bytes: 256 << 20, Source: "cgroup", Dictionary: 64 << 20, Entities: 64 << 20, Waiting: 32 << 20, State: 16 << 20}
	members := []admin.Checkup{{Member: "old"}, {Member: "big", Memory: admin.Memory{Bytes: 1 << 30, Source: "machine"}}}
	for name := range strings.SplitSeq("abcdefg", "") {
		members = append(members, admin.Checkup{Member: name, Memory: small})
	}
	want := []string{
		"memory of big: 1024 MiB (machine); dictionary 0, live entities 0, waiting messages 0, a leader behaviour's state 0",
		"memory of a, b, c, d, e and 2 more: 256 MiB (cgroup); dictionary 64, live entities 64, waiting messages 32, a leader behaviour's state 16",
	}
	if got := describeMemory(members); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

//go:build process && linux

package node

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/porttest"
	"github.com/gendac/gendac/cluster/spec"
)

func TestAGoMemberRunsCommandsByItself(t *testing.T) {
	ran := filepath.Join(t.TempDir(), "ran")
	addr, err := porttest.Addr()
	if err != nil {
		t.Fatal(err)
	}
	s, err := spec.Parse(fmt.Appendf(nil, `
cluster: commands
members: {a1: {addr: %q}}
applications: {daemon: {command: [sh, -c, 'touch %s; exec sleep 1000']}}
groups: [{name: daemon, singleton: [daemon]}]`, addr, ran))
	if err != nil {
		t.Fatal(err)
	}
	n, err := Start(Config{Name: "a1", Spec: s, InMemory: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Stop(t.Context()) }()
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		if _, err := os.Stat(ran); err == nil {
			return
		} else if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

func TestAFenceThatReadsItsGroupIsKnown(t *testing.T) {
	script := filepath.Join(t.TempDir(), "fence")
	if err := os.WriteFile(script, []byte("#!/bin/sh\nunplug $GENDAC_FENCE_GROUP\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{script}, {"sh", script}, {"sh", "-c", "unplug $GENDAC_FENCE_GROUP"}} {
		if !readsGroup(command) {
			t.Errorf("%q would be shared", command)
		}
	}
	if readsGroup([]string{"sh", "-c", "off $GENDAC_FENCE_MEMBER"}) {
		t.Error("a command for the machine would run for each group")
	}
}

//go:build process && linux

package node

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/spec"
)

// startWithCommand starts the only member of a cluster, which has no code and one command.
func startWithCommand(t *testing.T, script string, tls *remoting.TLS) *Node {
	t.Helper()
	s, err := spec.Parse(fmt.Appendf(nil, `
cluster: commands
members: {a1: {addr: %q}}
applications: {daemon: {command: [sh, -c, %q]}}
groups: [{name: daemon, singleton: [daemon]}]`, rig.Addr(t), script))
	rig.Check(t, err)
	n, err := Start(Config{Name: "a1", Spec: s, InMemory: true, TLS: tls})
	rig.Check(t, err)
	t.Cleanup(func() { _ = n.Stop(context.Background()) })
	return n
}

func TestAMemberWithAnExpiredCertificateMayNotStop(t *testing.T) {
	authority := keyringtest.New(t)
	files := authority.Issue(t, "a1")
	control := startWithCommand(t, "exec sleep 1000", files).Control()
	losses, err := control.OkToStop(t.Context(), "a1")
	for end := time.Now().Add(time.Minute); err != nil && time.Now().Before(end); time.Sleep(20 * time.Millisecond) { // until it leads
		losses, err = control.OkToStop(t.Context(), "a1")
	}
	if err != nil || len(losses) > 0 {
		t.Fatalf("with a good certificate: %v, %v", losses, err)
	}
	expired := authority.Issue(t, "a1", func(c *x509.Certificate) { c.NotAfter = time.Now().Add(-time.Hour) })
	if err := errors.Join(os.Rename(expired.CertFile, files.CertFile), os.Rename(expired.KeyFile, files.KeyFile)); err != nil {
		t.Fatal(err)
	}
	if losses, err = control.OkToStop(t.Context(), "a1"); err != nil || len(losses) != 1 || !strings.Contains(losses[0].Why, "expired") {
		t.Errorf("got %v, %v", losses, err)
	}
}

func TestAGoMemberRunsCommandsByItself(t *testing.T) {
	ran := filepath.Join(t.TempDir(), "ran")
	startWithCommand(t, "touch "+ran+"; exec sleep 1000", nil)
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

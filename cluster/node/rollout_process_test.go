//go:build process && linux

package node_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A brokenTill starts, and ends a moment later.
type brokenTill struct{ app.Defaults }

func (brokenTill) Start(ctx *app.Context, _ app.Start) error {
	time.AfterFunc(50*time.Millisecond, func() { ctx.Fail(errors.New("exit status 1")) })
	return nil
}

func TestARevisionWhoseApplicationExitsIsNotProven(t *testing.T) {
	t.Parallel()
	f := newFleet(t, openShop)
	dir, err := os.MkdirTemp("", "trial") // the path of a socket must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	first := rig.Addr(f)
	start := func(name, revision string, till app.App) (*node.Node, func() admin.Readiness) {
		s, err := spec.Parse([]byte(openShop))
		if err != nil {
			t.Fatal(err)
		}
		cfg := node.Config{
			Name: name, Type: "worker", Spec: s, Bind: "127.0.0.1:0", Join: []string{first}, Labels: map[string]string{"gendac/revision": revision},
			Apps: app.Registry{"till": func() app.App { return till }}, Admin: "unix:" + filepath.Join(dir, name),
			InMemory: true, Unguarded: true, Logger: slog.New(slog.NewTextHandler(&f.logs, nil)),
		}
		if name == "w1" {
			cfg.Bind, cfg.Bootstrap = first, true
		}
		n, err := node.Start(cfg)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Stop(context.Background(), node.Force()) })
		return n, func() admin.Readiness { r, _ := (admin.Client{Addr: cfg.Admin}).Proven(t.Context()); return r }
	}
	runsOn := func(at *node.Node, name string) bool {
		g := at.Status().Groups[0]
		return g.Active == name && g.Phase == "running"
	}
	old, oldProbe := start("w1", "a", quietTill{})
	f.until("the first revision is proven", func() bool { return oldProbe().Ready && runsOn(old, "w1") })

	bad, badProbe := start("w2", "b", brokenTill{})
	f.until("the probe names the failure", func() bool {
		r := badProbe()
		if r.Ready {
			t.Fatal("a revision is proven that cannot run its application")
		}
		return strings.Contains(r.Reason, "exit status 1") && runsOn(old, "w1")
	})
	if err := bad.Ready(t.Context()); err != nil {
		t.Errorf("Ready has changed its meaning: %v", err)
	}
	f.alarm(old, "trial-failed: revision b has failed its trial")
	if reason := badProbe().Reason; !strings.Contains(reason, "revision b") {
		t.Errorf("the probe does not name the revision: %s", reason)
	}
	f.stop(bad)
	f.until("the alarm ends", func() bool { return !strings.Contains(strings.Join(old.Status().Alarms, "\n"), "trial-failed") })

	_, goodProbe := start("w3", "c", quietTill{})
	f.until("the mended revision is proven", func() bool { return goodProbe().Ready })
	if !runsOn(old, "w3") || !oldProbe().Ready {
		t.Errorf("the unit is %+v, and the old member answers %+v", old.Status().Groups[0], oldProbe())
	}
}

func TestTheFileOfARolloutIsAppliedOnce(t *testing.T) {
	t.Parallel()
	f := newFleet(t, openShop)
	start := f.restarter()
	f.stop(start(node.Config{ApplyFile: true}))

	f.file = strings.Replace(openShop, "run: [till]}]", "run: [till]}, {name: more, types: [worker], run: [till]}]", 1)
	n := start(node.Config{})
	f.alarm(n, "file-not-applied: the file of all members")
	f.stop(n)
	n = start(node.Config{ApplyFile: true})
	f.until("the further group runs", func() bool { g, _ := n.Status().Group("more"); return g.Phase == "running" })
	f.settled(n, f.file)

	if err := f.apply(n, strings.Replace(f.file, "max: 5", "max: 6", 1)); err != nil {
		t.Fatal(err)
	}
	f.stop(n)
	n = start(node.Config{ApplyFile: true})
	time.Sleep(3 * time.Second) // files are looked at every 2 s
	if alarms := strings.Join(n.Status().Alarms, "\n"); n.Specification().Number != 3 || strings.Contains(alarms, "file-not-applied") {
		t.Errorf("after a later apply and a restart, the cluster runs by %v, with the alarms %s", n.Specification(), alarms)
	}
}

//go:build process && linux

package node_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

func TestOnlyANewSpecificationIsRefusedAContainerWithoutAStop(t *testing.T) {
	members := fmt.Sprintf("{cluster: c, members: {a: {addr: %q}, b: {addr: %q}}", rig.Addr(t), rig.Addr(t))
	empty := rig.Must(spec.Parse([]byte(members + "}")))
	risky := rig.Must(spec.Parse([]byte(members + ", applications: {web: {command: [/nowhere/docker, run, web]}}, groups: [{name: web, run: [web]}]}")))
	dirs := map[string]string{"a": t.TempDir(), "b": t.TempDir()}
	start := func(name string, s *spec.Spec) (*node.Node, error) {
		return node.Start(node.Config{Name: name, Spec: s, DataDir: dirs[name], Unguarded: true})
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := start("a", risky); !strings.Contains(fmt.Sprint(err), "on_stop") {
		t.Fatalf("a member without state: %v", err)
	}
	a, b := rig.Must(start("a", empty)), rig.Must(start("b", empty))
	rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Until(t, "a is ready", func() bool { return a.Ready(ctx) == nil })
	if _, err := a.Control().Apply(ctx, risky, admin.ApplyOptions{}); !errors.Is(err, admin.ErrBadRequest) || !strings.Contains(err.Error(), "on_stop") {
		t.Errorf("apply: %v", err)
	}
	rig.Check(t, errors.Join(a.Stop(ctx, node.Force()), b.Stop(ctx, node.Force())))
	a, err := start("a", risky)
	rig.Check(t, err)
	rig.Check(t, a.Stop(ctx, node.Force()))
}

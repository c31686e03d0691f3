//go:build process

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A turnstile handles no cast until it is opened.
type turnstile struct {
	genserver.Defaults
	opened <-chan struct{}
}

func (s turnstile) HandleCast(*genserver.Context, any) genserver.Return {
	<-s.opened
	return genserver.NoReply()
}

func TestAnyMemberNamesTheHotKey(t *testing.T) {
	t.Parallel()
	s, err := spec.Parse(fmt.Appendf(nil, `{cluster: hot, timing: {election: 2s, lease: 20s, start_after: 25s}, members: {a1: {addr: %q}, b1: {addr: %q}},
applications: {gate: {}}, groups: [{name: gates, copies: 2, on: [b1], run: [gate]}]}`, rig.Addr(t), rig.Addr(t)))
	rig.Check(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var a1 *node.Node
	for _, name := range []string{"b1", "a1"} {
		props := genserver.Props(func() genserver.Server { return turnstile{opened: ctx.Done()} })
		n, err := node.Start(node.Config{
			Name: name, Spec: s, Apps: app.Registry{"gate": entity.OfProps("", props, entity.Config{Timeout: time.Hour}).App()}, InMemory: true, Admin: "127.0.0.1:0",
		})
		rig.Check(t, err)
		t.Cleanup(func() { _ = n.Stop(context.Background(), node.Force()) }) // the last of two has no majority
		a1 = n
	}
	gates := entity.In("gates", a1.Active)
	cast := func(key string, times int) {
		for range times {
			rig.Check(t, gates.Cast(ctx, key, nil))
		}
	}
	cast("bob", 3)
	cast("ann\xff", 40)
	ample.Await(t, "the longest queues", func() (any, bool) {
		status, stdout, stderr := gendac(t, "hot", "gates", "--admin", a1.Admin())
		longest := regexp.MustCompile(`LONGEST QUEUE .*\n"ann\\xff" +gates/\d +b1 +[\d.]+ +39 .*\nbob +gates/\d +b1 +[\d.]+ +2 `)
		return stdout + stderr, status == exitOK && longest.MatchString(stdout)
	})
	ample.Await(t, "cyd is the busiest", func() (any, bool) {
		cast("cyd", 20)
		var got hotJSON
		_, stdout, stderr := gendac(t, "hot", "--top", "1", "--json", "--admin", a1.Admin())
		hasOneKey := json.Unmarshal([]byte(stdout), &got) == nil && len(got.Groups) == 1 && len(got.Groups[0].Busiest) == 1
		return stdout + stderr, hasOneKey && got.Groups[0].Busiest[0].Key == "cyd"
	})
	for line, want := range map[string]string{"hot doors": `unknown group: "doors"`, "hot --top 21": "--top 21: want 1 to 20"} {
		if status, _, stderr := gendac(t, append(strings.Fields(line), "--admin", a1.Admin())...); status == exitOK || !strings.Contains(stderr, want) {
			t.Errorf("%s: %d %s", line, status, stderr)
		}
	}
}

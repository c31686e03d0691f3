//go:build process

package node_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/gdict"
)

const thinShop = `
cluster: shop
timing: {election: 2s, lease: 4s, start_after: 5s}
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}, web: {open: true, thin: true}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till]}]
`

func TestTheAdminAPIWorksOnAThinMember(t *testing.T) {
	t.Parallel()
	f, ctx := newFleet(t, thinShop), t.Context()
	join := []string{rig.Addr(f)}
	server := f.start(node.Config{Name: "s1", Type: "server", Bind: join[0], Bootstrap: true})
	worker := node.Config{Name: "w1", Type: "worker", Bind: rig.Addr(f), Join: join, DataDir: t.TempDir()}
	first := f.start(worker)
	f.until("the server is ready", func() bool { return server.Ready(ctx) == nil && server.Specification().Number > 0 })
	front := f.start(node.Config{Name: "f1", Type: "web", Cluster: "shop", Bind: "127.0.0.1:0", Join: join, Admin: "127.0.0.1:0"})
	f.has(front, "f1", "s1", "w1")
	f.stop(first)
	f.has(f.start(worker), "f1", "s1", "w1") // its directory is free again

	client := admin.Client{Addr: front.Admin()}
	status, err := client.Status(ctx)
	if err != nil || status.Leader != "s1" || slices.ContainsFunc(status.Members, func(m admin.Member) bool { return m.Learner }) {
		t.Errorf("status: %+v, %v", status, err)
	}
	if _, err := client.Dict().Store(ctx, "shop/1", []byte("one")); err != nil {
		t.Fatal(err)
	}
	if entry, err := client.Dict().Get(ctx, "shop/1", gdict.Local); err != nil || string(entry.Value) != "one" || front.Dict().View().Follows("shop/1") {
		t.Errorf("get: %v, %v", entry, err)
	}
	var keys []string
	_, err = client.Dict().List(ctx, gdict.Range{Prefix: "shop/"}, gdict.Linearizable, true, func(e gdict.Entry) error {
		keys = append(keys, e.Key)
		return nil
	})
	if err != nil || !slices.Equal(keys, []string{"shop/1"}) {
		t.Errorf("list: %q, %v", keys, err)
	}
	seen := errors.New("seen")
	err = client.Dict().Watch(ctx, "shop/", nil, false, func(e gdict.Event) error {
		if e.Key != "shop/1" {
			return errors.New("the first event is " + e.String())
		}
		return seen
	})
	if !errors.Is(err, seen) {
		t.Errorf("watch: %v", err)
	}
	for what, err := range map[string]error{"backup": client.Backup(ctx, io.Discard, false), "export": client.Dict().Export(ctx, "", gdict.Local, io.Discard)} {
		if err == nil || !strings.Contains(err.Error(), "thin member") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestAThinMemberProvesItsRevisionAndIsThinAgain(t *testing.T) {
	t.Parallel()
	f := newFleet(t, thinShop)
	join := []string{rig.Addr(f)}
	f.start(node.Config{Name: "s1", Type: "server", Bind: join[0], Bootstrap: true})
	worker := f.start(node.Config{
		Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Join: join, Admin: "127.0.0.1:0", Labels: map[string]string{"gendac/revision": "a"},
	})
	f.until("the revision is proven", func() bool {
		readiness, _ := admin.Client{Addr: worker.Admin()}.Proven(t.Context())
		return readiness.Ready
	})
	f.until("the worker follows no reports", func() bool { return !worker.Dict().View().Follows("gendac/report/") })
	if _, err := worker.Role("till", app.Active); err != nil {
		t.Error(err)
	}
}

func TestAThinMemberAppliesItsFile(t *testing.T) {
	t.Parallel()
	f := newFleet(t, thinShop)
	server := node.Config{Name: "s1", Type: "server", Bind: rig.Addr(f), Bootstrap: true, DataDir: t.TempDir()}
	first := f.start(server)
	f.until("the first version is stored", func() bool { return first.Specification().Number == 1 })
	f.stop(first)

	f.file = strings.Replace(thinShop, "run: [till]}]", "run: [till]}, {name: more, types: [worker], run: [till]}]", 1)
	second := f.start(server)
	f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Join: []string{server.Bind}, ApplyFile: true})
	f.until("the file is applied", func() bool { return second.Specification().Number == 2 })
}

//go:build process && linux

package node_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

const openShop = `
cluster: shop
member_types: {worker: {open: true, max: 5}, web: {open: true, max: 1}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till]}]
`

type quietTill struct{ app.Defaults }

func (quietTill) Start(*app.Context, app.Start) error { return nil }

// A fleet runs members in this process.
type fleet struct {
	*testing.T
	file string
	logs rig.Log
}

func newFleet(t *testing.T, file string) *fleet {
	t.Helper()
	f := &fleet{T: t, file: file}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(f.logs.String())
		}
	})
	return f
}

// try starts a member. It gets the file unless it has the name of the cluster, and is in memory unless it has a directory.
func (f *fleet) try(cfg node.Config) (n *node.Node, err error) {
	if cfg.Cluster == "" && cfg.Spec == nil {
		cfg.Spec = rig.Must(spec.Parse([]byte(f.file)))
	}
	if cfg.Type != "web" {
		cfg.Apps = app.Registry{"till": func() app.App { return quietTill{} }}
	}
	cfg.InMemory, cfg.Unguarded, cfg.Logger = cfg.DataDir == "", true, slog.New(slog.NewTextHandler(&f.logs, nil))
	if n, err = node.Start(cfg); err == nil {
		f.Cleanup(func() { _ = n.Stop(context.Background(), node.Force()) })
	}
	return n, err
}

func (f *fleet) start(cfg node.Config) *node.Node {
	f.Helper()
	n, err := f.try(cfg)
	rig.Check(f, err)
	return n
}

func (f *fleet) until(what string, holds func() bool) {
	f.Helper()
	rig.Patience{Within: patience, Every: 20 * time.Millisecond}.Until(f, what, holds)
}

// has waits until a member is ready, lists just these members, all of them up, and the unit runs.
func (f *fleet) has(n *node.Node, names ...string) {
	f.Helper()
	f.until(fmt.Sprintf("%s lists %q", n.Name(), names), func() bool {
		s := n.Status()
		same := slices.EqualFunc(s.Members, names, func(m admin.Member, name string) bool { return m.Name == name && m.State == "up" })
		return same && s.Groups[0].Phase == "running" && n.Ready(f.Context()) == nil
	})
}

func (f *fleet) refused(cfg node.Config, reason string) {
	f.Helper()
	n := f.start(cfg)
	f.until(n.Name()+" ends", func() bool { return n.Err() != nil })
	if err := n.Err(); !errors.Is(err, node.ErrNotAdmitted) || !strings.Contains(err.Error(), reason) {
		f.Errorf("%s has ended with: %v; want %s", n.Name(), err, reason)
	}
}

func (f *fleet) alarm(n *node.Node, text string) {
	f.Helper()
	f.until(n.Name()+" has the alarm "+text, func() bool { return strings.Contains(strings.Join(n.Status().Alarms, "\n"), text) })
}

func (f *fleet) stop(n *node.Node) {
	f.Helper()
	rig.Check(f, n.Stop(f.Context()))
}

func TestProcessesAreAdmittedRefusedAndForgotten(t *testing.T) {
	f := newFleet(t, openShop)
	join := []string{rig.Addr(f)}
	w1 := f.start(node.Config{Name: "w1", Type: "worker", Bind: join[0], Bootstrap: true})
	f.start(node.Config{Name: "w2", Type: "worker", Cluster: "shop", Bind: "127.0.0.1:0", Join: join, Labels: map[string]string{"zone": "b"}})
	front := f.start(node.Config{Type: "web", Cluster: "shop", Bind: ":0", Join: join})
	all := slices.Sorted(slices.Values([]string{"w1", "w2", front.Name()}))
	f.has(front, all...)
	if m := front.Specification().Spec.Members["w2"]; m.Labels["zone"] != "b" || !strings.HasPrefix(m.Addr, "127.0.0.1:") {
		t.Errorf("w2 is %+v", m)
	}
	oneWorkerVotes := func() bool {
		return !slices.ContainsFunc(w1.Status().Members, func(m admin.Member) bool { return m.Voter != (m.Name == "w1") })
	}
	f.until("one of two workers votes", oneWorkerVotes)

	var refusals sync.WaitGroup
	refusals.Go(func() {
		f.refused(node.Config{Name: "f2", Type: "web", Bind: "127.0.0.1:0", Join: join}, "member_types.web.max is 1")
	})
	f.refused(node.Config{Name: "w2", Type: "worker", Bind: "127.0.0.1:0", Join: join}, "w2 is the name of the member at")
	refusals.Wait()
	f.until("still only that worker votes", oneWorkerVotes)
	if _, err := f.try(node.Config{Name: "x", Type: "batch", Cluster: "shop", Join: join}); err == nil || !strings.Contains(err.Error(), `no open type "batch"`) {
		t.Errorf("a process of an unknown type: %v", err)
	}

	next, err := spec.Parse([]byte(strings.Replace(openShop, "max: 5", "max: 1", 1)))
	if err != nil {
		t.Fatal(err)
	}
	if applied, err := w1.Control().Apply(t.Context(), next, admin.ApplyOptions{}); err != nil || applied.Version.Number != 2 || len(applied.Changes) != 1 {
		t.Fatalf("%+v, %v", applied, err)
	}
	f.until("version 2 has come", func() bool { return front.Specification().Number == 2 })
	f.has(front, all...)
	next, _ = spec.Parse([]byte(openShop + "members: {a1: {addr: '127.0.0.1:1'}}"))
	if _, err := w1.Control().Apply(t.Context(), next, admin.ApplyOptions{}); !errors.Is(err, admin.ErrFixed) {
		t.Errorf("a version that takes all votes: %v", err)
	}
	f.stop(w1)
	f.has(front, slices.DeleteFunc(all, func(name string) bool { return name == "w1" })...)
}

func TestConsulChoosesOneFounderOnce(t *testing.T) {
	f, agent := newFleet(t, openShop), consultest.Start(t)
	worker := func(name string) node.Config {
		found := consul.Discovery(agent.Addr(), consul.WithCluster("shop"), consul.WithTTL(time.Second), consul.WithLogger(slog.New(slog.DiscardHandler)))
		return node.Config{Name: name, Type: "worker", Bind: ":0", Discovery: found}
	}
	all, nodes := []string{"w1", "w2", "w3", "w4", "w5"}, make([]*node.Node, 5)
	var started sync.WaitGroup
	for i, name := range all {
		started.Go(func() { nodes[i] = f.start(worker(name)) })
	}
	started.Wait()
	for _, n := range nodes {
		f.has(n, all...)
	}
	if founders := strings.Count(f.logs.String(), "this member founds the cluster"); founders != 1 {
		t.Fatalf("%d founders", founders)
	}

	agent.Kill()
	f.alarm(nodes[0], "discovery:")
	f.has(nodes[0], all...)
	for _, n := range nodes[1:] {
		f.stop(n)
	}
	if err := agent.Restart(); err != nil { // it has forgotten the claim
		t.Fatal(err)
	}
	arbiter := worker("").Discovery.(member.Arbiter)
	if err := arbiter.Claim(t.Context(), member.Member{Name: "w1"}); err != nil && !strings.Contains(err.Error(), `founded by "w1/`) {
		t.Fatal(err) // w1 may have put its claim back first
	}
	f.has(nodes[0], "w1")
	f.stop(nodes[0]) // the last member in memory releases the claim

	second := f.start(worker("w6"))
	f.has(second, "w6")
	onDisk := worker("w7")
	onDisk.DataDir = t.TempDir()
	third := f.start(onDisk)
	f.has(third, "w6", "w7")
	f.stop(second)
	f.stop(third) // its state lasts, and so does the claim
	late := f.start(worker("w8"))
	f.alarm(late, "consul kv delete gendac/shop/founder")
	f.start(onDisk)
	f.has(late, "w7", "w8")
}

func TestACertificateSpeaksForItsOpenTypeAlone(t *testing.T) {
	f, ca := newFleet(t, ""), keyringtest.New(t)
	a1, b1 := rig.Addr(f), rig.Addr(f)
	f.file = openShop + fmt.Sprintf("members: {a1: {addr: %q}}", a1)
	ofType := func(openType string) *keyring.Files {
		return ca.Issue(t, "b1", func(c *x509.Certificate) { c.URIs = []*url.URL{keyring.TypeURI(openType)} }) // the DNS name does not count
	}
	named := f.start(node.Config{Name: "a1", TLS: ca.Issue(t, "a1")})
	f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", TLS: ofType("worker")})
	w2 := f.start(node.Config{Name: "w2", Type: "worker", Cluster: "shop", Bind: "127.0.0.1:0", Join: []string{a1}, TLS: ofType("worker")})
	f.has(w2, "a1", "w1", "w2")

	f.refused(node.Config{Name: "w3", Type: "worker", Bind: "127.0.0.1:0", TLS: ca.Issue(t, "w3")}, `the certificate is not valid for type "worker"`)
	for _, cfg := range []node.Config{{Name: "w3", Type: "worker", Bind: "127.0.0.1:0", TLS: ofType("web")}, {Name: "a1", Bind: b1, TLS: ofType("worker")}} {
		if _, err := f.try(cfg); err == nil || !strings.Contains(err.Error(), "TLS.CertFile") {
			t.Errorf("%s starts with the certificate of another: %v", cfg.Name, err)
		}
	}

	// The cluster names b1, and a worker with an old file calls itself so.
	next, err := spec.Parse([]byte(openShop + fmt.Sprintf("members: {a1: {addr: %q}, b1: {addr: %q}}", a1, b1)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := named.Control().Apply(t.Context(), next, admin.ApplyOptions{}); err != nil {
		t.Fatal(err)
	}
	f.until("a1 has version 2", func() bool { return named.Specification().Number == 2 })
	f.refused(node.Config{Name: "b1", Type: "worker", Bind: b1, TLS: ofType("worker")}, "is the name of a member of the specification")
	if log := f.logs.String(); strings.Contains(log, `msg="link up" node=a1 peer=b1`) {
		t.Error("a1 has linked with a worker under the name b1")
	}
}

func TestAdmittedMembersRestartWithTheirStateAndTheirGroups(t *testing.T) {
	f, dir := newFleet(t, openShop), t.TempDir()
	all, addrs := []string{"w1", "w2", "w3"}, []string{rig.Addr(f), rig.Addr(f), rig.Addr(f)}
	run := func(cluster string) (nodes []*node.Node, dicts []*gdict.Dict) {
		for i, name := range all {
			cfg := node.Config{Name: name, Type: "worker", Cluster: cluster, Bind: addrs[i], DataDir: filepath.Join(dir, name)}
			if cluster == "" {
				cfg.Join, cfg.Bootstrap = addrs, i == 0
			}
			n := f.start(cfg)
			dict, _, err := n.OpenDict("stock")
			if err != nil {
				t.Fatal(err)
			}
			nodes, dicts = append(nodes, n), append(dicts, dict)
		}
		for _, n := range nodes {
			f.has(n, all...)
		}
		return nodes, dicts
	}
	nodes, dicts := run("")
	if _, err := dicts[2].Store(t.Context(), "apples", []byte("3")); err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		_ = n.Stop(t.Context(), node.Force())
	}
	_, dicts = run("shop") // with neither a file nor an address
	f.until("the apples are there", func() bool { e, _ := dicts[0].Find("apples"); return string(e.Value) == "3" })
}

func TestANamelessClusterIsRestoredUnderNewNames(t *testing.T) {
	f, dir := newFleet(t, openShop), t.TempDir()
	lost := f.start(node.Config{Name: "w1", Type: "worker", Bind: "127.0.0.1:0", Bootstrap: true})
	f.has(lost, "w1")
	stock := f.openStock(lost)
	f.until("the pears are stored", func() bool { _, err := stock.Store(t.Context(), "pears", []byte("4")); return err == nil })
	var backup bytes.Buffer
	_, err := lost.Dict().Store(t.Context(), "apples", []byte("3"))
	if err := errors.Join(err, lost.Backup(t.Context(), &backup, false), os.WriteFile(dir+"/backup", backup.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	f.stop(lost)
	if _, err := node.Restore(t.Context(), node.RestoreConfig{From: dir + "/backup", Name: "w2", DataDir: dir + "/w2"}); err != nil {
		t.Fatal(err)
	}
	join := []string{rig.Addr(f)}
	restored := f.start(node.Config{Name: "w2", Type: "worker", Bind: join[0], DataDir: dir + "/w2"})
	joined := f.start(node.Config{Name: "w3", Type: "worker", Bind: "127.0.0.1:0", Join: join, Admin: "127.0.0.1:0"})
	f.until("the apples are there", func() bool { e, _ := joined.Dict().Find("apples"); return string(e.Value) == "3" })
	f.until("the pause is ended", func() bool {
		return joined.Ready(t.Context()) == nil && joined.Control().Resume(t.Context(), model.Unit{}) == nil
	})
	f.has(joined, "w2", "w3")

	if r, err := (admin.Client{Addr: joined.Admin()}).Ready(t.Context()); !strings.Contains(r.Reason, "has not opened it") {
		t.Errorf("the probe of a member without the stock: %+v, %v", r, err)
	}
	stock = f.openStock(joined) // before the member that has it
	f.logged("w2 may have the group's state on disk, and has not opened the group")
	f.openStock(restored)
	f.until("the pears are there", func() bool { e, _ := stock.Find("pears"); return string(e.Value) == "4" })
}

func TestAReplacedMachineThatBootsAgainIsRefused(t *testing.T) {
	f := newFleet(t, "")
	a1, b1, c1, old := rig.Addr(f), rig.Addr(f), rig.Addr(f), rig.Addr(f)
	const file = "cluster: shop\nmembers: {a1: {addr: %q}, b1: {addr: %q}, c1: {addr: %q}}\napplications: {till: {}}\ngroups: [{name: till, on: [c1], run: [till]}]"
	f.file = fmt.Sprintf(file, a1, b1, c1)
	first := f.start(node.Config{Name: "a1"})
	second := f.start(node.Config{Name: "b1"})
	admitted := f.start(node.Config{Name: "c1"})
	f.has(first, "a1", "b1", "c1")
	f.has(second, "a1", "b1", "c1")
	f.has(admitted, "a1", "b1", "c1")

	f.file = fmt.Sprintf(file, a1, b1, old)
	f.start(node.Config{Name: "c1"})
	f.alarm(first, fmt.Sprintf("namesake: a second process at %q", old))
	f.alarm(second, "namesake")
	time.Sleep(stillFor)
	f.has(first, "a1", "b1", "c1")
	if c1 := first.Status().Members[2]; admitted.Err() != nil || c1.Incarnation != admitted.Self().Incarnation {
		t.Errorf("the admitted process has ended with %v, and c1 is %+v", admitted.Err(), c1)
	}
}

func TestTheDefaultNameIsTheHosts(t *testing.T) {
	host, err := node.DefaultName("")
	for bind, want := range map[string]string{"10.0.0.1:7100": host, ":7101": host + "-7101", ":0": fmt.Sprintf("%s-%d", host, os.Getpid())} {
		if got, again := node.DefaultName(bind); got != want || host == "" || errors.Join(err, again) != nil {
			t.Errorf("%s: %q, want %q: %v", bind, got, want, errors.Join(err, again))
		}
	}
}

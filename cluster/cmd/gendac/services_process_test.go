//go:build process && linux

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/admin"
)

// A directory is a site whose members show their roles in a real Consul. The port of a service tells its member.
type directory struct {
	*site
	consul *consultest.Agent
}

var memberAtPort = map[uint16]string{8080: "a1", 8081: "b1"}

func newDirectory(t *testing.T) directory {
	t.Helper()
	return directory{consul: consultest.Start(t), site: newSite(t, "safe")}
}

func (d directory) startAll(t *testing.T, agent string) {
	t.Helper()
	flags := rig.Find(t, "../../../docs/operate/balancers.md", `gendac node -f cluster.yaml --name a1 (--consul.*):8080`)
	for port, name := range memberAtPort {
		d.start(t, name, strings.Fields(fmt.Sprintf("--consul %s %s:%d,shard=:%[3]d", agent, flags, port))...)
	}
	d.start(t, "w1")
	d.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
}

// resolves waits until DNS has exactly these members for a name, and returns how long that took.
func (d directory) resolves(t *testing.T, name string, want ...string) time.Duration {
	t.Helper()
	began := time.Now()
	rig.Patience{Within: 20 * time.Second, Every: 10 * time.Millisecond}.Await(t, fmt.Sprint(name, " is ", want), func() (any, bool) {
		_, records, err := d.consul.Resolver().LookupSRV(t.Context(), "", "", name+".service.consul.")
		if dns, is := errors.AsType[*net.DNSError](err); is && dns.IsNotFound {
			err = nil
		}
		var got []string
		for _, r := range records {
			got = append(got, memberAtPort[r.Port])
		}
		return []any{got, err}, err == nil && slices.Equal(got, want)
	})
	return time.Since(began)
}

func (d directory) activeEpoch(t *testing.T) string {
	t.Helper()
	var entries []struct {
		Service struct{ Meta map[string]string }
	}
	text := fetch("http://"+d.consul.Addr()+"/v1/health/service/pair?passing&tag=active", 20*time.Second)
	if err := json.Unmarshal([]byte(text), &entries); err != nil || len(entries) != 1 {
		t.Fatalf("%v: %s", err, text)
	}
	return entries[0].Service.Meta["gendac-epoch"]
}

func TestConsulsDNSFollowsTheActive(t *testing.T) {
	const bound = 1500 * time.Millisecond // the lease, and time for Consul on a busy machine
	d := newDirectory(t)
	d.edit(t, "groups:\n", "  idle: {command: [sleep, '1000']}\ngroups:\n  - {name: shard, on: [[a1, b1]], each_member: [idle]}\n")
	d.startAll(t, d.consul.Addr())
	d.resolves(t, rig.Find(t, "../../../docs/operate/balancers.md", `dig .* (\S+)\.service\.consul SRV`), "a1")
	d.resolves(t, "standby.pair", "b1")
	d.resolves(t, "active-a1.shard", "a1")

	d.running["a1"].Pause()
	paused := d.resolves(t, "active-a1.shard")
	d.resolves(t, "active.pair", "b1")
	d.running["a1"].Signal(syscall.SIGCONT)
	d.resolves(t, "standby.pair", "a1")
	_, epoch := d.acts(t, "the successor", "failover a1 ")
	if got, want := d.activeEpoch(t), fmt.Sprint(epoch); got != want {
		t.Errorf("Consul has epoch %s, and the process has %s", got, want)
	}

	d.resolves(t, "active-b1.shard", "b1")
	d.running["b1"].Signal(syscall.SIGKILL)
	killed := d.resolves(t, "active-b1.shard")
	d.resolves(t, "active.pair", "a1")
	if t.Logf("DNS named a paused member for %v, and a killed one for %v", paused, killed); max(paused, killed) > bound {
		t.Errorf("want at most %v", bound)
	}

	d.running["w1"].Signal(syscall.SIGKILL) // a1 still reaches Consul, and loses its lease
	d.resolves(t, "active.pair")
}

func TestUnitsMoveWithoutConsulAndTheMemberSaysSo(t *testing.T) {
	d := newDirectory(t)
	alarmed := func(s admin.Status) bool {
		return strings.Contains(fmt.Sprint(s.Alarms), "services: consul: the agent at "+d.consul.Addr())
	}
	d.consul.Kill()
	d.startAll(t, d.consul.Addr())
	d.await(t, "b1", "an alarm", alarmed)
	o, err := admin.Client{Addr: d.running["b1"].Admin}.Overview(t.Context(), admin.Selection{})
	if err != nil || slices.ContainsFunc(o.Alarms, func(a admin.Alarm) bool { return a.Name == "" && a.Since.IsZero() }) {
		t.Errorf("an alarm does not say since when: %+v, %v", o.Alarms, err)
	}
	d.must(t, "w1", "switchover", "pair")
	for range 2 { // the second time no role has changed, and Consul has forgotten them all
		d.consul.Kill()
		rig.Check(t, d.consul.Restart())
		d.resolves(t, "active.pair", "b1")
		d.resolves(t, "standby.pair", "a1")
		d.await(t, "b1", "no alarm", func(s admin.Status) bool { return !alarmed(s) })
	}
	d.running["b1"].Signal(syscall.SIGTERM)
	rig.Check(t, d.running["b1"].Wait())
	if left := fetch("http://"+d.consul.Addr()+"/v1/agent/services", 20*time.Second); strings.Contains(left, ":b1:") || !strings.Contains(left, ":a1:") {
		t.Errorf("after b1 has stopped: %s", left)
	}
}

// The agent never answers the withdrawal. The successor has to wait for it, but not for ever.
func TestASwitchoverWaitsAWhileForTheTagToGo(t *testing.T) {
	d := newDirectory(t)
	var registered atomic.Pointer[time.Time] // the latest registration
	agent := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: d.consul.Addr()})
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/deregister/demo:a1:") {
			<-t.Context().Done()
			return
		}
		if strings.HasSuffix(r.URL.Path, "/register") {
			registered.Store(new(time.Now()))
		}
		agent.ServeHTTP(w, r)
	}))
	t.Cleanup(slow.Close)
	d.startAll(t, slow.URL)
	d.resolves(t, "active.pair", "a1")
	began := time.Now()
	d.must(t, "w1", "switchover", "pair")
	d.resolves(t, "active.pair", "b1")
	if after := registered.Load().Sub(began); after < 250*time.Millisecond {
		t.Errorf("b1 was active after %v, while a1 had its tag", after)
	}
}

//go:build process

package export

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type idle struct{ app.Defaults }

func (idle) Start(*app.Context, app.Start) error { return nil }

// solo starts the only member of a cluster. It runs the units of g, and lacks the application of h.
func solo(t testing.TB, listen string, units int, perUnit bool) (*node.Node, *Exporter) {
	t.Helper()
	s, err := spec.Parse(fmt.Appendf(nil, `
cluster: c
timing: {election: 2s, lease: 20s, start_after: 25s, settle: 1ms}
members: {a1: {}}
applications: {x: {}, y: {restarts: 0}}
groups: [{name: g, copies: %d, run: [x]}, {name: h, copies: 150, run: [y]}]`, units))
	rig.Check(t, err)
	e, err := Start(Config{Listen: listen})
	rig.Check(t, err)
	providers := e.Providers()
	providers.PerUnit = perUnit
	n, err := node.Start(node.Config{
		Name: "a1", Spec: s, Bind: "127.0.0.1:0", Admin: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(), InMemory: true, Unguarded: true,
		Apps: app.Registry{"x": func() app.App { return idle{} }}, Telemetry: providers,
	})
	rig.Check(t, err)
	t.Cleanup(func() {
		if err := errors.Join(n.Stop(context.Background(), node.Force()), e.Close(context.Background())); err != nil {
			t.Error(err)
		}
	})
	return n, e
}

func get(t testing.TB, address string) string {
	t.Helper()
	answer, err := (&http.Client{Timeout: time.Minute}).Get("http://" + address)
	rig.Check(t, err)
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	rig.Check(t, err)
	return string(body)
}

// shows waits until /metrics has a line.
func shows(t testing.TB, e *Exporter, line string) {
	t.Helper()
	rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Await(t, line, func() (any, bool) {
		text := get(t, e.Addr()+"/metrics")
		return text, strings.Contains(text, line+"\n")
	})
}

func TestAProgramGetsMetrics(t *testing.T) {
	n, e := solo(t, "127.0.0.1:0", 150, false)
	shows(t, e, `gendac_group_active{cluster="c",group="g",member="a1"} 150`)
	shows(t, e, `gendac_alarm{cluster="c",group="h",member="a1",name="no-candidate",severity="critical"} 150`) // more than the status lists
	shows(t, e, fmt.Sprint(`gendac_dict_limit_bytes{cluster="c",member="a1"} `, float64(1<<30-4<<20)))
	for _, path := range []string{"/active/g/1", "/active/g/2", "/made-up", "/v1/made-up", "/ui/history"} {
		get(t, n.Admin()+path)
	}
	shows(t, e, `gendac_admin_requests_total{cluster="c",code="200",member="a1",procedure="active"} 2`)
	shows(t, e, `gendac_admin_requests_total{cluster="c",code="404",member="a1",procedure="other"} 2`)
	shows(t, e, `gendac_admin_requests_total{cluster="c",code="200",member="a1",procedure="ui"} 1`)

	events, err := (&http.Client{Timeout: time.Minute}).Get("http://" + n.Admin() + "/v1/events?follow=true&unit=g/1")
	if err != nil || events.StatusCode != http.StatusOK {
		t.Fatalf("a stream that is counted is not flushed: %v, %v", events, err)
	}
	events.Body.Close()
}

func TestSilentStrangersKeepNoScrapeOut(t *testing.T) {
	_, e := solo(t, "127.0.0.1:0", 1, false)
	for range 20 * maxConnections { // to wait for their timeouts would take longer than get does
		conn, err := net.Dial("tcp", e.Addr())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
	}
	shows(t, e, `gendac_leader{cluster="c",member="a1"} 1`)
}

func TestABadConfigIsRefusedAndLeavesNothing(t *testing.T) {
	for field, cfg := range map[string]Config{
		"Listen":     {Listen: "9464", TracesURL: "http://127.0.0.1:1"},
		"MetricsURL": {Listen: "127.0.0.1:0", MetricsURL: "localhost:4318"},
		"TracesURL":  {TracesURL: "grpc://localhost:4317"},
	} {
		_, err := Start(cfg)
		if bad := (*Error)(nil); !errors.As(err, &bad) || bad.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
	used, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer used.Close()
	if _, err := Start(Config{Listen: used.Addr().String()}); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("a used port: %v", err)
	}
}

// BenchmarkScrape includes the client.
func BenchmarkScrape(b *testing.B) {
	for _, c := range []struct {
		units   int
		perUnit bool
	}{{1, false}, {10_000, false}, {10_000, true}} {
		b.Run(fmt.Sprintf("units=%d,each=%t", c.units, c.perUnit), func(b *testing.B) {
			_, e := solo(b, "127.0.0.1:0", c.units, c.perUnit)
			shows(b, e, fmt.Sprint(`gendac_group_active{cluster="c",group="g",member="a1"} `, c.units))
			time.Sleep(3 * time.Second) // the reports are still being written
			for b.Loop() {
				get(b, e.Addr()+"/metrics")
			}
		})
	}
}

// BenchmarkWrite is a write to the dictionary, the most frequent thing that is measured, without providers and with them.
func BenchmarkWrite(b *testing.B) {
	for name, listen := range map[string]string{"nil": "", "measured": "127.0.0.1:0"} {
		b.Run(name, func(b *testing.B) {
			n, _ := solo(b, listen, 1, false)
			write := func() {
				if _, err := n.Dict().Store(b.Context(), "key", nil); err != nil {
					b.Fatal(err)
				}
			}
			write() // waits for the election
			for b.Loop() {
				write()
			}
		})
	}
}

func TestAStrayCommaInTheAttributesStopsNoMember(t *testing.T) {
	t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "a=b,")
	_, e := solo(t, "127.0.0.1:0", 1, false)
	shows(t, e, `gendac_leader{cluster="c",member="a1"} 1`)
}

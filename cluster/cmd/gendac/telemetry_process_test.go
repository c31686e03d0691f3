//go:build process

package main

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
	"github.com/gendac/gendac/cluster/internal/operate/recorder"
)

// killForLog kills a member, and returns its log.
func (s *site) killForLog(name string) string {
	p := s.running[name]
	p.Kill()
	delete(s.running, name)
	return p.Log.String()
}

func TestAlertsFireInARealPrometheus(t *testing.T) {
	addrs := map[string]string{"a1": rig.Addr(t), "b1": rig.Addr(t), "w1": rig.Addr(t), "twin": rig.Addr(t)}
	p, s, authority := startPrometheus(t, slices.Collect(maps.Values(addrs))), newSite(t, "safe"), keyringtest.New(t)
	start := func(s *site, name string, days int, flags ...string) {
		files := authority.Issue(t, name, func(c *x509.Certificate) { c.NotAfter = time.Now().AddDate(0, 0, days) })
		flags = append(flags, "--tls-cert", files.CertFile, "--tls-key", files.KeyFile, "--tls-ca", files.CAFile)
		s.start(t, name, append(flags, "--metrics", addrs[name], "--memory=false", "--data", t.TempDir())...)
	}
	for name := range s.addrs {
		start(s, name, 90)
	}
	p.finds(t, `sum(gendac_group_active) == 1 and sum(gendac_group_standby) == 1 and sum(gendac_has_leader) == 3 and count(gendac_peer_clock_skew_seconds) == 2`)
	p.fires(t, "")
	first, _ := s.acts(t, "the first process", "")
	_ = syscall.Kill(first, syscall.SIGKILL)
	p.finds(t, `sum(gendac_restarts_total{group="pair"}) == 1`)

	twin := newSite(t, "safe") // a second cluster of the same name
	twin.file = write(t, fmt.Sprintf("cluster: demo\nmembers: {twin: {addr: %q}}\napplications: {d: {command: [sleep, '1000']}}\ngroups: [{name: pair, run: [d]}]", rig.Addr(t)))
	start(twin, "twin", 3, "--consul", rig.Addr(t), "--consul-services")
	p.fires(t, "ActiveTwice AlarmRaised CertificateExpires")
	twin.running["twin"].Pause()
	time.Sleep(600 * time.Millisecond) // more than half of the lease
	twin.running["twin"].Signal(syscall.SIGCONT)
	p.finds(t, `ALERTS{alertname="GendacLeaseMarginLow", alertstate="firing", member="twin"}`)
	twin.killForLog("twin")
	p.fires(t, "")

	for i, to := range []string{"a1", "b1", "a1", "b1", "a1", "b1", "a1"} {
		s.must(t, "w1", "move", "pair", to)
		p.finds(t, fmt.Sprint(`changes(gendac_group_epoch{member="w1"}[15m]) >= `, i)) // moves between two scrapes would count as one
	}
	p.finds(t, `ALERTS{alertname="GendacFlapping", alertstate="firing"}`)

	s.killForLog("a1")
	p.fires(t, "MemberDown QuorumAtRisk RedundancyLost")
	p.finds(t, `sum(gendac_failovers_total{kind="failover", cause="dead"}) == 1`)
	p.fillsDashboard(t)
	lintMetrics(t, addrs["b1"])

	s.must(t, "w1", "block", "b1")
	s.must(t, "w1", "pause")
	p.fires(t, "GroupNotActive MemberDown PausedTooLong QuorumAtRisk")
	s.killForLog("b1")
	p.finds(t, `ALERTS{alertname="GendacNoLeader", alertstate="firing", member="w1"}`)
	p.finds(t, `gendac_lease_margin_seconds{member="w1"} == 0 and gendac_lease_lost_total > 0`)
}

func lintMetrics(t *testing.T, addr string) {
	t.Helper()
	body, err := rig.Get("http://"+addr+"/metrics", 30*time.Second)
	rig.Check(t, err)
	lint := prometheusTool(t, "promtool", "check", "metrics")
	lint.Stdin = strings.NewReader(body)
	rig.Output(t, lint)
}

// A collector receives OTLP.
type collector struct {
	mu      sync.Mutex
	spans   []*tracepb.Span
	metrics []byte
}

func (c *collector) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a member may be killed meanwhile
	c.mu.Lock()
	defer c.mu.Unlock()
	var traces tracepb.TracesData
	if r.URL.Path == "/v1/metrics" {
		c.metrics = append(c.metrics, body...)
	} else if r.URL.Path == "/v1/traces" && proto.Unmarshal(body, &traces) == nil {
		c.spans = append(c.spans, traces.GetResourceSpans()[0].GetScopeSpans()[0].GetSpans()...)
	}
}

// traced waits for the trace of the failover that makes a member active, and returns its id and its length. The names of its stages
// have to match want, and the stages have to fill it.
func (c *collector) traced(t *testing.T, s *site, to, want string) (id string, lasted time.Duration) {
	t.Helper()
	s.await(t, to, to+" active", func(st admin.Status) bool {
		id = recorder.TraceID("demo", "pair", st.Groups[0].Epoch).String()
		return st.Groups[0].Active == to && st.Groups[0].Phase == "running"
	})
	var spans []*tracepb.Span
	ample.Await(t, "the root of trace "+id, func() (any, bool) {
		c.mu.Lock()
		defer c.mu.Unlock()
		spans = slices.DeleteFunc(slices.Clone(c.spans), func(s *tracepb.Span) bool { return fmt.Sprintf("%x", s.GetTraceId()) != id })
		return c.spans, len(spans) > 0 && len(spans[len(spans)-1].GetParentSpanId()) == 0
	})
	root := spans[len(spans)-1]
	names, at := root.GetName()+":", root.GetStartTimeUnixNano()
	for _, span := range spans[:len(spans)-1] {
		if !bytes.Equal(span.GetParentSpanId(), root.GetSpanId()) || span.GetStartTimeUnixNano() != at {
			t.Errorf("%v does not follow %s", span, names)
		}
		names, at = names+" "+span.GetName(), span.GetEndTimeUnixNano()
	}
	if !regexp.MustCompile("^failover: "+want+" plan commit( start)?( publish)?$").MatchString(names) || at != root.GetEndTimeUnixNano() {
		t.Errorf("%s; want %s first, and %d as the end of %v", names, want, at, root)
	}
	return id, time.Duration(at - root.GetStartTimeUnixNano())
}

func TestEachFailoverIsATraceWhoseIDIsInTheLog(t *testing.T) {
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "50")
	t.Setenv("OTEL_METRIC_EXPORT_INTERVAL", "500")
	c, s := &collector{}, newSite(t, "safe")
	server := httptest.NewServer(c)
	defer server.Close()
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name, "--otlp-traces", server.URL, "--otlp-metrics", server.URL)
	}
	s.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
	s.must(t, "w1", "switchover", "pair")
	c.traced(t, s, "b1", "quiesce")

	s.running["b1"].Pause()
	if _, lasted := c.traced(t, s, "a1", "detect( elect)?( wait_lease)?"); lasted < 1300*time.Millisecond {
		t.Errorf("the trace of a pause lasts %v, which is less than start_after", lasted)
	}
	s.running["b1"].Signal(syscall.SIGCONT)
	s.await(t, "b1", "b1 standby", pair("a1", "b1", "failover(b1)"))

	stages := "detect( wait_lease)?"
	if s.leader(t, "b1") == "a1" {
		stages = "(detect )?elect( wait_lease)?"
	}
	log := s.killForLog("a1")
	id, _ := c.traced(t, s, "b1", stages)
	ample.Until(t, "the leader logs the trace that it has sent", func() bool {
		return regexp.MustCompile(`"failover traced".* trace_id=` + id).MatchString(s.running["b1"].Log.String() + s.running["w1"].Log.String())
	})
	log += s.killForLog("b1") + s.killForLog("w1")
	for _, line := range []string{`"instance changed" node=b1 .*to=running.* trace_id=` + id, `"failover traced".* trace_id=` + id + ` span_id=\w{16}`} {
		if !regexp.MustCompile(line).MatchString(log) {
			t.Errorf("no line has %s:\n%s", line, log)
		}
	}
	t.Log(strings.Join(regexp.MustCompile(`.*failover traced.*`).FindAllString(log, -1), "\n"))
	server.Close()
	if !bytes.Contains(c.metrics, []byte("gendac_has_leader")) || !bytes.Contains(c.metrics, []byte("gendac_outage_seconds")) {
		t.Error("no metrics have come by OTLP")
	}
}

//go:build process && linux

package main

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring/keyringtest"
)

// fetch returns the body of an answer with status 200, and else nothing.
func fetch(url string, within time.Duration) string {
	body, _ := rig.Get(url, within)
	return body
}

// startBehindHAProxy starts a member and its service, and returns what replaces their addresses in the page. The service answers in every
// role, so only HAProxy keeps clients away from it. Its health is that of the member's process, as for an application in Go.
func (s *site) startBehindHAProxy(t *testing.T, ca *keyringtest.Authority, name, host, socket string) []string {
	t.Helper()
	_, agentPort, _ := net.SplitHostPort(rig.Addr(t))
	_, tlsPort, _ := net.SplitHostPort(rig.Addr(t))
	files := ca.Issue(t, name)
	s.start(t, name, "--agent-check", "127.0.0.1:"+agentPort, "--admin", "unix:"+socket,
		"--admin", "0.0.0.0:"+tlsPort, "--admin-cert", files.CertFile, "--admin-key", files.KeyFile)
	alive := "http://" + s.running[name].Admin + "/livez"
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/health" && fetch(alive, 2*time.Second) == "" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_, _ = io.WriteString(w, name)
		if r.URL.Path == "/stream" {
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}
	}))
	t.Cleanup(service.Close)
	written, at := host+":8080", service.Listener.Addr().String()
	return []string{written + " agent-port 7401", at + " agent-port " + agentPort, written + " port 7400", at + " port " + tlsPort, written, at}
}

// startHAProxy runs the configurations of the page, and returns the address of each by its name.
func startHAProxy(t *testing.T, replace []string) map[string]string {
	t.Helper()
	config, fronts := "", map[string]string{}
	for _, block := range regexp.MustCompile("(?s)```haproxy\n(.*?)```").FindAllStringSubmatch(rig.Read(t, "../../../docs/operate/balancers.md"), -1) {
		config += block[1]
	}
	for _, front := range regexp.MustCompile(`listen (\S+)\s+(bind \S+)`).FindAllStringSubmatch(config, -1) {
		fronts[front[1]] = rig.Addr(t)
		replace = append(replace, front[2], "bind "+fronts[front[1]])
	}
	if config = strings.NewReplacer(replace...).Replace(config); len(fronts) != 3 || strings.Contains(config, "10.0.0.") {
		t.Fatalf("want three configurations on loopback:\n%s", config)
	}
	rig.Start(t, exec.Command("haproxy", "-db", "-n", "100", "-f", write(t, config)))
	return fronts
}

// settles asks until one member has answered ten times in a row. It returns when that row began, and when it last asked the other member.
func settles(t *testing.T, front, member string) (first, other time.Time) {
	t.Helper()
	for row, began := 0, time.Now(); row < 10; time.Sleep(10 * time.Millisecond) {
		asked := time.Now()
		switch fetch("http://"+front, time.Second) {
		case member:
			if row++; row == 1 {
				first = asked
			}
		case "":
			row = 0
		default:
			row, other = 0, asked
		}
		if asked.Sub(began) > 20*time.Second {
			t.Errorf("%s never leads to %s alone", front, member)
			break
		}
	}
	return first, other
}

func TestHAProxyFollowsTheActive(t *testing.T) {
	const bound = 1200 * time.Millisecond // the lease and one check interval
	rig.Tool(t, "haproxy", "haproxy")
	s, ca, dir := newSite(t, "safe"), keyringtest.New(t), t.TempDir()
	replace := []string{"/etc/gendac/ca.pem", ca.File, "/run/gendac/admin.sock", filepath.Join(dir, "a1")}
	for name, host := range map[string]string{"a1": "10.0.0.1", "b1": "10.0.0.2"} {
		replace = append(replace, s.startBehindHAProxy(t, ca, name, host, filepath.Join(dir, name))...)
	}
	s.start(t, "w1")
	s.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
	fronts := startHAProxy(t, replace)
	for _, front := range fronts {
		settles(t, front, "a1")
	}
	follows := func(fault, successor string) {
		began := time.Now()
		var asking sync.WaitGroup
		for name, front := range fronts {
			asking.Go(func() {
				first, former := settles(t, front, successor)
				var held admin.Held
				_ = json.Unmarshal([]byte(fetch("http://"+s.running[successor].Admin+"/active/pair", 20*time.Second)), &held)
				t.Logf("%s, %s: to the former active for %v, to its successor after %v", fault, name, max(0, former.Sub(began)), first.Sub(began))
				if former.Sub(began) > bound || !held.Since.IsZero() && first.Sub(held.Since) > bound { // a backup gets clients before it is active
					t.Errorf("%s, %s: HAProxy lags by more than %v; the successor was active after %v", fault, name, bound, held.Since.Sub(began))
				}
			})
		}
		asking.Wait()
	}
	s.running["a1"].Pause()
	follows("pause", "b1")
	s.running["a1"].Signal(syscall.SIGCONT)
	s.await(t, "w1", "a1 standing by", pair("b1", "a1", "failover(a1)"))
	streams := map[string]io.ReadCloser{}
	for name, front := range fronts {
		settles(t, front, "b1")
		resp, err := (&http.Client{Timeout: 25 * time.Second}).Get("http://" + front + "/stream") // less than HAProxy's own timeout
		rig.Check(t, err)
		defer resp.Body.Close()
		streams[name] = resp.Body
	}
	s.must(t, "w1", "switchover", "pair")
	follows("switchover", "a1")
	for name, stream := range streams {
		if got, err := io.ReadAll(stream); string(got) != "b1" || os.IsTimeout(err) {
			t.Errorf("%s: a connection to the former active read %q, and ended with %v", name, got, err)
		}
	}
	s.await(t, "w1", "b1 standing by", pair("a1", "b1", "takeover(b1)"))
	s.running["a1"].Signal(syscall.SIGKILL)
	follows("kill", "b1")
}

//go:build process && linux

package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// unprivilegedNginx keeps nginx in the directory of the test, and away from port 80.
const unprivilegedNginx = `pid nginx.pid; error_log stderr; events {}
http {
  access_log off; client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  server { listen 8080; return 200; }
}`

// newGuideSegment has the daemon of the guide, and the long lease of the guide's next section.
func newGuideSegment(t *testing.T) *segment {
	t.Helper()
	rig.Tool(t, "/usr/sbin/nginx", "nginx")
	const guide = "../../../docs/services/daemon.md"
	daemon := rig.Find(t, guide, "(?s)(applications:\n  nginx:.*?)```")
	timing := rig.Find(t, guide, "(?s)applications:\n  nginx:.*?```.*?`(timing: .*?)`")
	here := strings.NewReplacer(`10.0.0.7/"`, `10.77.0.7:8080/"`, "10.0.0.7", "10.77.0.7", "nginx, -g", "nginx, -p, ., -c, nginx.conf, -g")
	s := newSegment(t, here.Replace(daemon+timing))
	rig.Write(t, s.dir, "nginx.conf", unprivilegedNginx, 0o644)
	return s
}

func TestTheDaemonOfTheGuideRuns(t *testing.T) {
	s, pid := newGuideSegment(t), 0
	runsAnew := func(on string) {
		t.Helper()
		former := pid
		s.await(t, "w1", "a new nginx on "+on, func(admin.Status) bool {
			text, _ := os.ReadFile(filepath.Join(s.dir, "nginx.pid")) // it is missing between two
			pid, _ = strconv.Atoi(strings.TrimSpace(string(text)))
			return pid != 0 && pid != former && s.has(t, on, "10.77.0.7")
		})
	}
	s.start(t, "a1", "b1", "w1")
	runsAnew("a1")
	rig.Check(t, syscall.Kill(-pid, syscall.SIGSTOP)) // with its workers
	runsAnew("a1")
	killed := time.Now()
	s.running["a1"].Kill()
	if runsAnew("b1"); time.Since(killed) > 8*time.Second || s.has(t, "a1", "10.77.0.7") {
		t.Errorf("after %v: the successor has waited for the lease, or the address has stayed behind", time.Since(killed))
	}
}

//go:build process

package main

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func TestTheFirstOutputHasACallThatWorks(t *testing.T) {
	t.Parallel()
	b := start(t, t.TempDir(), "--admin", rig.Addr(t))
	hint := regexp.MustCompile(`try: (curl .*)\n`)
	patience.Until(t, "a call to try", func() bool { return hint.MatchString(b.Log.String()) })
	if got := rig.Run(t, "sh", "-c", hint.FindStringSubmatch(b.Log.String())[1]+" -s --noproxy '*'"); strings.TrimSpace(got) != "0" {
		t.Errorf("the call answers %q", got)
	}
}

// TestTheProxiesOfTheManualKeepKeys deposits through each proxy, and reads the same key at the member.
func TestTheProxiesOfTheManualKeepKeys(t *testing.T) {
	t.Parallel()
	const page = "../../docs/entities/entity-calls.md"
	member := start(t, t.TempDir(), "--admin", rig.Addr(t))
	ready(t, member)
	for name, proxy := range map[string]struct {
		before, after string
		command       []string
	}{
		"nginx": {
			"daemon off; master_process off; pid pid; error_log stderr; events {}\nhttp { access_log off; client_body_temp_path t; " +
				"proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;\n", "}",
			[]string{rig.Tool(t, "/usr/sbin/nginx", "nginx"), "-p", ".", "-c", "conf"},
		},
		"haproxy": {"", "", []string{rig.Tool(t, "haproxy", "haproxy"), "-f", "conf"}},
	} {
		front := &bank{addr: rig.Addr(t)}
		text := strings.NewReplacer("127.0.0.1:7400", member.addr, "10.0.0.1:8080", front.addr).Replace(rig.Find(t, page, "(?s)```"+name+"\n(.*?)```"))
		cmd := exec.Command(proxy.command[0], proxy.command[1:]...)
		cmd.Dir = t.TempDir()
		rig.Write(t, cmd.Dir, "conf", proxy.before+text+proxy.after, 0o600)
		rig.Start(t, cmd)
		for _, key := range []string{"ann", "a%2Fb", "a%2F%2Fb", "a%2F..%2Fc", "%2F..%2F..%2F..%2Fd", "100%25", "a%20b%3F", "%C3%A4"} {
			front.deposit(t, name+key, "1", 50)
			if got := member.deposit(t, name+key, "2", 1); got != "51 200" {
				t.Errorf("%s, key %s: %q", name, key, got)
			}
		}
		if got := rig.Run(t, "curl", "-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", front.addr+"/v1/status"); got != "403" {
			t.Errorf("%s answers %s to a request that is no call", name, got)
		}
	}
}

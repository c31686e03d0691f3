//go:build process

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// TestTheDocumentedCertificatesWork runs the commands of docs/operate/security.md and starts members with what they make.
func TestTheDocumentedCertificatesWork(t *testing.T) {
	if _, err := exec.LookPath("openssl"); err != nil {
		t.Skip("needs openssl, whose commands are documented")
	}
	dir := t.TempDir()
	cmd := exec.Command("/bin/sh", "-e", "-c", rig.Find(t, securityPage, "(?s)\n## Use your own CA\n.*?```sh\n(.*?)```"))
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	at := func(name string) string { return filepath.Join(dir, name) }
	s := newSite(t, "fast")
	keys := func(name string) []string {
		return []string{"--tls-cert", at(name + ".pem"), "--tls-key", at(name + ".key"), "--tls-ca", at("ca.pem")}
	}
	s.start(t, "a1", keys("a1")...)
	_, port, _ := strings.Cut(rig.Addr(t), ":")
	s.start(t, "w1", append(keys("w1"), "--admin", "0.0.0.0:"+port)...)
	s.join(t, "b1", dir, append(keys("b1"), "--join", s.addrs["a1"])...) // which asks for the specification
	s.await(t, s.leader(t, "a1"), "a1 active, normal", pair("a1", "b1", "normal"))

	// ann asks w1 from another machine, and a member's certificate opens nothing.
	for name, file := range map[string]string{"ADMIN": "https://127.0.0.1:" + port, "ADMIN_NAME": "w1", "ADMIN_CA": at("ca.pem"), "ADMIN_CERT": at("ann.pem"), "ADMIN_KEY": at("ann.key")} {
		t.Setenv("GENDAC_"+name, file)
	}
	if status, stdout, stderr := gendac(t, "dict", "put", "price", "12"); status != exitOK {
		t.Errorf("ann's entry: %d %s%s", status, stdout, stderr)
	}
	if status, _, stderr := gendac(t, "apply", "-f", s.file); status != exitRun || !strings.Contains(stderr, "certificate ann has operator access, and this needs admin access") {
		t.Errorf("ann's specification: %d %s", status, stderr)
	}
	t.Setenv("GENDAC_ADMIN_CERT", at("a1.pem"))
	t.Setenv("GENDAC_ADMIN_KEY", at("a1.key"))
	if status, _, stderr := gendac(t, "status"); status != exitRun || !strings.Contains(stderr, "certificate a1 gives no access") {
		t.Errorf("a1's status of w1: %d %s", status, stderr)
	}

	// The witness's certificate is not a1's, and a file that is no good keeps what was read.
	status, _, stderr := gendac(t, "node", "-f", s.file, "--name", "a1", "--memory", "--admin", "",
		"--tls-cert", at("w1.pem"), "--tls-key", at("w1.key"), "--tls-ca", at("ca.pem"))
	if status != exitUsage || !strings.Contains(stderr, `names ["w1"] and not member "a1"`) {
		t.Errorf("a1 with w1's certificate: %d %q", status, stderr)
	}
	rig.Check(t, os.WriteFile(at("b1.pem"), []byte("half a fi"), 0o600))
	s.running["b1"].Signal(syscall.SIGHUP)
	s.await(t, "b1", "still linked", func(st admin.Status) bool {
		a, _ := st.Instance("pair/daemon", "a1")
		return st.Leader != "" && a.Role == "active"
	})
}

//go:build process && linux

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/netnstest"
)

// A rack is a pair and its witness, each on a machine with its own processes, mounts, /run and network: agents kill processes by name.
// All have one directory as /mnt.
type rack struct {
	site
	t       *testing.T
	network *netnstest.Network
	dir     string
	first   map[string]*exec.Cmd // process 1
}

// rackPatience is for many shell scripts on a busy machine.
const rackPatience = 90 * time.Second

var rackEnv = []string{"PATH=/usr/sbin:/usr/bin", "GENDAC_CGROUP=off"}

func requires(t *testing.T, what string, err error) {
	t.Helper()
	if err != nil && os.Getenv("CI") == "true" {
		t.Fatalf("this test needs %s: %v", what, err)
	} else if err != nil {
		t.Skipf("this test needs %s: %v", what, err)
	}
}

// newRack takes the applications and groups of the specification, which may merge *slow. With systemd, that is process 1 of a1 and b1.
func newRack(t *testing.T, systemd bool, applications string) *rack {
	t.Helper()
	names := []string{"a1", "b1", "w1"}
	n, err := netnstest.New(names...)
	requires(t, "network namespaces", err)
	t.Cleanup(func() { _ = n.Close() })
	r := &rack{site: site{running: map[string]*process{}}, t: t, network: n, dir: t.TempDir(), first: map[string]*exec.Cmd{}}
	if err := errors.Join(n.Segment(), exec.Command("cp", binary, r.dir).Run()); err != nil {
		t.Fatal(err)
	}
	r.write("cluster.yaml", fmt.Sprintf("cluster: demo\ntiming: {election: 2s, lease: 8s, start_after: 12s, settle: 1m}\n"+
		"x-slow: &slow {start_timeout: 80s, stop_timeout: 80s}\n"+
		"members: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}\n%s", n.Addr("a1"), n.Addr("b1"), n.Addr("w1"), applications))
	for _, name := range names {
		r.boot(name, systemd && name != "w1")
	}
	return r
}

func (r *rack) write(name, text string) {
	r.t.Helper()
	path := filepath.Join(r.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755)); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rack) boot(name string, systemd bool) {
	r.t.Helper()
	argv := []string{"unshare", "--mount-proc", "--uts", "sh", "-ec", `hostname $0; mount --bind "$1" /mnt; mount -t tmpfs run /run; mkdir /run/up
		while :; do sleep 1000 & wait; done`, name, r.dir}
	attr, up := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID, Pdeathsig: syscall.SIGKILL}, "/run/up"
	if systemd {
		argv, up = []string{"unshare", "--cgroup", "--uts", "--ipc", "sh", "../../packaging/testdata/boot", r.t.TempDir(), r.dir}, "/.upper"
		attr.UseCgroupFD, attr.CgroupFD = true, int(r.controlGroup().Fd())
	}
	argv = r.network.Command(name, argv...)
	var log strings.Builder
	first := exec.Command(argv[0], argv[1:]...)
	first.SysProcAttr, first.Env, first.Stdout, first.Stderr = attr, rackEnv, &log, &log
	if err := first.Start(); err != nil {
		r.t.Fatal(err)
	}
	r.first[name] = first
	r.t.Cleanup(func() {
		_ = first.Process.Kill() // and with it everything on the machine
		if p := r.running[name]; p != nil {
			_ = p.Wait()
			log.WriteString(p.log.String())
		}
		if _ = first.Wait(); r.t.Failed() {
			r.t.Logf("%s:\n%s", name, &log)
		}
	})
	r.until(name+" has its own files", func() error { // before that, a command would act on the real machine
		_, err := os.Stat(fmt.Sprintf("/proc/%d/root%s", first.Process.Pid, up))
		return err
	})
	if systemd {
		r.sees(name, "systemctl is-system-running", "running")
	}
}

// controlGroup makes one below that of the test.
func (r *rack) controlGroup() *os.File {
	own, err := exec.Command("sh", "-ec", `at=$(findmnt -nf -t cgroup2 -o TARGET); printf %s "$at$(sed -n 's/^0:://p' /proc/self/cgroup)"`).Output()
	requires(r.t, "cgroup v2", err)
	dir, err := os.MkdirTemp(string(own), "gendac-test")
	requires(r.t, "a control group of its own", err)
	group, err := os.Open(dir)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() {
		group.Close()
		var groups []string
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				groups = append(groups, path)
			}
			return nil
		})
		for _, path := range slices.Backward(groups) {
			r.until("the control group is removed", func() error { return os.Remove(path) })
		}
	})
	return group
}

func (r *rack) command(name, script string) *exec.Cmd {
	cmd := exec.Command("nsenter", "--target", strconv.Itoa(r.first[name].Process.Pid), "--all", "--root", "--wdns=/", "sh", "-ec", script)
	cmd.Env = rackEnv
	return cmd
}

// sh runs a script on a machine.
func (r *rack) sh(name, script string) string {
	r.t.Helper()
	out, err := r.command(name, script).CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s: %s: %v\n%s", name, script, err, out)
	}
	return strings.TrimSpace(string(out))
}

// sees waits until the output of a script matches a regular expression.
func (r *rack) sees(name, script, want string) {
	r.t.Helper()
	r.until(name+": "+script, func() error {
		if out, _ := r.command(name, script).CombinedOutput(); !regexp.MustCompile(want).MatchString(strings.TrimSpace(string(out))) {
			return fmt.Errorf("got %q, want %q", out, want)
		}
		return nil
	})
}

func (r *rack) until(what string, try func() error) {
	r.t.Helper()
	for deadline := time.Now().Add(rackPatience); ; time.Sleep(100 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			r.t.Fatalf("%s: %v", what, err)
		}
	}
}

// start starts members. The process id of each is in its /run/member. A shell stays between, since nsenter stops when its child does.
func (r *rack) start(names ...string) {
	r.t.Helper()
	for _, name := range names {
		p := &process{admin: "unix:" + filepath.Join(r.dir, name+".sock")}
		p.Cmd = r.command(name, fmt.Sprintf(
			"/mnt/gendac node -f /mnt/cluster.yaml --name %s --admin unix:/mnt/%[1]s.sock --memory & echo $! >/run/member; wait", name))
		p.Stderr = &p.log
		if err := p.Start(); err != nil {
			r.t.Fatal(err)
		}
		r.running[name] = p
	}
}

func (r *rack) status(what string, holds func(admin.Status) bool) {
	r.t.Helper()
	r.until(what, func() error {
		s, err := admin.Client{Addr: r.running["w1"].admin}.Status(r.t.Context())
		if err == nil && !holds(s) {
			err = fmt.Errorf("%+v", s)
		}
		return err
	})
}

// plays waits until a member runs a unit in a role.
func (r *rack) plays(name, role string, units ...string) {
	r.t.Helper()
	for _, unit := range units {
		r.playsAs(name, role, unit, unit)
	}
}

func (r *rack) playsAs(name, role, unit, application string) {
	r.t.Helper()
	r.status(name+" is "+role+" for "+unit, func(s admin.Status) bool {
		i, _ := s.Instance(unit+"/"+application, name)
		return i.Role == role && i.Phase == "running"
	})
}

// complains waits until the status has an error with this text.
func (r *rack) complains(text string) {
	r.t.Helper()
	r.status("the error "+text, func(s admin.Status) bool { return strings.Contains(fmt.Sprintf("%+v", s), text) })
}

func (r *rack) switchOver(unit string) {
	r.t.Helper()
	r.sh("w1", fmt.Sprintf("/mnt/gendac switchover %s --admin unix:/mnt/w1.sock --wait %v", unit, rackPatience))
}

// confirmStops ends the release time of a member that is lost, once its lease is over.
func (r *rack) confirmStops(name string, units ...string) {
	r.t.Helper()
	for _, unit := range units {
		command := fmt.Sprintf("gendac confirm-stopped %s %s", unit, name)
		r.complains(command)
		r.sh("w1", "/mnt/"+command+" --admin unix:/mnt/w1.sock")
	}
}

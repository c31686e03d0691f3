//go:build process && linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
)

// A rack is a pair and its witness, each on a machine with its own processes, mounts, /run and network: agents kill processes by name.
// All have one directory as /mnt.
type rack struct {
	running map[string]*noderig.Member
	t       *testing.T
	network *netnstest.Network
	dir     string
	first   map[string]*rig.Process // process 1
	pids    sync.Map                // the id of each process 1, for other goroutines
}

// rackPatience is for many shell scripts on a busy machine.
const rackPatience = 90 * time.Second

var rackWait = rig.Patience{Within: rackPatience, Every: 100 * time.Millisecond}

var rackEnv = []string{"PATH=/usr/sbin:/usr/bin", "GENDAC_CGROUP=off", rig.SecretVariable}

// newRack takes the applications and groups of the specification, which may merge *slow. With systemd, that is process 1 of a1 and b1.
func newRack(t *testing.T, systemd bool, applications string) *rack {
	t.Helper()
	names := []string{"a1", "b1", "w1"}
	n := rig.Network(t, names...)
	r := &rack{running: map[string]*noderig.Member{}, t: t, network: n, dir: t.TempDir(), first: map[string]*rig.Process{}}
	rig.Check(t, n.Segment())
	rig.Run(t, "cp", binary, r.dir)
	r.write("cluster.yaml", fmt.Sprintf("cluster: demo\ntiming: {election: 2s, lease: 8s, start_after: 12s, settle: 1m}\n"+
		"x-slow: &slow {start_timeout: 80s, stop_timeout: 80s}\n"+
		"members: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}\n%s", n.Addr("a1"), n.Addr("b1"), n.Addr("w1"), applications))
	for _, name := range names {
		r.boot(name, systemd && name != "w1")
	}
	return r
}

func (r *rack) write(name, text string) { rig.Write(r.t, r.dir, name, text, 0o755) }

func (r *rack) boot(name string, systemd bool) {
	r.t.Helper()
	argv := []string{"unshare", "--mount-proc", "--uts", "sh", "-ec", `hostname $0; mount --bind "$1" /mnt; mount -t tmpfs run /run; mkdir /run/up
		while :; do sleep 1000 & wait; done`, name, r.dir}
	attr, up := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}, "/run/up"
	if systemd {
		argv, up = []string{"unshare", "--cgroup", "--uts", "--ipc", "sh", "../../packaging/testdata/boot", r.t.TempDir(), r.dir}, "/.upper"
		attr.UseCgroupFD, attr.CgroupFD = true, rig.ControlGroup(r.t)
	}
	argv = r.network.Command(name, argv...)
	first := exec.Command(argv[0], argv[1:]...)
	first.SysProcAttr, first.Env = attr, rackEnv
	r.first[name] = rig.Start(r.t, first)
	r.pids.Store(name, first.Process.Pid)
	rackWait.Succeeds(r.t, name+" has its own files", func() error { // before that, a command would act on the real machine
		_, err := os.Stat(fmt.Sprintf("/proc/%d/root%s", first.Process.Pid, up))
		return err
	})
	if systemd {
		r.sees(name, "systemctl is-system-running", "running")
	}
}

func (r *rack) command(name, script string) *exec.Cmd {
	cmd := exec.Command("nsenter", "--target", strconv.Itoa(r.first[name].Process.Pid), "--all", "--root", "--wdns=/", "sh", "-ec", script)
	cmd.Env = rackEnv
	return cmd
}

// sh runs a script on a machine.
func (r *rack) sh(name, script string) string {
	r.t.Helper()
	return strings.TrimSpace(rig.Output(r.t, r.command(name, script)))
}

// sees waits until the output of a script matches a regular expression.
func (r *rack) sees(name, script, want string) {
	r.t.Helper()
	rackWait.Await(r.t, name+": "+script+" prints "+want, func() (any, bool) {
		out, _ := r.command(name, script).CombinedOutput()
		return string(out), regexp.MustCompile(want).MatchString(strings.TrimSpace(string(out)))
	})
}

// start starts members. The process id of each is in its /run/member. A shell stays between, since nsenter stops when its child does.
func (r *rack) start(names ...string) {
	r.t.Helper()
	for _, name := range names {
		script := fmt.Sprintf("/mnt/gendac node -f /mnt/cluster.yaml --name %s --admin unix:/mnt/%[1]s.sock --memory & echo $! >/run/member; wait", name)
		r.running[name] = &noderig.Member{Process: rig.Start(r.t, r.command(name, script)), Admin: "unix:" + filepath.Join(r.dir, name+".sock")}
		r.t.Cleanup(r.first[name].Kill) // the machine first: it cannot end unless nsenter is there to collect its shell
	}
}

// plays waits until a member runs instances in a role. The name of a unit stands for its application of the same name.
func (r *rack) plays(name, role string, instances ...string) {
	r.t.Helper()
	for _, instance := range instances {
		if !strings.Contains(instance, "/") {
			instance += "/" + instance
		}
		r.running["w1"].Await(r.t, rackWait, name+" is "+role+" for "+instance, func(s admin.Status) bool { return runsAs(s, instance, name, role) })
	}
}

// complains waits until the status has an error with this text.
func (r *rack) complains(text string) {
	r.t.Helper()
	r.running["w1"].Await(r.t, rackWait, "the error "+text, func(s admin.Status) bool { return strings.Contains(fmt.Sprintf("%+v", s), text) })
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

//go:build process && linux

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// The command leaves a process behind that no guard finds. Its on_stop is slow, so a guard that systemd kills never finishes it.
const served = longLease + `
cluster: demo
members:
  a1: {addr: "127.0.0.1:7101"}
  b1: {addr: "127.0.0.1:7102"}
  w1: {addr: "127.0.0.1:7103", witness: true}
applications:
  till:
    command: [bash, -c, 'setsid sleep 1000 200>&- >&- 2>&- & echo $! >/tmp/stray.$GENDAC_MEMBER; echo up $GENDAC_MEMBER >>/tmp/acts; exec sleep 1000']
    on_stop: [sh, -c, 'sleep 0.3; echo down $GENDAC_MEMBER >>/tmp/acts']
    stop_timeout: 30s
groups:
  - {name: till, members: [a1, b1], pair: {active: [till]}}
`

// A machine is a test root in which a real systemd runs. Its host name is a1.
type machine struct{ *space }

func boot(t *testing.T) machine {
	needNamespaces(t)
	rig.Need(t, "Debian with its package systemd", exec.Command("ls", "/usr/lib/systemd/systemd", "/usr/bin/dpkg").Run())
	shared := t.TempDir()
	rig.Check(t, artifacts{"gendac.deb": built(t)["gendac"+suffix+".deb"], "cluster.yaml": []byte(served)}.write(shared))
	t.Cleanup(func() {
		if log, _ := os.ReadFile(filepath.Join(shared, "log")); t.Failed() {
			t.Logf("the services wrote:\n%s", log)
		}
	})
	cmd := exec.Command("unshare", "--cgroup", "--net", "--uts", "--ipc", "sh", "testdata/boot", t.TempDir(), shared)
	cmd.Env = []string{"PATH=/usr/sbin:/usr/bin", "TMPDIR=/tmp"}
	m := machine{newSpace(t, cmd, syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: rig.ControlGroup(t)})}
	m.await("running", "systemctl", "is-system-running")
	return m
}

func (m machine) sh(script string) string {
	m.t.Helper()
	return m.run("sh", "-exc", script)
}

func (m machine) awaitUnit(property, want string) {
	m.t.Helper()
	m.await(want, "systemctl", "show", "--value", "--property", property, "gendac.service")
}

func TestTheDebianPackageUnderARealSystemd(t *testing.T) {
	t.Parallel()
	m := boot(t)
	m.sh(`dpkg --install /mnt/gendac.deb
		cp /mnt/cluster.yaml /etc/gendac/
		(umask 077; echo GENDAC_SECRET=$(head -c 24 /dev/urandom | base64) > /etc/gendac/secret.env)
		install -D -m 644 -t /etc/systemd/system/gendac.service.d /usr/share/gendac/examples/watchdog.conf
		systemctl enable --now gendac`)
	if said := m.sh("systemd-analyze verify gendac.service gendac.socket 2>&1"); said != "" {
		t.Errorf("systemd-analyze: %s", said)
	}
	pid := m.sh("systemctl show --value --property MainPID gendac")
	time.Sleep(4 * time.Second) // longer than the watchdog's timeout, without a majority
	m.awaitUnit("MainPID", "^"+pid+"$")
	m.awaitUnit("StatusText", "^no role$")

	m.sh(`for name in b1 w1; do
		systemd-run --uid gendac --service-type notify --property EnvironmentFile=/etc/gendac/secret.env \
			gendac node -f /etc/gendac/cluster.yaml --name $name --data /tmp/$name --admin unix:/tmp/$name.sock
	done`)
	m.failsOverAfter("KILL")
	m.failsOverAfter("STOP")
	m.upgrades()
	m.startsByItsSocket()
	m.sh(`dpkg --purge gendac
		test ! -e /usr/bin/gendac -a ! -e /etc/default/gendac -a -d /var/lib/gendac/demo/a1
		test -z "$(find /etc/systemd -type l)"`)
	m.awaitUnit("ActiveState", "^inactive$")
}

// failsOverAfter sends a signal to the active member. The guards must clean up, and prove the death long before the lease ends.
func (m machine) failsOverAfter(signal string) {
	m.t.Log("SIG" + signal)
	m.sh("gendac ready --wait 30s; for name in b1 w1; do gendac ready --wait 30s --admin unix:/tmp/$name.sock; done")
	m.await("done", "gendac", "move", "till", "a1")
	m.awaitUnit("StatusText", `^till active, epoch [1-9]\d*$`)
	m.await("up a1$", "cat", "/tmp/acts")
	m.sh("kill -0 $(cat /tmp/stray.a1); rm /tmp/acts; kill -" + signal + " $(systemctl show --value --property MainPID gendac)")
	m.await("^down a1\nup b1$", "cat", "/tmp/acts")
	m.awaitUnit("StatusText", "^till standby")
	m.sh("test ! -e /proc/$(cat /tmp/stray.a1)")
}

// upgrades installs the package again. The member goes on running, and its settings stay.
func (m machine) upgrades() {
	m.sh(`echo 'GENDAC_FLAGS=--file /etc/gendac/cluster.yaml --log-format json' >>/etc/default/gendac
		before=$(systemctl show --property MainPID gendac)
		dpkg --install /mnt/gendac.deb
		systemctl reload gendac
		test "$before" = "$(systemctl show --property MainPID gendac)"
		systemctl stop gendac`)
	m.awaitUnit("Result", "^success$")
}

func (m machine) startsByItsSocket() {
	m.sh(`systemctl enable --now gendac.socket
		setpriv --reuid nobody --regid gendac --clear-groups gendac ready --wait 30s
		grep '"msg":"running"' /mnt/log
		systemctl restart gendac
		gendac ready --wait 30s`)
	if _, err := m.exec("gendac", "stop"); err == nil || !strings.Contains(err.Error(), "systemctl stop gendac.socket") {
		m.t.Errorf("gendac stop: %v", err)
	}
}

//go:build process

package tests

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

func TestTheProgramForSystemdRuns(t *testing.T) {
	dir := t.TempDir()
	flags := strings.NewReplacer("${GENDAC_NAME}", "a1", "group gendac", "group "+strconv.Itoa(os.Getgid()), "$GENDAC_FLAGS", "--bind "+rig.Addr(t)).
		Replace(rig.Find(t, "start/installing.md", "ExecStart=/usr/local/bin/bank (.*)"))
	notices, err := net.ListenPacket("unixgram", filepath.Join(dir, "n"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = notices.Close() }()
	cmd := exec.Command(rig.Program(t, module+"/examples/failover"), strings.Fields(flags)...)
	cmd.Dir = dir
	cmd.Env = []string{"NOTIFY_SOCKET=" + notices.LocalAddr().String(), "RUNTIME_DIRECTORY=" + dir, "WATCHDOG_USEC=1000000", "STATE_DIRECTORY=" + t.TempDir()}
	member := rig.Start(t, cmd)
	rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}.Succeeds(t, "gendac bootstrap", func() error {
		_, err := admin.Client{Addr: admin.UnixPrefix + filepath.Join(dir, "admin.sock")}.Bootstrap(t.Context())
		return err
	})
	rig.Check(t, notices.SetReadDeadline(time.Now().Add(time.Minute)))
	heard, notice := "", make([]byte, 1024)
	for _, want := range []string{"READY=1", "STATUS=billing active, epoch ", "WATCHDOG=1"} {
		for !strings.Contains(heard, want) {
			n, _, err := notices.ReadFrom(notice)
			if err != nil {
				t.Fatalf("no %s in %s: %v", want, heard, err)
			}
			heard += string(notice[:n]) + "\n"
		}
	}
	if err := errors.Join(member.Process.Signal(syscall.SIGTERM), member.Wait()); err != nil {
		t.Errorf("after SIGTERM: %v", err)
	}
}

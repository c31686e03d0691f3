//go:build process

package tests

import (
	"errors"
	"net"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

func TestTheProgramForSystemdRuns(t *testing.T) {
	program := buildProgram(t, codeBlock(readFile(t, "start/installing.md"), "go", ""),
		`{cluster: shop, members: {a1: {addr: "127.0.0.1:1"}}, applications: {till: {}}, groups: [{name: till, run: [till]}]}`)
	dir := filepath.Dir(program)
	notices, err := net.ListenPacket("unixgram", filepath.Join(dir, "n"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = notices.Close() }()
	cmd := exec.Command(program, "cluster.yaml", "a1")
	cmd.Dir = dir
	cmd.Env = []string{"NOTIFY_SOCKET=" + notices.LocalAddr().String(), "WATCHDOG_USEC=1000000", "STATE_DIRECTORY=" + t.TempDir()}
	member := rig.Start(t, cmd)
	rig.Check(t, notices.SetReadDeadline(time.Now().Add(time.Minute)))
	heard, notice := "", make([]byte, 1024)
	for _, want := range []string{"READY=1", "STATUS=till active, epoch ", "WATCHDOG=1"} {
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

package procguard

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/gendac/gendac/actors/internal/listener"
)

// noteListener opens a socket, and stores its record.
func noteListener(t *testing.T, dir, instance string, guard int) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	for _, socket := range listener.All() {
		if socket.Addr.String() != l.Addr().String() {
			continue
		}
		if err := (SocketNote{instance, socket, guard}).Store(dir); err != nil {
			t.Fatal(err)
		}
	}
	return l
}

func TestAWatchReportsEachSurvivorOfTheFormerProcessOnce(t *testing.T) {
	dir, program := filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "osproc-guard")
	if err := os.Symlink("/bin/sh", program); err != nil {
		t.Fatal(err)
	}
	guard := exec.Command(program, "-c", "echo; read line")
	input, _ := guard.StdinPipe()
	output, _ := guard.StdoutPipe()
	if err := guard.Start(); err != nil {
		t.Fatal(err)
	}
	defer input.Close()
	if _, err := output.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	noteListener(t, dir, "early", 0)
	noteListener(t, dir, "late", guard.Process.Pid)
	noteListener(t, dir, "closed", 0).Close()
	next := WatchSurvivors(dir)
	noteListener(t, dir, "of the present process", 0)
	if found := next(); len(found) != 1 || found[0].Instance != "early" {
		t.Errorf("at first it finds %v", found)
	}

	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	lowered := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max})
	found := next()
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil || lowered != nil || len(found) > 0 {
		t.Fatalf("without descriptors it finds %v: %v, %v", found, lowered, err)
	}

	input.Close()
	_ = guard.Wait()
	if found := next(); len(found) != 1 || found[0].Instance != "late" {
		t.Errorf("after the guard's end it finds %v", found)
	}
}

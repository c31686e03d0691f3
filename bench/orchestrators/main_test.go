//go:build orchestrators && linux

package orchestrators

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"
)

// TestMain insists on namespaces: the servers use fixed ports, must reach no network, and leave processes behind.
func TestMain(m *testing.M) {
	addrs, err := net.InterfaceAddrs()
	if err != nil || len(addrs) > 0 || os.Getpid() != 1 || exec.Command("ip", "link", "set", "lo", "up").Run() != nil {
		fmt.Println("these tests need new network and PID namespaces: see the package's documentation")
		os.Exit(2)
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.WriteFile(path, []byte(text), 0o644))
}

func run(t *testing.T, argv ...string) {
	t.Helper()
	if out, err := exec.Command(argv[0], argv[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", argv, err, out)
	}
}

// serve runs a program until the test ends.
func serve(t *testing.T, argv ...string) *os.Process {
	t.Helper()
	var log bytes.Buffer
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &log, &log, time.Second
	must(t, cmd.Start())
	t.Cleanup(func() {
		if _ = cmd.Wait(); t.Failed() {
			t.Logf("%s:\n%s", argv[0], log.Bytes()[max(0, log.Len()-1500):])
		}
	})
	return cmd.Process
}

// await waits until look matches a pattern, and returns the last group of the match.
func await(t *testing.T, pattern string, look func() string) string {
	t.Helper()
	for began := time.Now(); ; time.Sleep(500 * time.Millisecond) {
		got := look()
		if match := regexp.MustCompile(pattern).FindStringSubmatch(got); match != nil {
			return match[len(match)-1]
		}
		if time.Since(began) > 90*time.Second {
			t.Fatalf("want %s, got %.2000s", pattern, got)
		}
	}
}

package bench

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
)

const idlePair = `
cluster: idle
timing: {%s}
members: {a1: {addr: "127.0.0.1:%d"}, b1: {addr: "127.0.0.1:%d"}, w1: {addr: "127.0.0.1:%d", witness: true}}
applications: {nothing: {command: [sleep, "100000"]}}
groups: [{name: pair, members: [a1, b1], pair: {active: [nothing]}}]
`

// BenchmarkIdlePair measures three processes of gendac node that have nothing to do. An iteration is a second. Each figure is that of the
// member for which it is highest. Processor time and private memory include its guards.
//
//	go test ./bench -run - -bench IdlePair -benchtime 60x
func BenchmarkIdlePair(b *testing.B) {
	program := filepath.Join(b.TempDir(), "gendac")
	build := exec.Command("env", "CGO_ENABLED=0", "go", "build", "-trimpath", "-o", program, "../cluster/cmd/gendac")
	if out, err := build.CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	b.Run("default", func(b *testing.B) { idle(b, startPair(b, program, "", false)) })
	b.Run("watched", func(b *testing.B) { idle(b, startPair(b, program, "", true)) })
	b.Run("quick", func(b *testing.B) { idle(b, startPair(b, program, "heartbeat: 50ms", false)) })
	b.Run("slow", func(b *testing.B) {
		idle(b, startPair(b, program, "heartbeat: 250ms, election: 2s, lease: 4s, start_after: 5s", false))
	})
}

type idleMember struct {
	pid, admin string
	metrics    string // empty: nobody watches it
}

func startPair(b *testing.B, program, timing string, watched bool) (members []idleMember) {
	b.Helper()
	ports, err := porttest.Free(9)
	if err != nil {
		b.Fatal(err)
	}
	file := filepath.Join(b.TempDir(), "cluster.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, idlePair, timing, ports[0], ports[1], ports[2]), 0o600); err != nil {
		b.Fatal(err)
	}
	for i, name := range []string{"a1", "b1", "w1"} {
		m := idleMember{admin: fmt.Sprint("127.0.0.1:", ports[3+i])}
		if watched {
			m.metrics = fmt.Sprint("127.0.0.1:", ports[6+i])
		}
		cmd := exec.CommandContext(b.Context(), program, "node", "-f", file, "--name", name, "--data", b.TempDir(), "--admin", m.admin, "--metrics", m.metrics)
		if err := cmd.Start(); err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = cmd.Wait() })
		m.pid = strconv.Itoa(cmd.Process.Pid)
		members = append(members, m)
	}
	return members
}

// idle keeps the page of each watched member open, and scrapes that member once a second.
func idle(b *testing.B, members []idleMember) {
	b.Helper()
	for _, m := range members {
		if m.metrics != "" {
			time.AfterFunc(3*time.Second, func() { download(b, m.admin+"/ui/overview?live") })
		}
	}
	time.Sleep(10 * time.Second) // for the work of the start to end
	const runtime = `^(\d+)`     // in nanoseconds
	before := map[string]float64{}
	for _, m := range members {
		before[m.pid] = sumOf(b, withGuards(b, m.pid), "task/*/schedstat", runtime)
	}
	for b.Loop() {
		time.Sleep(time.Second)
		for _, m := range members {
			if m.metrics != "" {
				download(b, m.metrics+"/metrics")
			}
		}
	}
	var cpu, private, resident float64
	for _, m := range members {
		cpu = max(cpu, sumOf(b, withGuards(b, m.pid), "task/*/schedstat", runtime)-before[m.pid])
		private = max(private, sumOf(b, withGuards(b, m.pid), "status", `RssAnon:\s*(\d+)`))
		resident = max(resident, sumOf(b, []string{m.pid}, "status", `VmRSS:\s*(\d+)`))
	}
	download(b, members[0].admin+"/active/pair") // a pair that does not run costs less
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(100*cpu/float64(b.Elapsed()), "%-of-a-core")
	b.ReportMetric(private*1024/1e6, "MB-private")
	b.ReportMetric(resident*1024/1e6, "MB-resident")
}

func download(b *testing.B, address string) {
	b.Helper()
	answer, err := (&http.Client{Timeout: time.Hour}).Get("http://" + address)
	if err != nil || answer.StatusCode != http.StatusOK {
		b.Errorf("%s: %v, %v", address, answer, err)
		return
	}
	defer answer.Body.Close()
	_, _ = io.Copy(io.Discard, answer.Body) // a page ends with its member
}

func withGuards(b *testing.B, pid string) []string {
	b.Helper()
	children, err := exec.Command("pgrep", "-P", pid).Output()
	if err != nil {
		b.Fatalf("pgrep finds no guard of %s: %v", pid, err)
	}
	return append(strings.Fields(string(children)), pid)
}

// sumOf adds up a number in files of /proc/PID.
func sumOf(b *testing.B, pids []string, files, number string) (sum float64) {
	b.Helper()
	for _, pid := range pids {
		paths, _ := filepath.Glob("/proc/" + pid + "/" + files) // the pattern is well formed
		for _, path := range paths {
			text, err := os.ReadFile(path)
			found := regexp.MustCompile(number).FindSubmatch(text)
			if found == nil {
				b.Fatalf("%s lacks %s (%v)", path, number, err)
			}
			n, _ := strconv.ParseFloat(string(found[1]), 64) // these are digits
			sum += n
		}
	}
	return sum
}

//go:build process

package tests

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/bench/rig/netnstest"
)

// tutorialStep matches a file, a console session, or a comment that stands for what the prose asks of the reader.
var tutorialStep = regexp.MustCompile("(?s)Save this as `([^`]+)`:\n\n```go\n(.*?)```|```console\n(.*?)```|<!-- (kill the first|restart each|stop all) -->")

// A reader follows the tutorial in a network namespace, so that its ports are free.
type reader struct {
	t       *testing.T
	dir     string
	env     []string
	network *netnstest.Network
	banks   []*rig.Process
}

var readersPatience = rig.Patience{Within: 2 * time.Minute, Every: 200 * time.Millisecond}

func (r *reader) command(line string) *exec.Cmd {
	argv := r.network.Command("laptop", "sh", "-c", line)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Env = r.dir, r.env
	return cmd
}

func (r *reader) start(line string) {
	r.banks = append(r.banks, rig.Start(r.t, r.command("exec "+line)))
}

func (r *reader) awaitReady() {
	for _, bank := range r.banks {
		readersPatience.Until(r.t, "a process is ready", func() bool { return strings.Contains(bank.Log.String(), "msg=ready") })
	}
}

func (r *reader) stopFirst(signal syscall.Signal) {
	r.banks[0].Signal(signal)
	if status := r.banks[0].Exit(time.Minute); signal == syscall.SIGINT && status != 0 {
		r.t.Fatalf("exit status %d after Ctrl-C", status)
	}
	r.banks = r.banks[1:]
}

// enter repeats a call until it prints what the page shows. Those that change something have ids.
func (r *reader) enter(line, output string) {
	switch {
	case strings.HasPrefix(line, "./bank"):
		r.start(line)
	case strings.HasPrefix(line, "consul"):
		rig.Start(r.t, r.command("exec "+line))
		readersPatience.Succeeds(r.t, "Consul has a leader", func() error { return r.command("consul kv put up 1").Run() })
	case strings.HasPrefix(line, "go "):
		rig.Output(r.t, r.command(line))
	default:
		r.awaitReady()
		shown := regexp.MustCompile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(output), `\.\.\.`, ".*") + "$")
		readersPatience.Await(r.t, line+" prints "+output, func() (any, bool) {
			out, err := r.command(line).Output()
			return fmt.Sprint(string(out), err), err == nil && shown.Match(out)
		})
	}
}

func (r *reader) do(what string) {
	r.awaitReady()
	if what == "kill the first" {
		r.stopFirst(syscall.SIGKILL)
		return
	}
	for range len(r.banks) {
		if r.stopFirst(syscall.SIGINT); what == "restart each" {
			r.start("./bank")
			r.awaitReady()
		}
	}
}

func TestTheTutorialRuns(t *testing.T) {
	t.Parallel()
	consul, err := consultest.Find()
	rig.Need(t, "consul", err)
	rig.Tool(t, "curl", "curl")
	r := &reader{t: t, dir: t.TempDir(), network: rig.Network(t, "laptop")}
	bin, runtime := t.TempDir(), filepath.Join(r.dir, "run")
	rig.Check(t, os.Symlink(consul, filepath.Join(bin, "consul")))
	rig.Check(t, os.Symlink(rig.Program(t, rig.Command), filepath.Join(bin, "gendac")))
	r.env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "STATE_DIRECTORY="+filepath.Join(r.dir, "state"), "RUNTIME_DIRECTORY="+runtime,
		"GENDAC_ADMIN=unix:"+runtime+"/admin.sock", "GOFLAGS="+os.Getenv("GOFLAGS")+" -mod=mod -ldflags=-s", "GOPROXY=off", "no_proxy=*", "CONSUL_HTTP_ADDR=")
	_, requirements, _ := strings.Cut(readFile(t, "../go.mod"), "\n")
	rig.Write(t, r.dir, "go.sum", readFile(t, "../go.sum"), 0o600)
	rig.Write(t, r.dir, "go.mod", fmt.Sprintf("module example.com/bank\n%s\nrequire %s v0.0.0\nreplace %[2]s => %s\n", requirements, module, rig.Must(filepath.Abs(".."))), 0o600)

	for _, step := range tutorialStep.FindAllStringSubmatch(readFile(t, "start/tutorial.md"), -1) {
		switch file, code, session, prose := step[1], step[2], step[3], step[4]; {
		case file != "":
			rig.Write(t, r.dir, file, code, 0o600)
		case prose != "":
			r.do(prose)
		default:
			for _, entry := range strings.Split(session, "$ ")[1:] {
				line, output, _ := strings.Cut(entry, "\n")
				r.enter(line, output)
			}
		}
	}
	if len(r.banks) != 4 {
		t.Errorf("%d processes run at the end, want three servers and a worker", len(r.banks))
	}
}

//go:build process && linux

package compat

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// TestProgramsOfTheFirstReleaseRun builds that release's examples and guide against the work tree, and runs them.
func TestProgramsOfTheFirstReleaseRun(t *testing.T) {
	bin := buildPrograms(t, source(t, first))
	for name, want := range map[string]string{
		"counter": "count 7 <nil>", "doorlock": "the door is open", "tree": "stock up, incarnation 2", "tickets": "ticket 5 for guest 5",
		"dictionary": "no acknowledged write is lost", "pair": "takeover",
		"guide1": "2 <nil>", "guide2": "2 <nil>", "guide3": "state timeout: open -> locked", "guide4": "stock up, incarnation 2",
		"guide7.test": "--- PASS: TestAServerThatIsLeftAloneEnds", "gdict.test": "--- PASS: ExampleOf",
	} {
		t.Run(name, func(t *testing.T) {
			var args []string
			if strings.HasSuffix(name, ".test") {
				args = []string{"-test.v"}
			}
			contains(t, run(t, t.TempDir(), filepath.Join(bin, name), args...), want)
		})
	}
	t.Run("hello", func(t *testing.T) {
		hello := rig.Talk(t, command(t, bin, "./hello"))
		contains(t, hello.Line(patience), "solo is active: normal, epoch ")
		hello.Signal(syscall.SIGINT)
		contains(t, hello.Line(patience), "solo stops, epoch ")
		rig.Check(t, hello.Wait())
	})
}

var goBlock = regexp.MustCompile("(?ms)^```go\n(.*?)^```$")

// buildPrograms shows the programs to the compiler as packages under ./old, and returns the directory of the binaries.
func buildPrograms(t *testing.T, release string) string {
	dir, overlay := t.TempDir(), map[string]string{}
	add := func(name, text string) {
		overlay[abs(t, "old", name)] = rig.Write(t, dir, fmt.Sprint(len(overlay), ".go"), text, 0o600)
	}
	edits := strings.NewReplacer(
		"127.0.0.1:7101", rig.Addr(t), // today's hello uses that port
		// Two examples rely on behaviour that 0969cec changed. They are edited as docs/reference/compatibility.md says.
		"first.Epoch != 1", "first.Epoch < 1", // pair
		`system.Root, props, ""`, `system.Root.Copy().WithGuardian(actor.DefaultSupervisorStrategy()), props, ""`, // counter
	)
	examples, err := filepath.Glob(filepath.Join(release, "examples", "*", "*.go"))
	rig.Check(t, err)
	for _, file := range examples {
		if !strings.HasSuffix(file, "_test.go") {
			add(strings.TrimPrefix(file, release+"/examples/"), edits.Replace(rig.Read(t, file)))
		}
	}
	for i, section := range strings.Split(rig.Read(t, release, "docs", "guide-behaviours.md"), "\n## ") {
		var code string
		for _, block := range goBlock.FindAllStringSubmatch(section, -1) {
			code += block[1]
		}
		if strings.Contains(code, "func main()") {
			add(fmt.Sprintf("guide%d/main.go", i), code)
		} else if code != "" {
			add(fmt.Sprintf("guide%d/main_test.go", i), code)
		}
	}
	add("gdict/example_test.go", rig.Read(t, release, "gdict", "example_test.go"))
	list := rig.Write(t, dir, "overlay.json", string(rig.Must(json.Marshal(map[string]any{"Replace": overlay}))), 0o600)
	run(t, ".", "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-overlay", list, "-o", dir, "./old/...")
	run(t, ".", "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", list, "-o", dir, "./old/guide7", "./old/gdict")
	return dir
}

// TestTheFirstCommandLineControlsTodaysMembers uses every route of that release.
//
//check:release it builds an earlier release
func TestTheFirstCommandLineControlsTodaysMembers(t *testing.T) {
	t.Parallel()
	gendac(t, first) // not while members run
	c := newCluster(t)
	c.write("cluster.yaml", fmt.Sprintf("cluster: routes\nmembers: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}", rig.Addr(t), rig.Addr(t), rig.Addr(t))+pairOfAB)
	c.start(head, names...)
	_, epoch := c.settled(0)
	watched := rig.Talk(t, c.client(first, "a", "dict watch k/ --every --json"))
	contains(t, watched.Line(patience), "synced")
	for _, step := range []struct {
		line   string
		status int
		want   string
	}{
		{"status", 0, `pair/service +. +active +running`},
		{"dict put k/1 one", 0, ``},
		{"dict cas k/2 two --rev 0", 0, ``},
		{"dict cas k/2 again --rev 0", 4, `k/2`},
		{"dict get k/2 --read linearizable", 0, `^two\n?$`},
		{"dict list --keys", 0, `^k/1\nk/2\n$`},
		{"dict list k/ --reverse --limit 1 --keys", 0, `^k/2\n$`},
		{"dict export backup", 0, `2 entries`},
		{"dict del k/1 --rev 1", 4, `k/1`},
		{"dict del k/1", 0, ``},
		{"dict get k/1", 3, `k/1`},
		{"dict del --prefix k/", 0, `1`},
		{"dict import backup", 0, `2`},
		{"dict list k/", 0, `(?s)one.*two`},
		{"switchover none", 1, `unknown group`},
		{"switchover pair --wait 1m", 0, ``},
		{"group list", 0, `gendac.cluster`},
		{"group transfer gendac.cluster --to b", 0, `b`},
		{"group show gendac.cluster --json", 0, `"leader":"b"`},
		{"group show none", 3, `none`},
	} {
		if out := c.ask(first, "a", step.line, step.status); !regexp.MustCompile(step.want).MatchString(out) {
			t.Errorf("%s does not print %s:\n%s", step.line, step.want, out)
		}
	}
	contains(t, watched.Line(patience), "k/1", "one")
	c.settled(epoch)
}

var (
	helpCommand = regexp.MustCompile(`(?m)^  ([a-z]+) `)
	helpFlag    = regexp.MustCompile(`(?m)^ {2,6}((?:-\w, )?--[a-z-]+ )`)
)

//check:release it builds an earlier release
func TestFlagsOfTheFirstReleaseExist(t *testing.T) {
	t.Parallel()
	flags := 0
	for queue := []string{""}; len(queue) > 0; queue = queue[1:] {
		args := strings.Fields(queue[0] + " --help")
		was, is := run(t, ".", gendac(t, first), args...), run(t, ".", gendac(t, head), args...)
		_, listed, _ := strings.Cut(was, "Available Commands:")
		for _, m := range helpCommand.FindAllStringSubmatch(listed, -1) {
			queue = append(queue, queue[0]+" "+m[1])
			contains(t, is, m[0])
		}
		for _, m := range helpFlag.FindAllStringSubmatch(was, -1) {
			contains(t, is, m[1])
			flags++
		}
	}
	if flags < 80 {
		t.Errorf("found only %d flags", flags)
	}
}

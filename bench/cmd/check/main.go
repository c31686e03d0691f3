// Command check is the full check of this repository: it installs the tools it needs and runs every check.
//
//	go run ./bench/cmd/check                  what CI checks; it goes on after a step that fails
//	go run ./bench/cmd/check -release         also what rarely changes, more of the race detector, a newer Consul, and fresh seeds
//	go run ./bench/cmd/check -part 2          one of the seven parts of -release
//	go run ./bench/cmd/check -only lint,test  only these steps
//	go run ./bench/cmd/check -only process -run 'node.*Cut' -v
//	                                          only some process tests, with their times
//	go run ./bench/cmd/check -install         only install Consul, into .tools/
//	go run ./bench/cmd/check -list            name the steps
//
// The steps that only compute run beside the step process, so their results come late. Ask for them alone while you work.
//
// It needs Go, git, and micromamba or else golangci-lint and consul.
// With CI=true everything it would otherwise skip, for want of a C compiler or of protoc, fails.
// The exit status is 0 when every step held, 1 when one did not, 2 for a wrong command line.
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A step is one check. It prints what it found and returns nil when the repository passes.
type step struct {
	name string
	what string
	run  func(r *runner) error
}

var steps = []step{
	{"test", "go test ./...", (*runner).test}, // first, since the steps that write files would outdate its cached results
	{"format", "every file is formatted", (*runner).format},
	{"platforms", "all types are right for the platforms of the README and for 32 bits", (*runner).platforms},
	{"lint", "go vet, and the other linters of .golangci.yml", (*runner).lint},
	{"compatible", "nothing that the user docs of the latest release show is removed or changed without an upgrade step", (*runner).compatible},
	{"generated", "generated files are current", (*runner).generated},
	{"install", "install Consul 1.7.3, or with -release build 1.14.11", (*runner).install},
	{"former", "the examples and the manual's programs of the latest release work with today's source", (*runner).former},
	{"race", "the tests of mailboxes, app actors and the dictionary under the race detector, or with -release of all packages", (*runner).raceTests},
	{"long", "the sweeps, and the tests that call the go tool", (*runner).long},
	{"simulator", "the simulator's tests under the race detector", (*runner).simulator},
	{"splits", "1,000 seeds of random splits, and 100 of genleader's other random tests", (*runner).splits},
	{"operations", "130 seeds of random faults and operations", (*runner).operations},
	{"process", "the examples, and tests that need real processes, sockets, a real Consul or databases", (*runner).process},
	{"protoactor", "gendac works with the newest supported Proto.Actor, also beside members with the oldest", (*runner).protoActor},
	{"compile", "everything compiles without cgo, and the fuzz targets build", (*runner).compile},
	{"fuzz", "every fuzz target, some thousand runs each", (*runner).fuzz},
	{"packages", "the packages are built, installed under a real systemd, and run as their manifests say", (*runner).packages},
	{"kubernetes", "the manifests under the API server and the controllers of Kubernetes", (*runner).kubernetes},
	{"postgres", "the manual's major upgrade works, from PostgreSQL 15 to 18", (*runner).majorUpgrade},
	{"vulns", "govulncheck finds no known vulnerability, if its database can be reached", (*runner).vulnerabilities},
	{"planted", "the random tests find each bug that is planted in the source", (*runner).planted},
	{"properties", "the property tests pass with cases that nobody has tried", (*runner).freshProperties},
	{"seeds", "random faults and operations pass with seeds that nobody has tried", (*runner).freshSeeds},
}

// releaseOnly are the steps that run only with -release or -only.
var releaseOnly = []string{
	"platforms", "former", "simulator", "splits", "protoactor", "compile", "fuzz", "packages", "kubernetes", "postgres", "vulns", "planted", "properties", "seeds",
}

// releaseParts divide the release check, so that it can run in pieces or on several machines. Each should fit an hour on two cores.
var releaseParts = []string{
	"format,platforms,lint,compatible,generated,test,long",
	"install,splits,operations,process,planted",
	"install,protoactor,compile,fuzz,packages,kubernetes,postgres,vulns",
	"properties,seeds",
	"race",
	"simulator",
	"install,former",
}

// A runner is where the steps find what they share.
type runner struct {
	root       string // top of the repository
	ci         bool   // nothing may be skipped
	nice       bool   // its commands have the lowest priority
	out        io.Writer
	fuzzTime   string         // as go test takes it
	match      *regexp.Regexp // chooses process tests
	release    bool           // the check is that before a release
	verbose    bool           // the times of quick process tests are printed too
	needSecret []string       // the directories whose process tests get a cluster's secret
	cpu        time.Duration  // of the commands of the present step, and of the processes that they have waited for
}

func main() {
	endOnSignal()
	os.Exit(run(os.Args[1:], os.Stdout))
}

func run(args []string, out io.Writer) int {
	flags := flag.NewFlagSet("check", flag.ContinueOnError)
	flags.SetOutput(out)
	install := flags.Bool("install", false, "only install Consul, into .tools/")
	only := flags.String("only", "", "run only these `steps`, separated by commas")
	release := flags.Bool("release", false, "also run the steps that a release needs: "+strings.Join(releaseOnly, ", "))
	flags.Func("part", fmt.Sprintf("run only this `number` of the %d parts of -release", len(releaseParts)), func(text string) error {
		number, err := strconv.Atoi(text)
		if err != nil || number < 1 || number > len(releaseParts) {
			return fmt.Errorf("want 1 to %d", len(releaseParts))
		}
		*release, *only = true, releaseParts[number-1]
		return nil
	})
	list := flags.Bool("list", false, "name the steps and exit")
	fuzzTime := flags.String("fuzztime", "2000x", "how often (2000x) or how long (1m) each fuzz target runs; with a time, Go may take its own deadline for a failure")
	verbose := flags.Bool("v", false, "print the times of every process test")
	match := regexp.MustCompile("")
	flags.Func("run", "run only the process tests, or the tests of the step former, whose name, or directory and name with a space between, match this `regexp`; likewise the planted bugs", func(text string) (err error) {
		match, err = regexp.Compile(text)
		return err
	})
	if err := flags.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return 0
		}
		return 2
	}
	if flags.NArg() > 0 {
		fmt.Fprintf(out, "check: unexpected argument %q\n", flags.Arg(0))
		return 2
	}
	if *install {
		*only = "install"
	}
	chosen, err := choose(*only, *release || *list)
	if err != nil {
		fmt.Fprintln(out, err)
		return 2
	}
	if *list {
		for _, s := range chosen {
			fmt.Fprintf(out, "%-10s %s\n", s.name, s.what)
		}
		return 0
	}
	root, err := findRoot()
	if err != nil {
		fmt.Fprintln(out, err)
		return 1
	}
	r := &runner{root: root, ci: os.Getenv("CI") == "true", release: *release, out: out, fuzzTime: *fuzzTime, match: match, verbose: *verbose}
	return r.runAll(chosen)
}

// choose returns the named steps in their own order, or for an empty list those of CI or of a release.
func choose(only string, release bool) ([]step, error) {
	if only == "" {
		return slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return !release && slices.Contains(releaseOnly, s.name) }), nil
	}
	names := strings.Split(only, ",")
	for _, name := range names {
		if !slices.ContainsFunc(steps, func(s step) bool { return s.name == name }) {
			return nil, fmt.Errorf("check: unknown step %q; -list names them", name)
		}
	}
	var chosen []step
	for _, s := range steps {
		if slices.Contains(names, s.name) {
			chosen = append(chosen, s)
		}
	}
	return chosen, nil
}

func findRoot() (string, error) {
	out, err := exec.Command("go", "env", "GOMOD").Output()
	mod := strings.TrimSpace(string(out))
	if err != nil {
		return "", fmt.Errorf("check: go env GOMOD: %w", err)
	}
	if mod == "" || mod == os.DevNull {
		return "", errors.New("check: run it inside the repository")
	}
	return filepath.Dir(mod), nil
}

func (r *runner) runAll(chosen []step) int {
	began := time.Now()
	inTurn, beside := divide(chosen)
	allHeld := true
	for _, s := range inTurn {
		others := func() bool { return true }
		if s.name == waiting {
			others = r.runBeside(beside)
		}
		if held := r.runStep(s); !others() || !held {
			allHeld = false
		}
		if uninterrupted.Err() != nil {
			return 1
		}
	}
	if !allHeld {
		fmt.Fprintf(r.out, "\n== not all steps held, %v; look for FAILED above\n", time.Since(began).Round(time.Second))
		return 1
	}
	fmt.Fprintf(r.out, "\n== all %d steps held, %v\n", len(chosen), time.Since(began).Round(time.Second))
	return 0
}

func (r *runner) runStep(s step) (held bool) {
	fmt.Fprintf(r.out, "\n== %s: %s\n", s.name, s.what)
	start := time.Now()
	r.cpu = 0
	err := s.run(r)
	took := times(time.Since(start), r.cpu)
	if err != nil {
		fmt.Fprintf(r.out, "== %s: FAILED after %v: %v\n   only this step: go run ./bench/cmd/check -only %s\n", s.name, took, err, s.name+narrowing(err))
		return false
	}
	fmt.Fprintf(r.out, "== %s: ok, %v\n", s.name, took)
	return true
}

func times(wall, cpu time.Duration) string {
	return fmt.Sprintf("%v, CPU %v", wall.Round(100*time.Millisecond), cpu.Round(100*time.Millisecond))
}

// account adds the CPU time of a command that has ended to that of its step. It prints the times of a long one.
func (r *runner) account(cmd *exec.Cmd, began time.Time) {
	if cmd.ProcessState == nil {
		return
	}
	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	r.cpu += cpu
	if wall := time.Since(began); wall >= slowTest*time.Second {
		fmt.Fprintf(r.out, "   took %s\n", times(wall, cpu))
	}
}

// command gives a program the runner's priority.
func (r *runner) command(name string, args ...string) *exec.Cmd {
	if r.nice {
		return command("nice", slices.Concat([]string{"-n", "19", "env", roomy, name}, args)...)
	}
	return command(name, args...)
}

// skip says why a step does less than it should. In CI that is a failure.
func (r *runner) skip(format string, args ...any) error {
	text := fmt.Sprintf(format, args...)
	if r.ci {
		return errors.New(text)
	}
	fmt.Fprintf(r.out, "   !! %s\n", text)
	return nil
}

// do runs a command at the top of the repository and shows its output as it comes.
func (r *runner) do(name string, args ...string) error { return r.doIn(r.root, name, args...) }

func (r *runner) doIn(dir, name string, args ...string) error {
	fmt.Fprintf(r.out, "   $ %s %.200s\n", filepath.Base(name), strings.Join(args, " "))
	cmd := r.command(name, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, r.out, r.out
	defer r.account(cmd, time.Now())
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(name), err)
	}
	return nil
}

// read runs a command at the top of the repository and returns what it printed.
func (r *runner) read(name string, args ...string) (string, error) {
	cmd := command(name, args...)
	var stderr bytes.Buffer
	cmd.Dir, cmd.Stderr = r.root, &stderr
	defer r.account(cmd, time.Now())
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s%s", name, strings.Join(args, " "), err, out, stderr.String())
	}
	return string(out), nil
}

func (r *runner) path(elem ...string) string {
	return filepath.Join(append([]string{r.root}, elem...)...)
}

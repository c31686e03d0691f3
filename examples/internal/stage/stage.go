// Package stage lets the examples tell a story with real processes: it starts the members of a cluster, has one more member in
// the program itself, from which the cluster is watched and asked for things, and judges from outside who acted for which unit.
//
//	program: story, judge, member "desk" --starts, kills--> m1 m2 m3 ...
//	            ^                                             |
//	            +---------UDP, "I am active, epoch E"---------+
//
// The program exits with 0 only if the story came to its end and never two members acted for one unit.
package stage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// Desk is the member that runs in the program itself. Each specification has it as a witness: it votes and runs nothing.
const Desk = "desk"

const (
	patience = 30 * time.Second // for whatever should happen soon
	look     = 2 * time.Millisecond
)

// A Stage is a cluster that runs, and what has been seen of it.
type Stage struct {
	*Court
	Node    *node.Node // of the desk
	ctx     context.Context
	out     io.Writer
	dir     string
	spec    string // file
	every   time.Duration
	running map[string]*Process
}

// A Play is one example: what runs, and the story.
type Play struct {
	Name  string
	Spec  string        // without addresses
	Every time.Duration // how often each active instance acts
	Tell  func(*Stage) error
}

// IsMember says whether this process is one of those that the story starts: its arguments are not the user's then.
func IsMember() bool { return len(os.Args) > 1 && os.Args[1] == "member" }

// Main is the whole program of an example. With the hidden first word "member" it is one of the processes that the story starts.
func Main(p Play) {
	// Linux kills our children when the thread that started them dies. The main thread lives as long as the process.
	runtime.LockOSThread()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var err error
	if IsMember() {
		err = runMember(ctx, os.Args[2:], os.Stdin)
	} else {
		err = run(ctx, p, os.Stdout)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", p.Name, err)
		os.Exit(1)
	}
}

// run leaves the logs of the members behind if the story goes wrong.
func run(ctx context.Context, p Play, out io.Writer) error {
	what, err := spec.Parse([]byte(p.Spec))
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "gendac-"+p.Name+"-")
	if err != nil {
		return err
	}
	s := &Stage{ctx: ctx, out: out, dir: dir, spec: filepath.Join(dir, "cluster.yaml"), every: p.Every, running: map[string]*Process{}}
	if err := s.open(what); err != nil {
		return errors.Join(err, s.close())
	}
	err = p.Tell(s)
	if err == nil {
		if err = s.verdict(); err == nil {
			s.Say("%d acts were heard, and never did two members act for one unit", s.heardActs())
		}
	}
	if err := errors.Join(err, s.close()); err != nil {
		return fmt.Errorf("%w (logs are in %s)", err, dir)
	}
	return os.RemoveAll(dir)
}

// open writes the specification with free addresses, and starts all of its members.
func (s *Stage) open(what *spec.Spec) error {
	ports, err := FreePorts(len(what.Members))
	if err != nil {
		return err
	}
	var names []string
	for name, m := range what.Members {
		m.Addr = ports[len(names)]
		what.Members[name] = m
		names = append(names, name)
	}
	text, err := what.YAML()
	if err != nil {
		return err
	}
	if err := os.WriteFile(s.spec, text, 0o600); err != nil {
		return err
	}
	if s.Court, err = openCourt(); err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range names {
		if name != Desk {
			if err := s.Start(name); err != nil {
				return err
			}
		}
	}
	s.Node, err = node.Start(node.Config{Name: Desk, Spec: what, InMemory: true})
	return err
}

// Start starts a member's process.
func (s *Stage) Start(name string) error {
	p, err := Spawn(name, filepath.Join(s.dir, name+".log"), nil, "member", name, s.spec, s.Addr(), s.every.String())
	if err == nil {
		s.running[name] = p
	}
	return err
}

// Kill ends members without warning, as a power cut would, and returns when it did.
func (s *Stage) Kill(names ...string) time.Time {
	at := time.Now()
	for _, name := range names {
		_ = s.running[name].Signal(syscall.SIGKILL) // fails only when it has ended
	}
	for _, name := range names {
		<-s.running[name].Ended
		delete(s.running, name)
	}
	return at
}

// Say tells the next event of the story, with the time since it began.
func (s *Stage) Say(format string, args ...any) {
	fmt.Fprintf(s.out, "%6.2f s  %s\n", time.Since(s.zero).Seconds(), fmt.Sprintf(format, args...))
}

// Await returns when missing says "". Before that it says what is still missing.
func (s *Stage) Await(missing func() string) error {
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	for {
		what := missing()
		if what == "" {
			return nil
		}
		for name, p := range s.running {
			if !p.Alive() {
				return fmt.Errorf("member %s ended: %s: %s", name, p.Exit(), strings.Join(Tail(p.Log, 1), ""))
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: %w", what, context.Cause(ctx))
		case <-time.After(look):
		}
	}
}

// Context ends with the program.
func (s *Stage) Context() context.Context { return s.ctx }

// AwaitAlarm returns the first alarm that contains text, once there is one.
func (s *Stage) AwaitAlarm(text string) (alarm string, err error) {
	err = s.Await(func() string {
		if alarm = s.alarm(text); alarm == "" {
			return "there is no alarm " + text
		}
		return ""
	})
	return alarm, err
}

// AwaitNoAlarm returns once no alarm contains text.
func (s *Stage) AwaitNoAlarm(text string) error {
	return s.Await(func() string { return s.alarm(text) })
}

// Standbys counts the units for which a living member stands by that is not the one that acts.
func (s *Stage) Standbys() int {
	acting, standing := s.Acting(), map[string]bool{}
	for _, i := range s.Node.Status().Instances {
		unit := i.Name[:strings.LastIndexByte(i.Name, '/')]
		if i.Role == "standby" && i.Phase == "running" && s.running[i.Member] != nil && acting[unit].Member != i.Member {
			standing[unit] = true
		}
	}
	return len(standing)
}

func (s *Stage) alarm(text string) string {
	for _, alarm := range s.Node.Status().Alarms {
		if strings.Contains(alarm, text) {
			return alarm
		}
	}
	return ""
}

// close ends everything. The run is over, so nobody needs the cluster's state any more.
func (s *Stage) close() error {
	var err error
	if s.Node != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		err = s.Node.Stop(ctx, node.Force())
	}
	for _, p := range s.running {
		p.Kill()
	}
	if s.Court != nil {
		s.Court.close()
	}
	return err
}

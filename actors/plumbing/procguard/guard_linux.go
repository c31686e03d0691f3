package procguard

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/internal/tree"
)

// The lines that a member writes to its guard:
//   - until N: nanoseconds of CLOCK_BOOTTIME; zero means no deadline. With roles, demote begins then, and a second number says when to kill.
//   - do and a request.
//   - term N: ask the command to end by this signal. Zero: somebody else has asked it.
//   - kill.
//   - signal N: for the command alone.
//   - undo comes first and alone: another guard was killed, and what it had to do in the end is left. If the member is gone, a request
//     follows with the hooks: stop for the whole cleanup, or probe if only the proof of the end is missing.
//
// The guard answers on statusFD:
//   - ready, when it is up.
//   - started PID (0 without a command), or failed and why, after the first line.
//   - done and a reply.
//   - lapsed, if it has demoted the command unasked.
//   - because and why, if it has ended the command for a reason that the member does not know.
//   - ending and why, if the command of an ordered unit has ended or has to, and the guard waits for the later applications.
//   - obeyed, if the command has ended when it was asked to.
//   - over, and what could not be done in the end. Without that word it was killed.
const (
	LineUntil  = "until"
	LineTerm   = "term"
	LineKill   = "kill"
	LineSignal = "signal"
	lineUndo   = "undo"
	lineOver   = "over"
	lineObeyed = "obeyed"
	lineWhy    = "because"
	LineEnding = "ending"
	LineDo     = "do"
	LineDone   = "done"
	LineLapsed = "lapsed"
	statusFD   = 3
)

// Title is the name of a guard's process. It has at most 15 bytes, and is not like the name of any program that has guards.
const Title = "osproc-guard"

const (
	becomeWithin = 3 * time.Second
	maxLine      = 8 << 20 // more than the arguments and environment of a process
)

// ReserveShare is the part of each renewal that is kept for taking things down: one in so many. A larger part would end the process while the
// members still elect the next leader.
const ReserveShare = 10

// AnswerWithin is how long a guard may take to start the command, or to answer.
const AnswerWithin = 5 * time.Second

// ReadOn is how long output is read on after the end.
const ReadOn = 250 * time.Millisecond

// killed is the exit status of a guard that killed the group because of the pipe or the deadline.
const killed = 128 + int(unix.SIGKILL)

// SinceBoot returns the machine's CLOCK_BOOTTIME in nanoseconds: the monotonic clock that goes on during a suspend.
func SinceBoot() int64 {
	var ts unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts); err != nil {
		panic("osproc: no clock that counts suspends: " + err.Error())
	}
	return ts.Nano()
}

// Without osproc.Config.Guard, the program becomes a guard here: before main, and before the init functions of packages that import this one.
func init() {
	if len(os.Args) > 1 && os.Args[0] == Title && os.Args[1] == ArgEarly {
		os.Exit(Main(os.Args[2:], os.Stdin))
	}
}

// Main is the whole guard process: it runs the command in args, behind "--", as the lines on stdin
// say, and returns the status to exit with, which is the command's own (128+signal when a signal ended it), 137 when the
// guard killed it, 2 when it could not be started. When it returns, the command and its descendants are gone. It takes over
// the signals and children of the process it runs in. An end of stdin kills them.
func Main(args []string, stdin io.Reader) int {
	if len(args) > 0 && args[0] == argBecome {
		return become(args[1:])
	}
	runtime.LockOSThread() // Pdeathsig is bound to the thread that starts the command
	// A signal to all processes of the member's name must not reach both.
	retitle(Title)
	status := os.NewFile(statusFD, "status")
	defer status.Close()
	unix.CloseOnExec(statusFD)
	d, err := dutyOf(args)
	if err != nil {
		fmt.Fprintln(status, "failed", err)
		return 2
	}
	if d.config != "" {
		defer keepConfig(d.config)()
	}
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, unix.SIGTERM, unix.SIGINT)
	signal.Notify(make(chan os.Signal, 1), unix.SIGHUP, unix.SIGPIPE) // for nothing: the command would inherit that they are ignored

	timer, err := newBootTimer()
	if err != nil {
		fmt.Fprintln(status, "failed", err)
		return 2
	}
	defer timer.close()
	g := &guard{timer: timer, signals: signals, status: status, duty: d, own: os.Args[1:max(1, len(os.Args)-len(args))]}
	if g.tree, err = tree.New(!d.around.None()); err != nil {
		fmt.Fprintln(status, "failed", err)
		return 2
	}
	if d.around.Roles {
		g.inherited = withhold()
	}
	defer g.door.close()
	g.lines = readLines(polled(stdin))
	return g.serve(d, g.own, status)
}

func retitle(name string) { _ = os.WriteFile("/proc/self/comm", []byte(name), 0) }

// serve runs the command and returns the guard's exit status. Own are the arguments that make this program a guard.
func (g *guard) serve(d duty, own []string, status *os.File) int {
	fmt.Fprintln(status, "ready")
	first, ok := <-g.lines
	if text, is := strings.CutPrefix(first, lineUndo); is {
		var req Request
		if text != "" && json.Unmarshal([]byte(text), &req) != nil {
			return 2
		}
		g.undo(d.around, req, status)
		return 0
	}
	if !ok || !strings.HasPrefix(first, LineUntil) || !g.obey(first) || g.late() {
		fmt.Fprintln(status, "failed no time left to run")
		g.finish(Around{}, status)
		return 2
	}
	if err := g.begin(d, own); err != nil {
		fmt.Fprintln(status, "failed", err)
		g.notSetUp = g.notSetUp || len(d.around.Start) == 0
		g.tree.Release()
		g.finish(d.around, status)
		return 2
	}
	fmt.Fprintln(status, "started", g.pid)
	ended := make(chan int)
	go func() { ended <- g.watch() }() // not on the locked thread, which each line would have to wake
	code := <-ended
	lapsed := g.late()
	if code == 0 && !g.asked && g.tree.Runs(tree.Command) {
		fmt.Fprintf(whoever{}, "%s: %s has exited, so its descendants are killed: run a daemon in the foreground\n", Title, d.command[0])
	}
	g.tree.Release()
	g.awaitTurnToKill(code)
	g.tree.Kill(tree.Command)
	if r := g.role; r != nil {
		if r.active && code == killed { // on_start may have started the service
			g.tree.Kill(tree.Setup)
		}
		g.obeyed = g.obeyed && !r.abandoned
	}
	g.awaitTurnToCleanUp()
	if g.why != nil {
		fmt.Fprintln(g.status, lineWhy, g.why)
	} else if g.status != status { // the member that has adopted it is not its parent
		fmt.Fprintln(g.status, lineWhy, "exit status", code)
	}
	if lapsed && g.role == nil { // the member may be paused
		g.role = g.atLapse
	}
	g.finish(d.around, g.status)
	return code
}

// guard is the state of the guard's one loop.
type guard struct {
	children

	duty      duty
	own       []string // the arguments that make this program a guard
	status    io.Writer
	role      *role // nil: the command has none
	atLapse   *role // proves the end of a service without roles if the lease runs out; nil: there is no probe
	door      door
	output    streams
	inherited []int // descriptors that the command does not get

	timer   *bootTimer
	lines   <-chan string // closed when the member is gone
	signals chan os.Signal
	exit    <-chan int // the command's exit status
	pid     int        // of the command, and of its group
	command *os.Process
	until   int64 // kill at this instant; zero means never
	asked   bool  // the command was asked to end
	obeyed  bool  // and did so
	address *held // nil: none
	why     error // the address was lost, the timer failed, or a demote did

	reserve   int64 // how long the lease lasts beyond until, at least, if there is a hook
	notSetUp  bool  // the start has failed, and has set up nothing that a successor would have to wait for
	dismissed bool  // the member has asked for the end of the command
}

// polled has the runtime's poller wait for a pipe. Each read that blocks a thread instead wakes the runtime's monitor some fifty times, which
// costs an idle guard 1 % of a core.
func polled(stdin io.Reader) io.Reader {
	if stdin != os.Stdin || unix.SetNonblock(unix.Stdin, true) != nil {
		return stdin
	}
	return os.NewFile(uintptr(unix.Stdin), "stdin") // package os asks only a new file whether it blocks
}

// readLines passes on the lines of a member. The channel is closed at their end.
func readLines(from io.Reader) <-chan string {
	lines := make(chan string)
	go func() {
		defer close(lines)
		in := bufio.NewScanner(from)
		for in.Buffer(nil, maxLine); in.Scan(); {
			lines <- in.Text()
		}
	}()
	return lines
}

func (g *guard) late() bool { return g.until != 0 && SinceBoot() >= g.until }

// start runs the command. If it is to run as something else than the guard, a process of this program becomes it; own are the arguments
// with which the program is a guard.
func (g *guard) start(part tree.Part, d duty, own []string) error {
	cmd := exec.Command(d.command[0], d.command[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	var answer, answered *os.File
	if d.as != "" {
		args := slices.Concat(own, []string{argBecome, strconv.Itoa(os.Getpid()), d.as, "--"}, d.command)
		cmd.Path, cmd.Err, cmd.Args = SelfExe, nil, append([]string{Title}, args...)
		var err error
		if answered, answer, err = os.Pipe(); err != nil {
			return err
		}
		defer answered.Close()
		cmd.ExtraFiles = []*os.File{answer} // becomes becomeFD
	}
	exit, err := g.children.start(part, cmd)
	if answer != nil {
		answer.Close()
	}
	if err != nil {
		return err
	}
	g.pid, g.command, g.exit = cmd.Process.Pid, cmd.Process, exit
	if answered == nil {
		return nil
	}
	// It says nothing and the pipe closes when it has become the command.
	_ = answered.SetReadDeadline(time.Now().Add(becomeWithin))
	why, err := io.ReadAll(answered)
	if err == nil && len(why) == 0 {
		return nil
	}
	g.tree.Kill(part)
	if err != nil {
		return fmt.Errorf("no answer from the process that should become %s: %w", d.command[0], err)
	}
	return errors.New(string(why))
}

// watch returns when the command has ended, or has to.
func (g *guard) watch() int {
	for {
		switch {
		case g.late() && !g.lapse(), g.why != nil:
			return killed
		case g.asked && g.pid == 0:
			g.obeyed = true
			return 0
		}
		if g.why = g.timer.set(g.until); g.why != nil {
			return killed
		}
		select {
		case code := <-g.exit:
			g.obeyed = g.asked
			return code
		case line, ok := <-g.lines:
			if !ok && !g.orphaned() || ok && !g.obey(line) {
				return killed
			}
		case told := <-g.role.outcome():
			g.ended(told)
		case c := <-g.door.knocks():
			g.admit(c)
		case <-g.door.ticks():
			g.keepAddress()
			if g.door.isLost() && !g.abandon() {
				return killed
			}
		case <-g.signals:
			g.asked = true
			g.signal(unix.SIGTERM)
		case _, works := <-g.timer.fired:
			if !works {
				g.why = errors.New("the guard's timer has failed")
				return killed
			}
		}
	}
}

// obey carries out one line and says whether the command may go on running. A line that it does not understand ends the
// command.
func (g *guard) obey(line string) bool {
	word, arg, _ := strings.Cut(line, " ")
	switch word {
	case LineUntil:
		if g.door.maintained || g.role != nil && !g.role.active {
			return true
		}
		arg, killAt, _ := strings.Cut(arg, " ")
		until, err := strconv.ParseInt(arg, 10, 64)
		lastMoment, _ := strconv.ParseInt(killAt, 10, 64) // without it there is no time to demote
		if g.role != nil {
			g.role.killAt = lastMoment
		}
		g.tree.SetLeaseEnd(max(until, lastMoment))
		g.until, g.reserve = until, max(g.reserve, (until-SinceBoot())/ReserveShare)
		if err == nil && g.address != nil && !g.late() {
			g.why = g.address.keep(time.Duration(until - SinceBoot()))
		}
		return err == nil && until >= 0 && g.why == nil
	case LineDo:
		return g.request(arg)
	case LineTerm:
		number, err := strconv.Atoi(arg)
		g.asked, g.dismissed = true, true
		if number != 0 {
			g.signal(syscall.Signal(number))
		}
		return err == nil
	case LineSignal:
		number, err := strconv.Atoi(arg)
		if err == nil && g.command != nil {
			_ = g.command.Signal(syscall.Signal(number)) // it fails if the command has ended, which is about to be told
		}
		return err == nil
	}
	g.dismissed = true
	return false // LineKill, and anything unknown
}

// signal goes to the group of the command, if it was started.
func (g *guard) signal(s unix.Signal) {
	if g.pid > 1 {
		_ = unix.Kill(-g.pid, s)
	}
}

package procguard

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A job is a hook that a guard runs beside its command, and as that runs. What it leaves running belongs to the command.
type job struct {
	id      int
	name    Verb
	program string
	group   atomic.Int64 // zero once it has ended
	done    chan Reply
	out     First
	said    Last
	reading sync.WaitGroup
}

// startJob does not wait for anything: the guard has a deadline to watch. Within zero is no limit.
func (g *guard) startJob(id int, name Verb, command []string, within time.Duration) *job {
	j := &job{id: id, name: name, program: NameOf(command), done: make(chan Reply, 1)}
	exit, err := g.spawnJob(j, command)
	if err != nil {
		j.done <- Reply{ID: id, Err: err.Error()}
		return j
	}
	go func() { j.done <- j.wait(exit, within) }()
	return j
}

func (g *guard) spawnJob(j *job, command []string) (exit <-chan int, err error) {
	stdout, stderr := io.MultiWriter(&j.said, g.output.writer(0)), io.MultiWriter(&j.said, g.output.writer(1))
	if j.name == VerbProbe {
		stdout, stderr = &j.out, &j.said
	}
	var ends [2]*os.File
	for i, to := range []io.Writer{stdout, stderr} {
		r, w, err := os.Pipe()
		if err != nil {
			return nil, err
		}
		defer w.Close()
		ends[i] = w
		j.reading.Go(func() {
			defer r.Close()
			_, _ = io.Copy(to, r)
		})
	}
	cmd := g.asCommand(command, ends[1])
	cmd.Stdout, cmd.Stderr, cmd.Env = ends[0], ends[1], append(os.Environ(), g.role.env...)
	if exit, err = g.track(cmd, func() error { return g.tree.Join(cmd) }); err != nil {
		return nil, err
	}
	j.group.Store(int64(cmd.Process.Pid))
	_ = cmd.Process.Release()
	return exit, nil
}

// asCommand runs a hook with the settings of the command. For a user alone it saves the process that takes them on: a demote has little time.
func (g *guard) asCommand(command []string, complaints *os.File) *exec.Cmd {
	cmd := exec.Command(command[0], command[1:]...)
	var s Settings
	switch err := json.Unmarshal([]byte(g.duty.as), &s); {
	case g.duty.as == "":
	case err == nil && s.User != nil && s.Umask == nil && s.Limits == Limits{} && os.Geteuid() == 0:
		who := &syscall.Credential{Uid: uint32(s.User.UID), Gid: uint32(s.User.GID)}
		for _, group := range s.User.Groups {
			who.Groups = append(who.Groups, uint32(group))
		}
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: who}
	default:
		args := slices.Concat([]string{Title}, g.own, []string{argBecome, strconv.Itoa(os.Getpid()), g.duty.as, "--"}, command)
		cmd.Path, cmd.Err, cmd.Args, cmd.ExtraFiles = SelfExe, nil, args, []*os.File{complaints} // becomes becomeFD
	}
	return cmd
}

func (j *job) wait(exit <-chan int, within time.Duration) Reply {
	var timeout <-chan time.Time
	if within > 0 {
		timeout = time.After(within)
	}
	told := Reply{ID: j.id}
	select {
	case status := <-exit:
		if j.group.Store(0); status != 0 {
			told.Err = fmt.Sprintf("%s ended: exit status %d", j.program, status)
		}
	case <-timeout:
		j.kill()
		told.hasHung = true
		told.Err = fmt.Sprintf("%s has not ended within %v", j.program, within)
	}
	if told.Err == "" && j.name != VerbProbe {
		return told
	}
	read := make(chan struct{})
	go func() { j.reading.Wait(); close(read) }()
	select {
	case <-read:
	case <-time.After(ReadOn): // a descendant holds the pipe
	}
	if told.Err != "" {
		told.Err = strings.TrimSuffix(told.Err+": "+j.said.String(), ": ")
	} else {
		told.Out = j.out.String()
	}
	return told
}

func (j *job) kill() {
	if group := int(j.group.Swap(0)); group > 1 {
		_ = unix.Kill(-group, unix.SIGKILL)
	}
}

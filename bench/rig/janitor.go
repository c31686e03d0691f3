package rig

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
)

// ours begins the mark of every process that this test binary starts.
var ours = "RIG_" + rand.Text() + "_"

// sweep waits until its descriptor 3 is closed. It gives the processes with the mark $1 a grace of $2 seconds, and kills them.
// It looks again even if it has found none: a process shows no environment while it is in execve.
const sweep = `
left() { grep -ls "$1" /proc/[0-9]*/environ | cut -d/ -f3; }
(
	read -r _ <&3
	for pause in "$2" 1 1 1; do
		sleep "$pause"
		kill -KILL $(left "$1")
	done
) &`

// janitor starts a process that outlives the test binary, and ends what a panic, a timeout or a signal has left behind. It is in a
// session of its own, and no child. The result keeps the janitor's pipe open.
var janitor = sync.OnceValues(func() (*os.File, error) {
	watched, held, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("/bin/sh", "-c", sweep, "rig-janitor", ours, fmt.Sprint(grace.Seconds()))
	cmd.Dir, cmd.Env = "/", []string{"PATH=/usr/bin:/bin"}
	cmd.ExtraFiles = []*os.File{watched}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return held, errors.Join(cmd.Run(), watched.Close())
})

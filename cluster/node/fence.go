package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// fenceEnds is how long a fence that was killed may hold its output open.
const fenceEnds = 100 * time.Millisecond

// fence runs the command of a group's fence, while this member leads. With ctx it is killed, and what it has started too.
func (n *Node) fence(ctx context.Context, f planner.Fence, command []string) error {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	for i, arg := range cmd.Args {
		cmd.Args[i] = strings.ReplaceAll(arg, spec.FenceMember, f.Member.Name)
	}
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &said, &said, fenceEnds
	inOwnGroup(cmd)
	for _, name := range []string{"PATH", "HOME", "TZ", "LANG"} {
		if value, set := os.LookupEnv(name); set {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
	}
	cmd.Env = append(
		cmd.Env, groupVariable+"="+f.Group, "GENDAC_FENCE_MEMBER="+f.Member.Name,
		fmt.Sprintf("GENDAC_FENCE_INCARNATION=%d", f.Member.Incarnation), "GENDAC_FENCE_ADDR="+n.addressOf(f.Member),
	)
	runtime.LockOSThread() // the signal at the death of its parent is bound to the thread
	defer runtime.UnlockOSThread()
	err := cmd.Run()
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		err = errors.New("it had not ended when the lease had, or within fence_timeout, and was killed")
	}
	if text := record.OneLine(said.String()); text != "" {
		err = fmt.Errorf("%w: %s", err, text)
	}
	return fmt.Errorf("%s: %w", command[0], err) // viewers read this, and the arguments may have a password
}

const (
	groupVariable = "GENDAC_FENCE_GROUP"
	maxScript     = 32 << 20
)

// readsGroup says whether a fence command, or a file that it names, mentions the variable with its group.
func readsGroup(command []string) bool {
	program, _ := exec.LookPath(command[0]) // one that is not found has not run
	return slices.ContainsFunc(append([]string{program}, command[1:]...), func(word string) bool {
		if strings.Contains(word, groupVariable) {
			return true
		}
		if info, err := os.Stat(word); err != nil || !info.Mode().IsRegular() || info.Size() > maxScript {
			return false
		}
		text, _ := os.ReadFile(word)
		return bytes.Contains(text, []byte(groupVariable))
	})
}

// addressOf is where a member was found last; empty if that is not known.
func (n *Node) addressOf(member model.Member) string {
	if addr := n.core.AddressOf(member.Name); addr != "" {
		return addr
	}
	return n.cfg.Spec.Members[member.Name].Addr
}

package procguard

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// A duty is what the arguments of a guard ask for.
type duty struct {
	as      string // settings of the command's process; empty: those of the guard
	config  string // directory of its configuration; empty: it has none
	around  Around
	command []string
}

// dutyOf reads the arguments of a guard. The command stands behind "--".
func dutyOf(args []string) (d duty, err error) {
	for ; len(args) > 1 && args[0] != "--"; args = args[2:] {
		switch args[0] {
		case ArgAs:
			d.as = args[1]
		case ArgConfig:
			d.config = args[1]
		case ArgAround:
			if err := json.Unmarshal([]byte(args[1]), &d.around); err != nil {
				return d, fmt.Errorf("%s %s: %w", ArgAround, args[1], err)
			}
		default:
			return d, fmt.Errorf("unknown argument %q", args[0])
		}
	}
	if len(args) > 0 && args[0] == "--" {
		args = args[1:]
	}
	if d.command = args; len(args) == 0 && d.around.VIP == nil {
		return d, errors.New("no command")
	}
	return d, nil
}

// keepConfig keeps the directory of a configuration while its command runs, also from who clears away old temporary files: systemd-tmpfiles
// leaves a locked directory alone. The function that it returns removes it, also if the member has died.
func keepConfig(dir string) (remove func()) {
	open, err := os.Open(dir)
	if err == nil {
		_ = unix.Flock(int(open.Fd()), unix.LOCK_SH)
	}
	return func() {
		_ = os.RemoveAll(dir)
		open.Close()
	}
}

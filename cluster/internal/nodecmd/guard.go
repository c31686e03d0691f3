package nodecmd

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// guardWord is the hidden subcommand that watches over one application process and ends it when the member dies.
	guardWord = "guard"
	// buildWord after it prints which build the program is. Releases that do not know it print nothing, and run nothing.
	buildWord   = "--build"
	buildWithin = 10 * time.Second
)

// guardOf returns the command line of the guards. Program is the flag --guard; empty: this program.
func guardOf(program string) ([]string, error) {
	if program == "" {
		self, err := os.Executable()
		if err != nil {
			return nil, fmt.Errorf("node: own executable: %w", err)
		}
		return []string{self, guardWord}, nil
	}
	if _, err := exec.LookPath(program); err != nil {
		return nil, usage("node: --guard %q: %w", program, err)
	}
	if err := sameBuild(context.Background(), program, build()); err != nil {
		return nil, usage("node: --guard %q: %w", program, err)
	}
	return []string{program, guardWord}, nil
}

// sameBuild refuses a copy of the program that an upgrade has left behind: its guards would not do what the member counts on.
func sameBuild(ctx context.Context, program, ours string) error {
	theirs, err := buildOf(ctx, program)
	if err == nil && theirs != ours {
		err = fmt.Errorf("it is %s, and this program is %s: copy this program there again", theirs, ours)
	}
	return err
}

func buildOf(ctx context.Context, program string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, buildWithin)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, guardWord, buildWord)
	cmd.WaitDelay, cmd.Env = time.Second, keyring.WithoutSecret()
	out, err := cmd.Output()
	switch {
	case cmd.ProcessState == nil || ctx.Err() != nil:
		return "", err
	case err != nil || len(out) == 0:
		return "an earlier version", nil
	}
	return record.OneLine(string(out)), nil
}

// checkRestart is node.Config.CheckRestart. Installed is the file of this program, which an upgrade may have replaced.
func (f nodeFlags) checkRestart(ctx context.Context, installed string) error {
	if info, err := os.Stat(f.file); f.file != "" && (err != nil || info.Mode().IsRegular()) { // a pipe cannot be read again
		if _, err := Load(f.file, func(string) {}); err != nil {
			return err
		}
	}
	if f.guard == "" || f.witness {
		return nil
	}
	next, err := buildOf(ctx, installed)
	if err == nil {
		err = sameBuild(ctx, f.guard, next)
	}
	if err != nil {
		return fmt.Errorf("--guard %q: %w", f.guard, err)
	}
	return nil
}

func build() string {
	version, commit := model.Build()
	return strings.Join(strings.Fields("gendac "+version+" "+commit), " ")
}

// RunGuard runs the hidden subcommand, if that is what args ask for. It is not a cobra command: its arguments belong to
// somebody else and must not be parsed.
func RunGuard(args []string) (status int, ok bool) {
	if len(args) == 0 || args[0] != guardWord {
		return 0, false
	}
	if len(args) == 2 && args[1] == buildWord {
		fmt.Fprintln(os.Stdout, build())
		return 0, true
	}
	return procguard.Main(args[1:], os.Stdin), true
}

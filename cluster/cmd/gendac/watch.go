package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/gendac/gendac/cluster/internal/plural"
)

// watchFlag adds --watch to a command that shows what changes.
func watchFlag(cmd *cobra.Command, every *time.Duration) {
	cmd.Flags().DurationVarP(every, "watch", "w", 0, "show it again every 2s, or as often as you say (-w=10s), until interrupted")
	cmd.Flags().Lookup("watch").NoOptDefVal = "2s"
}

// watch shows something again and again until the command is interrupted. On a terminal, it takes the place of what was shown before. Once
// something has been shown, an error ends nothing: a member that restarts is watched further.
func watch(cmd *cobra.Command, f askFlags, show func(io.Writer) error) error {
	out := cmd.OutOrStdout()
	file, onScreen := terminal(out)
	for shown := false; ; shown = true {
		var frame bytes.Buffer
		if !f.form.data() {
			fmt.Fprintln(&frame, clock(time.Now()))
		}
		err := show(escaper{&frame})
		if cmd.Context().Err() != nil {
			return nil
		}
		if err != nil && !shown && !errors.Is(err, errWithoutLeader) {
			return err
		}
		text := frame.Bytes()
		switch {
		case onScreen && !f.form.data():
			if err != nil {
				text = fmt.Append(text, err, "\n")
			}
			_, height, _ := term.GetSize(int(file.Fd())) // zero: not known
			text = redrawn(escaped(text), height)
		case shown && f.form == asYAML:
			text = append([]byte("---\n"), text...)
		case shown && !f.form.data():
			text = append([]byte("\n"), text...)
		}
		if _, err := colored(verbatim(out)).Write(text); err != nil {
			return err
		}
		if err != nil && (!onScreen || f.form.data()) {
			tell(cmd.ErrOrStderr(), err, exitStatus(err), f.form == asJSON)
		}
		if pause(cmd.Context(), f.every) != nil {
			return nil
		}
	}
}

// redrawn is text that takes the place of what a terminal shows. What has no room there is counted, and long lines are cut.
func redrawn(text []byte, height int) []byte {
	lines := strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	if most := height - 2; most > 0 && len(lines) > most { // one line says what is left out, and the cursor is on the last
		lines = append(lines[:most:most], "and "+plural.Of(len(lines)-most, "more line"))
	}
	const noWrap, home, wrap, restOfLine, restOfScreen = "\x1b[?7l", "\x1b[H", "\x1b[?7h", "\x1b[K", "\x1b[J"
	return []byte(noWrap + home + strings.Join(lines, restOfLine+"\n") + restOfLine + "\n" + restOfScreen + wrap)
}

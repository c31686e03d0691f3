package main

import (
	"io"
	"os"
	"regexp"

	"golang.org/x/term"
)

// terminal is what w writes to, if that is a terminal.
func terminal(w io.Writer) (*os.File, bool) {
	file, is := verbatim(w).(*os.File)
	return file, is && term.IsTerminal(int(file.Fd()))
}

// colored returns w, or a writer that colors words which name trouble. A terminal has colors unless NO_COLOR is set.
func colored(w io.Writer) io.Writer {
	if _, is := terminal(w); is && os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" {
		if e, is := w.(escaper); is {
			return escaper{painter{e.out}}
		}
		return painter{w}
	}
	return w
}

type painter struct{ out io.Writer }

var (
	urgent  = regexp.MustCompile(`\b(critical|dead|failed)\b`)
	dubious = regexp.MustCompile(`\b(warning|suspect|unknown)\b`)
)

// Write colors words that are in p as a whole.
func (p painter) Write(text []byte) (int, error) {
	painted := urgent.ReplaceAll(text, []byte("\x1b[31m$1\x1b[0m"))
	painted = dubious.ReplaceAll(painted, []byte("\x1b[33m$1\x1b[0m"))
	if _, err := p.out.Write(painted); err != nil {
		return 0, err
	}
	return len(text), nil
}

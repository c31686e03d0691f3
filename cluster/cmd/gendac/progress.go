package main

import (
	"fmt"
	"io"
	"os"
	"time"
)

const eraseLine = "\r\x1b[K"

// A progressLine shows how far a long command is. It prints only to a terminal.
type progressLine struct {
	to    *os.File // nil: no terminal
	step  string
	shown time.Time
}

func newProgressLine(w io.Writer) *progressLine {
	if file, is := terminal(verbatim(w)); is && os.Getenv("TERM") != "dumb" {
		return &progressLine{to: file}
	}
	return &progressLine{}
}

// show prints a percentage, or done as bytes if the total is not known.
func (p *progressLine) show(step string, done, total int64) {
	if p.to == nil || step == p.step && time.Since(p.shown) < 100*time.Millisecond {
		return
	}
	p.step, p.shown = step, time.Now()
	if total > 0 {
		fmt.Fprintf(p.to, "%s%s: %d%%", eraseLine, step, 100*done/total)
	} else {
		fmt.Fprintf(p.to, "%s%s: %.1f MiB", eraseLine, step, float64(done)/(1<<20))
	}
}

func (p *progressLine) erase() {
	if p.step != "" {
		fmt.Fprint(p.to, eraseLine)
	}
}

package main

import (
	"fmt"
	"io"
	"regexp"
	"unicode/utf8"
)

// controls are the characters that make a terminal act or reorder a line, except for tab and newline.
var controls = regexp.MustCompile(`[\x00-\x08\x0b-\x1f\x7f-\x{9f}\x{202a}-\x{202e}\x{2066}-\x{2069}]`)

// escaped spells control characters as JSON does, so that JSON keeps its meaning.
func escaped(text []byte) []byte {
	return controls.ReplaceAllFunc(text, func(control []byte) []byte {
		r, _ := utf8.DecodeRune(control)
		return fmt.Appendf(nil, `\u%04x`, r)
	})
}

// An escaper is the stdout or stderr of every command: what users and applications wrote cannot control the reader's terminal.
type escaper struct{ out io.Writer }

func (e escaper) Write(text []byte) (int, error) {
	if _, err := e.out.Write(escaped(text)); err != nil {
		return 0, err
	}
	return len(text), nil
}

// verbatim returns w without its escaping, for data that must arrive byte for byte and for our own control sequences.
func verbatim(w io.Writer) io.Writer {
	if e, is := w.(escaper); is {
		return e.out
	}
	return w
}

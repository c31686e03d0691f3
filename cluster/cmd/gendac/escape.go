package main

import (
	"bytes"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"
)

// isControl says whether r makes a terminal act or reorder a line. Tab and newline do not count.
func isControl(r rune) bool {
	return unicode.IsControl(r) && r != '\t' && r != '\n' || '\u202a' <= r && r <= '\u202e' || '\u2066' <= r && r <= '\u2069'
}

// escaped spells control characters as JSON does, so that JSON keeps its meaning.
func escaped(text []byte) (safe []byte) {
	for {
		i := bytes.IndexFunc(text, isControl)
		if i < 0 {
			return append(safe, text...)
		}
		r, size := utf8.DecodeRune(text[i:])
		safe, text = fmt.Appendf(append(safe, text[:i]...), `\u%04x`, r), text[i+size:]
	}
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

package rig

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"sync"
)

// A Log can be read while it is written.
type Log struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write appends to the log.
func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// String returns all that has been written.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// abridged keeps the beginning and the end of a long log.
func abridged(log string) string {
	const part = 256 << 10
	if len(log) <= 2*part {
		return log
	}
	return fmt.Sprintf("%s\n[%d bytes are left out]\n%s", log[:part], len(log)-2*part, log[len(log)-part:])
}

// EachLine is a Stdout for one command. It calls hear with every complete line.
func EachLine(hear func(line string)) io.Writer { return &lineWriter{hear: hear} }

type lineWriter struct {
	hear func(string)
	rest []byte
}

func (w *lineWriter) Write(p []byte) (int, error) {
	lines := bytes.Split(append(w.rest, p...), []byte("\n"))
	w.rest = lines[len(lines)-1]
	for _, line := range lines[:len(lines)-1] {
		w.hear(string(line))
	}
	return len(p), nil
}

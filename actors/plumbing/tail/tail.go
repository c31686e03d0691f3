// Package tail is not for users: it keeps the latest lines of a text that does not end, such as a log or what a program prints.
//
// The bytes are bounded, and so is what a reader costs: it has only a number, and a reader that is too slow misses lines. It notices that,
// because the numbers of lines have no gaps.
package tail

import (
	"context"
	"strings"
	"sync"
	"time"
)

// lineCost is what a line takes beside its text, about: the Line itself, and what the allocator adds to its text.
const lineCost = 64

// A Line is one line of text, without its end.
type Line struct {
	N    uint64 // the first line is number 1, and each later one has the next number
	At   time.Time
	Text string
}

// Lines are the latest lines of one text. Its methods are for any goroutine.
type Lines struct {
	most int // bytes

	mu   sync.Mutex
	kept []Line // the oldest first
	size int    // bytes of those that are kept
	last uint64 // the number of the latest line
	news chan struct{}
}

// New returns Lines that keep no more than so many bytes, with 64 counted for each line beside its text. It takes memory as lines come.
func New(most int) *Lines { return &Lines{most: most} }

// Add appends a text, which may be several lines, and forgets the oldest ones if there is no room. Of a line that has more than a quarter of
// all bytes only the beginning is kept.
func (l *Lines) Add(at time.Time, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		if len(line) > l.most/4 {
			line = strings.ToValidUTF8(line[:l.most/4], "")
		}
		l.last++
		l.kept = append(l.kept, Line{N: l.last, At: at, Text: strings.Clone(line)}) // the text may be a part of something large
		l.size += len(line) + lineCost
	}
	old := 0
	for ; l.size > l.most && old < len(l.kept); old++ {
		l.size -= len(l.kept[old].Text) + lineCost
	}
	clear(l.kept[:old])
	l.kept = l.kept[old:]
	if l.news != nil {
		close(l.news)
		l.news = nil
	}
}

// After returns the lines after number n that are still kept, the first ones first, but no more than most. Zero is before the first line.
// Lines are missing if the first one is not number n+1. If n is a number that no line has had yet, it waits for that.
func (l *Lines) After(n uint64, most int) []Line {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.after(n, most)
}

func (l *Lines) after(n uint64, most int) []Line {
	later := l.kept
	if first := l.last - uint64(len(l.kept)); n > first {
		later = later[min(n-first, uint64(len(later))):]
	}
	return append([]Line(nil), later[:min(most, len(later))]...)
}

// Wait is After, but if there is no such line yet it waits for one. It returns none if ctx ends first.
func (l *Lines) Wait(ctx context.Context, n uint64, most int) []Line {
	for {
		l.mu.Lock()
		lines := l.after(n, most)
		if l.news == nil {
			l.news = make(chan struct{})
		}
		news := l.news
		l.mu.Unlock()
		if len(lines) > 0 {
			return lines
		}
		select {
		case <-news:
		case <-ctx.Done():
			return nil
		}
	}
}

// Latest returns the latest lines, at most so many, the first ones first.
func (l *Lines) Latest(most int) []Line {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.after(l.last-uint64(min(most, len(l.kept))), most)
}

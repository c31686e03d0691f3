package osproc

import (
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/plumbing/tail"
)

const (
	outputKept = 128 << 10 // bytes of each unit
	maxOutputs = 256       // units; of more, those are forgotten that have written nothing for longest
)

// Outputs keeps the latest output lines of each unit's processes on this member, whatever the log level. The zero value is ready,
// and it is safe for concurrent use.
type Outputs struct {
	mu   sync.Mutex
	of   map[string]*output // by unit
	made uint64
}

type output struct {
	lines  *tail.Lines
	number uint64
	at     time.Time // of the latest line
}

// Of returns the lines of a unit, each prefixed with its application. The number changes whenever the numbering of the lines
// restarts, and is 0 while there are no lines.
func (o *Outputs) Of(unit string) (lines *tail.Lines, number uint64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if kept := o.of[unit]; kept != nil {
		return kept.lines, kept.number
	}
	return tail.New(outputKept), 0
}

// add keeps a line of an instance (unit/application). A nil Outputs keeps nothing.
func (o *Outputs) add(now time.Time, instance, line string) {
	if o == nil {
		return
	}
	slash := strings.LastIndexByte(instance, '/')
	unit, application := instance[:max(slash, 0)], instance[slash+1:]
	o.mu.Lock()
	kept := o.of[unit]
	if kept == nil {
		kept = o.begin(unit)
	}
	kept.at = now
	o.mu.Unlock()
	kept.lines.Add(now, application+": "+line)
}

func (o *Outputs) begin(unit string) *output {
	if o.of == nil {
		o.of = map[string]*output{}
	}
	if len(o.of) >= maxOutputs {
		oldest := ""
		for name, kept := range o.of {
			if oldest == "" || kept.at.Before(o.of[oldest].at) {
				oldest = name
			}
		}
		delete(o.of, oldest)
	}
	o.made++
	kept := &output{lines: tail.New(outputKept), number: o.made}
	o.of[unit] = kept
	return kept
}

package admin

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// A Written line comes from a process of a unit.
type Written struct {
	Member string
	tail.Line
}

const (
	outputWait  = time.Second            // for a line, before the client looks where the unit is
	activeAgain = 200 * time.Millisecond // while the unit is nowhere, or its member does not answer
)

// Output yields what the processes of a unit have written lately where it is active, at most so many lines; zero: all that is kept. With follow
// it goes on with new ones until ctx ends, and with the unit to its next member: there it leaves out what is older than the last line.
//
// If the unit is active nowhere, as after a crash, Output yields the last lines of each member that has some, and the member that wrote
// last comes last. It ends with an error if none has any, or nobody answers.
func (c Client) Output(ctx context.Context, unit model.Unit, latest int, follow bool) iter.Seq2[Written, error] {
	return func(yield func(Written, error) bool) {
		o := output{Client: c, q: &adminv1.LogRequest{Unit: unit.String(), Latest: uint32(max(latest, 0))}}
		for ctx.Err() == nil {
			lines, err := o.next(ctx, unit)
			if err != nil && !(follow && o.seen) {
				yield(Written{}, err)
				return
			}
			for _, line := range lines {
				if !yield(line, nil) {
					return
				}
			}
			if !follow {
				return
			}
			if err != nil {
				select {
				case <-ctx.Done():
				case <-time.After(activeAgain):
				}
			}
		}
	}
}

// output is a way along the members of a unit.
type output struct {
	Client
	member string // that is read; empty: none yet
	idle   bool   // it had nothing to say, so the unit may have left it
	q      *adminv1.LogRequest
	seen   bool      // a member has answered
	last   time.Time // of the latest line
	from   time.Time // what is older was written before the unit came to this member
}

// next returns the next lines, or none for a while.
func (o *output) next(ctx context.Context, unit model.Unit) (lines []Written, err error) {
	if o.member == "" || o.idle {
		why, err := o.Controls().Why(ctx, unit)
		if err != nil {
			return nil, err
		}
		if why.Active == "" && o.member == "" {
			return o.lastLines(ctx, why)
		}
		o.goTo(why.Active)
	}
	there := o.Client
	there.Member = o.member
	answer, err := question(ctx, there, adminv1.NewJournalClient(there.rpc()).Log, o.q)
	if o.idle = err != nil || len(answer.GetLines()) == 0; err != nil {
		return nil, err
	}
	if o.seen = true; answer.GetIncarnation() != o.q.GetIncarnation() {
		o.q.After = 0
	}
	for _, line := range answer.GetLines() {
		o.q.After = line.GetNumber()
		if at := adminwire.TimeOf(line.GetAt()); at.After(o.from) {
			lines = append(lines, Written{o.member, tail.Line{N: line.GetNumber(), At: at, Text: line.GetText()}})
			o.last = at
		}
	}
	o.q.Latest, o.q.Incarnation, o.q.Wait = 0, answer.GetIncarnation(), durationpb.New(outputWait)
	return lines, nil
}

// goTo reads on at the member that is active now. While none is, it stays.
func (o *output) goTo(active string) {
	if active != "" && active != o.member {
		o.member, o.from = active, o.last
		o.q.After, o.q.Incarnation = 0, 0
	}
}

// lastLines returns what the members in contact have kept of a unit that is active nowhere. A member that does not answer is left out.
func (o *output) lastLines(ctx context.Context, why model.Explanation) (lines []Written, err error) {
	var kept [][]Written
	failures := []error{fmt.Errorf("%w: %v has no active member, and no member has output of it: %s", ErrNotHeld, why.Unit, why.Why)}
	for _, other := range why.Others {
		if other.Code == model.OutOfContact {
			continue
		}
		there := o.Client
		there.Member = other.Member
		found, err := there.Lines(ctx, why.Unit, int(o.q.GetLatest()))
		failures = append(failures, err)
		var written []Written
		for _, line := range found {
			written = append(written, Written{other.Member, line})
		}
		if len(written) > 0 {
			kept = append(kept, written)
		}
	}
	if len(kept) == 0 {
		return nil, errors.Join(failures...)
	}
	slices.SortFunc(kept, func(a, b []Written) int { return a[len(a)-1].At.Compare(b[len(b)-1].At) })
	lines = slices.Concat(kept...)
	last := lines[len(lines)-1]
	o.member, o.seen, o.last, o.from = last.Member, true, last.At, last.At
	return lines, nil
}

// Lines returns what the processes of a unit have written on the member that answers, whether the unit is active there or not. For the zero unit
// it returns the member's own log. It returns at most so many lines; zero: all that are kept. It needs operator access.
func (c Client) Lines(ctx context.Context, unit model.Unit, latest int) (lines []tail.Line, err error) {
	answer, err := question(ctx, c, adminv1.NewJournalClient(c.rpc()).Log, &adminv1.LogRequest{Unit: unit.String(), Latest: uint32(max(latest, 0))})
	for _, line := range answer.GetLines() {
		lines = append(lines, tail.Line{N: line.GetNumber(), At: adminwire.TimeOf(line.GetAt()), Text: line.GetText()})
	}
	return lines, err
}

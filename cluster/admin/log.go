package admin

import (
	"context"
	"iter"
	"math"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// logWait is how long a question for the next line waits at most. It is less than what one member waits for another.
const logWait = 5 * time.Second

// Log implements the procedure of that name.
func (a *journalAPI) Log(ctx context.Context, r *adminv1.LogRequest) (*adminv1.LogResponse, error) {
	unit, err := unitIn(r.GetUnit())
	if err != nil {
		return nil, err
	}
	kept, incarnation := a.backend.Log()
	if r.GetUnit() != "" {
		kept, incarnation = a.backend.Output(unit)
	}
	after := r.GetAfter()
	if r.GetIncarnation() != incarnation {
		after = 0
	}
	lines := kept.After(after, math.MaxInt)
	if wait := min(r.GetWait().AsDuration(), logWait); len(lines) == 0 && wait > 0 {
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		lines = kept.Wait(ctx, after, math.MaxInt)
	}
	if most := int(r.GetLatest()); most > 0 && len(lines) > most {
		lines = lines[len(lines)-most:]
	}
	answer := &adminv1.LogResponse{Incarnation: incarnation}
	for _, line := range lines {
		answer.Lines = append(answer.Lines, &adminv1.LogLine{Number: line.N, At: moment(line.At), Text: strings.ToValidUTF8(line.Text, "?")})
	}
	return answer, nil
}

// Log yields the latest lines of the member's log, or with zero all that it has kept. With follow it continues until ctx ends. A gap
// in the line numbers means missing lines, and the numbers start again when the member restarts. It ends with an error if the member
// does not answer.
func (c Client) Log(ctx context.Context, latest int, follow bool) iter.Seq2[tail.Line, error] {
	return func(yield func(tail.Line, error) bool) {
		q := &adminv1.LogRequest{Latest: uint32(max(latest, 0))}
		for {
			answer, err := question(ctx, c, adminv1.NewJournalClient(c.rpc()).Log, q)
			if err != nil {
				if ctx.Err() == nil || !follow {
					yield(tail.Line{}, err)
				}
				return
			}
			if answer.GetIncarnation() != q.GetIncarnation() {
				q.After = 0
			}
			for _, line := range answer.GetLines() {
				q.After = line.GetNumber()
				if !yield(tail.Line{N: line.GetNumber(), At: timeOf(line.GetAt()), Text: line.GetText()}, nil) {
					return
				}
			}
			if !follow {
				return
			}
			q.Latest, q.Incarnation, q.Wait = 0, answer.GetIncarnation(), durationpb.New(logWait)
		}
	}
}

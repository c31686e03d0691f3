package admin

import (
	"context"
	"iter"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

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
				if !yield(tail.Line{N: line.GetNumber(), At: adminwire.TimeOf(line.GetAt()), Text: line.GetText()}, nil) {
					return
				}
			}
			if !follow {
				return
			}
			q.Latest, q.Incarnation, q.Wait = 0, answer.GetIncarnation(), durationpb.New(adminwire.LogWait)
		}
	}
}

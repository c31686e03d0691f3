package adminserver

import (
	"context"
	"math"
	"strings"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// Log implements the procedure of that name.
func (a *journalAPI) Log(ctx context.Context, r *adminv1.LogRequest) (*adminv1.LogResponse, error) {
	unit, err := adminwire.UnitIn(r.GetUnit())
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
	if wait := min(r.GetWait().AsDuration(), adminwire.LogWait); len(lines) == 0 && wait > 0 {
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		lines = kept.Wait(ctx, after, math.MaxInt)
	}
	if most := int(r.GetLatest()); most > 0 && len(lines) > most {
		lines = lines[len(lines)-most:]
	}
	answer := &adminv1.LogResponse{Incarnation: incarnation}
	for _, line := range lines {
		answer.Lines = append(answer.Lines, &adminv1.LogLine{Number: line.N, At: adminwire.Moment(line.At), Text: strings.ToValidUTF8(line.Text, "?")})
	}
	return answer, nil
}

package adminserver

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// An Examination is what the doctor needs besides an overview. The command line and the page judge by it, so that they give one verdict.
type Examination struct {
	Members    []admin.Checkup
	Survival   []admin.Survival
	Unforeseen error // why there is no Survival
	ofSpec     []admin.Alarm
}

// Examine adds to the checkups of the members what only a cluster with a leader can say.
func Examine(ctx context.Context, c admin.Client, members []admin.Checkup, s admin.Status) Examination {
	e := Examination{Members: members}
	if s.Leader == "" {
		return e
	}
	_, stored, err := c.Specifications().Version(ctx, 0)
	if err == nil { // a new cluster has none for a moment
		e.ofSpec = asynchronousByDefault(stored)
	}
	seen, err := c.Specifications().Foresee(ctx, admin.Supposition{Survival: true})
	e.Survival, e.Unforeseen = seen.Survival, err // the other findings stand without it
	return e
}

// Findings returns all that the doctor finds.
func (e Examination) Findings(o admin.Overview, now time.Time) []admin.Alarm {
	found := append(Diagnose(o, e.Members, now), e.ofSpec...)
	for _, s := range e.Survival {
		if a, is := s.Finding(); is {
			found = append(found, a)
		}
	}
	return found
}

// Verdict says how many findings need an operator. It is empty if none does.
func Verdict(found []admin.Alarm) string {
	urgent := 0
	for _, a := range found {
		if a.Severity != admin.Notice {
			urgent++
		}
	}
	if urgent == 0 {
		return ""
	}
	return plural.Either(urgent, "finding needs", "findings need") + " an operator"
}

// asynchronousByDefault finds the databases that a release up to 0.8 has stored without the field synchronous.
func asynchronousByDefault(s *spec.Spec) (found []admin.Alarm) {
	for _, name := range slices.Sorted(maps.Keys(s.Applications)) {
		if p := s.Applications[name].Postgres; p != nil && p.Synchronous == nil {
			text := name + " replicates asynchronously, by the default of a former release, so a failover can lose acknowledged commits"
			found = append(found, admin.Alarm{Name: model.AlarmAsynchronous, Text: text}.Declared())
		}
	}
	return found
}

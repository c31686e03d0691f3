package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/spec"
)

// An era is a specification with its fleet, from when the driver has learnt of it. That is up to lookEvery after it was stored.
type era struct {
	from  time.Duration
	spec  *spec.Spec
	units *spec.Units
}

// A history is what was specified during a run, and what ran where. The mutex of the judge guards it.
type history struct {
	eras        []era
	roles       []*stay                // all stays, in the order of their beginning
	activations map[model.Unit][]*stay // the active stays of each unit, in that order
	declined    map[string][]string    // by unit: the members that its placement function has left out of its latest answer
}

func (h *history) record(s *stay) {
	h.roles = append(h.roles, s)
	if s.start.Role != app.Active {
		return
	}
	for _, other := range h.activations[s.name.Unit] {
		if other.member == s.member && other.start.Epoch == s.start.Epoch {
			other.origin = s.origin // an activation has one origin, whichever of its applications starts first
		}
	}
	h.activations[s.name.Unit] = append(h.activations[s.name.Unit], s)
}

// originOf returns the earliest stay whose definition a new stay may have kept. An active keeps the definition of the standby that it
// was or that it replaces, and a restart in place keeps that of the first start. Any other stay is its own origin.
func (h *history) originOf(s, before *stay) *stay {
	origin := s
	if before != nil {
		origin = before.origin
	} else if i := slices.IndexFunc(h.roles, s.replacesStandby); i >= 0 {
		origin = h.roles[i].origin
	}
	for _, other := range h.activations[s.name.Unit] {
		if other.member == s.member && other.start.Epoch == s.start.Epoch && other.origin.began < origin.began {
			origin = other.origin
		}
	}
	return origin
}

// replacesStandby says whether an active begins while an application that its unit has lost still stands by on its member. A member keeps
// one definition for the whole unit, so the active runs by that of the standby.
func (s *stay) replacesStandby(other *stay) bool {
	if s.start.Role != app.Active || s.unit.Rules == nil {
		return false
	}
	isSameCopy := other.member == s.member && other.name.Unit == s.name.Unit
	standsBy := other.start.Role == app.Standby && (!other.over || other.ended == s.began)
	return isSameCopy && standsBy && !slices.Contains(s.unit.Run, other.name.App)
}

// beginEra records the specification that the driver has now.
func (j *judge) beginEra() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.eras = append(j.eras, era{j.run.now(), j.run.spec, j.run.units})
}

// erasIn returns the eras that may have been in force in a period.
func (h *history) erasIn(from, to time.Duration) (found []era) {
	for i, e := range h.eras {
		isOver := i+1 < len(h.eras) && h.eras[i+1].from < from
		if !isOver && e.from <= to+lookEvery {
			found = append(found, e)
		}
	}
	return found
}

// lastActive returns the latest active stay of a unit; nil if it has had none.
func (h *history) lastActive(unit model.Unit) *stay {
	if all := h.activations[unit]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// successor returns the first active stay of the unit that began once s had left its role; nil if there is none.
func (h *history) successor(s *stay) *stay {
	for _, next := range h.activations[s.name.Unit] {
		if next != s && next.began >= s.until() {
			return next
		}
	}
	return nil
}

// until returns when a stay was told to leave its role, or its process ended.
func (s *stay) until() time.Duration {
	until := forever
	for _, end := range []time.Duration{s.left, s.lost, s.ended} {
		if end > 0 {
			until = min(until, end)
		}
	}
	return until
}

// watchedPlacement returns the placement functions of a run, each wrapped so that the judge sees its answers.
func (j *judge) watchedPlacement(functions map[string]placement.Func) map[string]placement.Func {
	watched := map[string]placement.Func{}
	for name, place := range functions {
		watched[name] = func(r placement.Request) []string {
			chosen := place(r)
			if !r.Standby {
				j.noteDeclined(r, chosen)
			}
			return chosen
		}
	}
	return watched
}

func (j *judge) noteDeclined(r placement.Request, chosen []string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.declined[r.Unit] = nil
	for _, c := range r.Candidates {
		if !slices.Contains(chosen, c.Name) {
			j.declined[r.Unit] = append(j.declined[r.Unit], c.Name)
		}
	}
}

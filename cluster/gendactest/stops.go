package gendactest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

var errBusy = errors.New("gendactest: told to fail its stop")

// failStop makes the stops of a unit's active instances fail for a time, if their application holds the unit after that.
func (r *run) failStop(f fault) error {
	unit := r.unitNow(f.on[0])
	r.judge.mu.Lock()
	defer r.judge.mu.Unlock()
	err := fmt.Errorf("%s has no active instance with on_stop_failure: hold", unit)
	for _, s := range r.judge.stays {
		if s.name.Unit.String() == unit && s.acts() && r.first.Applications[original(s.name.App)].HoldsFailedStop() {
			r.judge.tell("%v cannot stop for %v", s, f.last)
			s.busyUntil, err = r.now()+f.last, nil
		}
	}
	return err
}

// stopFails says whether a stop that is about to return has to fail.
func (j *judge) stopFails(s *stay) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	switch busy := j.run.now() < s.busyUntil; {
	case s.member.dead.Load():
	case busy && s.release == nil:
		j.tell("%v fails to stop", s)
		s.release = j.run.causes.open(cause{kind: unstopped, member: s.member.Name(), group: s.name.Unit.String()})
		j.unstopped = append(j.unstopped, s)
	case !busy && s.release != nil:
		j.tell("%v has released its resources", s)
		s.release()
		s.release = nil
	}
	return s.release != nil
}

// stuck says whether a stop has failed, and neither a retry nor the operator has cleaned up.
func (s *stay) stuck() bool {
	r := s.member.run
	return s.release != nil && !r.causes.has(cause{vouched, s.member.Name(), s.name.Unit.String(), s.ended, r.now()})
}

// confirmStops does what the alarm stop-failed asks for, where no process is left to retry.
func (r *run) confirmStops(unit model.Unit) {
	r.judge.mu.Lock()
	all := slices.Clone(r.judge.unstopped)
	r.judge.mu.Unlock()
	for _, s := range all {
		if via := r.contact(); via != nil && s.name.Unit == unit && s.member.dead.Load() {
			r.wish(fault{what: "confirm-stopped"}, via, []string{unit.String(), s.member.Name()})
		}
	}
}

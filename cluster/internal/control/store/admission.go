package store

import (
	"maps"
	"strings"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// An Admission makes a process a member of an open type. It is a record of its own, and no part of any version of the specification.
type Admission struct {
	Member   model.Member      `json:"member"` // the latest process that has asked under this name
	Addr     string            `json:"addr"`
	Type     string            `json:"type"`
	Labels   map[string]string `json:"labels,omitempty"`
	Capacity map[string]int    `json:"capacity,omitempty"`
	Thin     bool              `json:"thin,omitempty"` // the process is outside Raft

	Rev    uint64 `json:"-"` // of its last change
	Erased bool   `json:"-"` // only in Changes
}

// Described returns the member as a specification has it.
func (a Admission) Described() spec.Member {
	return spec.Member{Addr: a.Addr, Type: a.Type, Labels: a.Labels, Capacity: a.Capacity}
}

// Admissions are all admissions at one moment. Nobody may change them.
type Admissions struct {
	ByName map[string]Admission
}

// after returns the admissions with some changes.
func (all Admissions) after(changes []Admission) Admissions {
	next := Admissions{ByName: make(map[string]Admission, len(all.ByName)+1)}
	maps.Copy(next.ByName, all.ByName)
	for _, a := range changes {
		put(next.ByName, a.Member.Name, a, !a.Erased)
	}
	return next
}

// With returns the same version with other admissions: its Spec and its Units have the admitted members. It costs time in the number of
// members and of groups, and a copy of the list of units if the candidates of a group have changed.
func (s *Specification) With(all Admissions) *Specification {
	effective := *s
	effective.Admissions = all
	if len(all.ByName) == 0 && len(s.Admissions.ByName) == 0 {
		return &effective
	}
	admitted := make(map[string]spec.Member, len(all.ByName))
	for name, a := range all.ByName {
		admitted[name] = a.Described()
	}
	effective.Spec = s.Spec.With(admitted)
	effective.Units = s.Units.For(effective.Spec)
	return &effective
}

// Follows reports whether s has a later version than was, or later admissions.
func (s *Specification) Follows(was *Specification) bool {
	return s.Rev > was.Rev || (s.Rev == was.Rev && s.admissionsTaken > was.admissionsTaken)
}

// AdmissionRecord stores an admission, if the one that it replaces still has the revision rev; zero: there was none.
func AdmissionRecord(a Admission, rev uint64) Record {
	return Record{Key: admissionKeys + a.Member.Name, Value: encode(a), Guarded: true, Rev: rev}
}

// ForgetAdmission erases an admission, unless a later process has renewed it.
func ForgetAdmission(a Admission) Record {
	return Record{Key: admissionKeys + a.Member.Name, Guarded: true, Rev: a.Rev}
}

func (c *Changes) addAdmission(ev gdict.Event) error {
	a, err := decode[Admission](ev)
	if err != nil {
		return err
	}
	a.Member.Name, a.Rev, a.Erased = strings.TrimPrefix(ev.Key, admissionKeys), ev.Rev, ev.Erased
	c.admissions = append(c.admissions, a)
	return nil
}

// admit gives changes the effective specification, if its version or the admissions have changed. Only the goroutine of follow calls it.
func (c *Cache) admit(changes *Changes) {
	if len(changes.admissions) > 0 {
		c.admissions = c.admissions.after(changes.admissions)
		c.admissionsTaken++
		if changes.Specification == nil {
			changes.Specification = c.specification.Load()
		}
	}
	if changes.Specification != nil {
		changes.Specification = changes.Specification.With(c.admissions)
		changes.Specification.admissionsTaken = c.admissionsTaken
	}
}

package spec

import (
	"cmp"
	"time"
)

// defaultMaxLag is the max_lag of a group with a probe.
const defaultMaxLag = 5 * time.Second

// Services are the rules of a unit's applications that have state.
type Services struct {
	Probed []string         // the applications of Run that have a probe
	Probes map[string]Probe // of those
	Roles  []string         // those that are promoted and demoted
	MaxLag time.Duration    // of the group, or its default
}

// services returns nil if no application has a probe or roles.
func (s *Spec) services(g Group, run []string) *Services {
	found := Services{MaxLag: cmp.Or(g.MaxLag.Std(), defaultMaxLag)}
	for _, name := range run {
		a := s.Applications[name].Expanded()
		if a.HasRoles() {
			found.Roles = append(found.Roles, name)
		}
		if a.Probe == nil {
			continue
		}
		if found.Probes == nil {
			found.Probes = map[string]Probe{}
		}
		probe := *a.Probe
		probe.fill()
		found.Probed, found.Probes[name] = append(found.Probed, name), probe
	}
	if found.Probed == nil && found.Roles == nil {
		return nil
	}
	return &found
}

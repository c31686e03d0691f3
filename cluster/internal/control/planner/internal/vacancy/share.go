package vacancy

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/spec"
)

// A Resource is an application or an address.
type Resource struct {
	application, address string
	dropped              bool
}

// renamed stands for an application that was removed together with its unit: any new one may be the same under another name.
var renamed = Resource{}

// dropped stands for an application that was removed from a unit that stays: a new one of another group may be the same.
var dropped = Resource{dropped: true}

func (r Resource) String() string { return cmp.Or(r.application, r.address, "a removed application") }

func resources(applications, addresses []string) (all []Resource) {
	for _, name := range applications {
		all = append(all, Resource{application: name})
	}
	for _, address := range addresses {
		all = append(all, Resource{address: address})
	}
	return all
}

// A Share is what the present specification gives a unit.
type Share struct {
	Rules     *spec.Rules
	Addresses []string // of Rules.Run
	Removed   bool     // the specification no longer has the unit, and gives it nothing
}

// Addresses returns the virtual IP addresses of some applications, in canonical form.
func Addresses(s *spec.Spec, applications []string) (addresses []string) {
	for _, name := range applications {
		if vip := s.Applications[name].VIP; vip != nil {
			prefix, _ := vip.Prefix() // the specification is valid
			addresses = append(addresses, prefix.Addr().String())
		}
	}
	return addresses
}

// Surplus returns what an activation was given and the specification no longer gives its unit.
func (s Share) Surplus(a *record.Activation) []Resource {
	if s.Removed {
		return resources(a.Apps, a.Addresses)
	}
	if a.Definition == s.Rules.Definition {
		return nil
	}
	return slices.DeleteFunc(resources(a.Apps, a.Addresses), func(r Resource) bool {
		return slices.Contains(s.Rules.Run, r.application) || slices.Contains(s.Addresses, r.address)
	})
}

// Gains returns what the activation after last has and last has not held. Many units may run one application, so a unit keeps what it
// has whoever else claims it.
func (s Share) Gains(last *record.Activation, completed []string) []Resource {
	holds := last != nil && !last.Released
	if holds && last.Definition == s.Rules.Definition {
		return nil
	}
	return slices.DeleteFunc(resources(s.Rules.Run, s.Addresses), func(r Resource) bool {
		if r.application == "" {
			return holds && slices.Contains(last.Addresses, r.address)
		}
		had := holds && (len(last.Apps) == 0 || slices.Contains(last.Apps, r.application))
		return had || slices.Contains(completed, r.application)
	})
}

// Newcomers counts the applications that the specification has given to a unit since its latest activation.
func (s Share) Newcomers(o *record.Order) (n int) {
	a := cmp.Or(o.Active, o.Previous)
	if a == nil && o.Epoch == 0 {
		return len(s.Rules.Run)
	}
	if a == nil || a.Definition == s.Rules.Definition || len(a.Apps) == 0 {
		return 0
	}
	for _, name := range s.Rules.Run {
		if !slices.Contains(a.Apps, name) && !slices.Contains(o.Completed, name) {
			n++
		}
	}
	return n
}

// Claimed returns what a unit holds by an order beyond its share. lingering are the applications of a removed unit that still run
// without an activation, and known are the applications of the specification.
func (s Share) Claimed(o *record.Order, lingering []string, known map[string]spec.Application) []Resource {
	held := resources(lingering, nil)
	if a := cmp.Or(o.Active, o.Previous); a != nil && !a.Released {
		held = s.Surplus(a)
	}
	unknown := 0
	for _, r := range held {
		if _, is := known[r.application]; r.application != "" && !is {
			unknown++
		}
	}
	switch {
	case unknown == 0:
	case s.Removed:
		held = append(held, renamed)
	default:
		held = append(held, dropped)
	}
	return held
}

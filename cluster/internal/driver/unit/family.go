package unit

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// maxFamily bounds the units that one unit stands for.
const maxFamily = 64

// A family is the status of a unit, and then those of all units that systemd stops with it. Its parts are the unit and those that are PartOf=
// it: Debian's postgresql.service, for one, runs nothing itself. The others only depend on it, so their failures are not the unit's.
type family []status

// partOf is the property that names the units which are PartOf= another.
const partOf = "ConsistsOf"

func (u unit) family() (family, error) {
	parts, err := u.parts()
	if err != nil {
		return nil, err
	}
	return parts.with(partOf, "BoundBy", "RequiredBy", "RequisiteOf", "PropagatesStopTo")
}

func (u unit) parts() (family, error) {
	s, err := u.show()
	if err != nil {
		return nil, err
	}
	return family{s}.with(partOf)
}

// with adds the units that these properties lead to, directly or through others.
func (f family) with(properties ...string) (family, error) {
	for next := f.related(properties...); len(next) > 0; next = f.related(properties...) {
		if len(f)+len(next) > maxFamily {
			return nil, fmt.Errorf("more than %d units stop with %s", maxFamily, f[0]["Id"])
		}
		found, err := show(next...)
		if err != nil {
			return nil, err
		}
		f = append(f, found...)
	}
	return f, nil
}

// related returns the units outside of the family that these properties name.
func (f family) related(properties ...string) (units []unit) {
	known := f.names()
	for _, s := range f {
		for _, property := range properties {
			for name := range strings.FieldsSeq(s[property]) {
				if name = unquote(name); !slices.Contains(known, name) {
					known, units = append(known, name), append(units, unit(name))
				}
			}
		}
	}
	return units
}

// split returns the parts, which come first, and the units that only depend on them.
func (f family) split() (parts, dependents family) {
	n := 1
	for n < len(f) && slices.Contains(f[:n].related(partOf), unit(f[n]["Id"])) {
		n++
	}
	return f[:n], f[n:]
}

// unquote undoes what systemctl does to a name with a backslash in a list.
func unquote(name string) string {
	if plain, err := strconv.Unquote(name); err == nil {
		return plain
	}
	return name
}

func (f family) names() (names []string) {
	for _, s := range f {
		names = append(names, s["Id"])
	}
	return names
}

// find returns the first status that has a property; nil if there is none.
func (f family) find(has func(status) bool) status {
	if at := slices.IndexFunc(f, has); at >= 0 {
		return f[at]
	}
	return nil
}

// unstopped returns a unit that runs, or is on its way.
func (f family) unstopped() status { return f.find(func(s status) bool { return !s.stopped() }) }

// brokenPart returns the error of a part that has failed.
func (f family) brokenPart() error {
	if s := f[1:].find(func(s status) bool { return s["ActiveState"] == "failed" }); s != nil {
		return errors.New(s.String())
	}
	return nil
}

// systemctl runs a verb on all units.
func (f family) systemctl(args ...string) error {
	_, err := systemctl(slices.Concat(args, []string{"--"}, f.names())...)
	return err
}

func shuttingDown() bool {
	out, _ := systemctl("show", "--property=SystemState", "--value")
	return strings.TrimSpace(out) == "stopping"
}

// report is the line of a probe. A unit that only depends on a stopped one counts until its own stop is over.
func (f family) report() string {
	parts, dependents := f.split()
	switch {
	case parts.unstopped() != nil, dependents.find(status.stopping) != nil:
		return "role=active"
	case f[0].unusable() != "":
		return "role=stopped promotable=false reason=" + f[0].unusable()
	}
	for _, s := range f {
		if why := s.excusedStop(); why != "" {
			return "role=stopped promotable=true clean=false reason=" + s["Id"] + ": " + why
		}
	}
	return "role=stopped promotable=true"
}

package gendactest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

// renamed is added to a name by one rename, and taken off by the next.
const renamed = ".renamed"

// original returns the name that an application or a group has in the first version.
func original(name string) string { return strings.TrimSuffix(name, renamed) }

func otherName(name string) string { return original(name) + given(original(name) == name, renamed) }

// errNoChange means that a mutation does not lead to another valid specification.
var errNoChange = errors.New("no new version")

// A draft is a copy of a specification that is being changed.
type draft struct {
	*spec.Spec
	first    *spec.Spec
	previous func() (*spec.Spec, error)
}

// mutations has the verbs of scripts that apply a version. Their words are names that the draft has.
var mutations = map[string]func(d *draft, on []string) error{
	"rename-app": (*draft).renameApp, "move-app": (*draft).moveApp, "swap-vips": (*draft).swapVIPs,
	"redefine": (*draft).redefine, "reconfigure": (*draft).reconfigure,
	"rename-group": (*draft).renameGroup, "drop-group": (*draft).dropGroup, "scale": (*draft).scale, "reorder": (*draft).reorder,
	"budget": (*draft).budget, "retime": (*draft).retime,
	"add": (*draft).add, "remove": (*draft).remove, "rollback": (*draft).rollback, "restore": (*draft).restore,
}

// mutate returns the version that a verb makes of another. Every error matches errNoChange.
func (d draft) mutate(was *spec.Spec, what string, words []string) (*spec.Spec, error) {
	names, err := namesIn(was, kinds[what].on, words)
	if err == nil {
		err = d.copyOf(was)
	}
	if err == nil {
		err = mutations[what](&d, names)
	}
	if err == nil {
		err = d.Validate()
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errNoChange, err)
	case d.Digest() == was.Digest():
		return nil, fmt.Errorf("%w: nothing would differ", errNoChange)
	}
	return d.Spec, nil
}

func (d *draft) copyOf(s *spec.Spec) (err error) {
	d.Spec, err = spec.ParseJSON(s.JSON())
	return err
}

// namesIn returns what applications and groups of the first version are called in s.
func namesIn(s *spec.Spec, nouns []noun, words []string) (names []string, err error) {
	for i, name := range words {
		if _, has := s.Applications[name]; !has && (nouns[i] == anApp || nouns[i] == aVIP) {
			name = otherName(name)
		}
		if nouns[i] == aGroup {
			g := groupIn(s, name)
			if g == nil {
				return nil, fmt.Errorf("group %s was dropped", name)
			}
			name = g.Name
		}
		names = append(names, name)
	}
	return names, nil
}

// groupIn finds a group under either of its names; nil if s does not have it.
func groupIn(s *spec.Spec, name string) *spec.Group {
	for i, g := range s.Groups {
		if original(g.Name) == original(name) {
			return &s.Groups[i]
		}
	}
	return nil
}

// renameIn renames the entries NAME and NAME/... of lists.
func renameIn(name string, lists ...[]string) {
	for _, list := range lists {
		for i, entry := range list {
			if first, _, _ := strings.Cut(entry, "/"); first == name {
				list[i] = otherName(name) + entry[len(name):]
			}
		}
	}
}

func renameKey[V any](name string, in map[string]V) {
	if v, has := in[name]; has {
		in[otherName(name)] = v
		delete(in, name)
	}
}

func without(list []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(entry string) bool { return entry == name })
}

func (d *draft) renameApp(on []string) error {
	renameKey(on[0], d.Applications)
	renameIn(on[0], slices.Collect(maps.Values(d.Roles))...)
	for _, g := range d.Groups {
		renameIn(on[0], g.Run, g.StandbyRun)
		renameKey(on[0], g.Config)
	}
	return nil
}

// moveApp takes an application out of its groups and into another. A group that is left empty goes.
func (d *draft) moveApp(on []string) error {
	name, to := on[0], groupIn(d.Spec, on[1])
	if slices.Contains(to.Run, name) {
		return nil
	}
	for i := range d.Groups {
		g := &d.Groups[i]
		g.Run, g.StandbyRun = without(g.Run, name), without(g.StandbyRun, name)
		delete(g.Config, name)
	}
	to.Run = append(to.Run, name)
	d.Groups = slices.DeleteFunc(d.Groups, func(g spec.Group) bool { return len(g.Run) == 0 })
	return nil
}

func (d *draft) swapVIPs(on []string) error {
	a, b := d.Applications[on[0]], d.Applications[on[1]]
	a.VIP, b.VIP = b.VIP, a.VIP
	d.Applications[on[0]], d.Applications[on[1]] = a, b
	return nil
}

// redefine changes how an application is started, so that its units restart.
func (d *draft) redefine(on []string) error {
	a := d.Applications[on[0]]
	a.StartTimeout += spec.Duration(time.Millisecond)
	d.Applications[on[0]] = a
	return nil
}

// reconfigure adds a key to the config of an application, or takes it out again.
func (d *draft) reconfigure(on []string) error {
	a := d.Applications[on[0]]
	config := spec.Config{operatorName: true}
	maps.Copy(config, a.Config)
	if _, had := a.Config[operatorName]; had {
		delete(config, operatorName)
	}
	a.Config = config
	d.Applications[on[0]] = a
	return nil
}

func (d *draft) renameGroup(on []string) error {
	renameIn(on[0], slices.Collect(maps.Values(d.Modes))...)
	for i := range d.Groups {
		g := &d.Groups[i]
		renameIn(on[0], g.Needs, g.StartBefore)
		for _, name := range []*string{&g.Name, &g.AtStandby, &g.AtSpares} {
			if *name == on[0] {
				*name = otherName(*name)
			}
		}
	}
	return nil
}

func (d *draft) dropGroup(on []string) error {
	d.Groups = slices.DeleteFunc(d.Groups, func(g spec.Group) bool { return g.Name == on[0] })
	return nil
}

// scale adds a copy, or takes it away again. A group of one copy is not scaled: its application may rely on being the only one.
func (d *draft) scale(on []string) error {
	if g, first := groupIn(d.Spec, on[0]), groupIn(d.first, on[0]).Copies; first > 1 {
		g.Copies = 2*first + 1 - g.Copies
	}
	return nil
}

func (d *draft) reorder(on []string) error {
	slices.Reverse(groupIn(d.Spec, on[0]).On)
	return nil
}

func (d *draft) budget([]string) error {
	d.MoveBudget = given(d.MoveBudget != "1", "1")
	return nil
}

// retime doubles the timing of the first version, or goes back to that.
func (d *draft) retime([]string) error {
	if d.Timing != d.first.Timing {
		d.Timing = d.first.Timing
		return nil
	}
	for _, t := range []*spec.Duration{&d.Timing.Heartbeat, &d.Timing.Election, &d.Timing.Lease, &d.Timing.StartAfter, &d.Timing.ClockMargin} {
		*t *= 2
	}
	return nil
}

func (d *draft) add(on []string) error {
	if _, has := d.Members[on[0]]; !has {
		m := d.first.Members[on[0]]
		m.Addr = addressOf(on[0])
		d.Members[on[0]] = m
		d.Electorate.Expect = len(d.Members)
	}
	return nil
}

func (d *draft) remove(on []string) (err error) {
	d.Spec, err = d.Without(on[0])
	return err
}

func (d *draft) rollback([]string) error {
	previous, err := d.previous()
	if err != nil {
		return err
	}
	return d.copyOf(previous)
}

func (d *draft) restore([]string) error {
	members := d.Candidates()
	err := d.copyOf(d.first)
	for i := 0; i < len(members) && err == nil; i++ {
		err = d.add(members[i:])
	}
	return err
}

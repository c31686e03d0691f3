package program

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/spec"
)

// copies is the number of units of a group of entities: enough to spread it over some dozen members.
const copies = 32

// A form is one of the kinds of group that a program can declare.
type form uint8

const (
	singletonForm form = iota
	entitiesForm
	pairForm
	poolForm
	eachMemberForm
)

// A layout is what the specification says of a group, besides its name.
type layout struct {
	form          form
	active, spare int           // the size of a pool
	types         []string      // the member types that may run the group, sorted; empty for all
	preferred     []string      // member types that come before those, the best first
	standIns      bool          // servers may run the group if no member of those types can
	placement     string        // the name of a placement function, or empty
	apps          []Application // nil for a group of Program.Apps or Program.Entities
	isBalanced    bool
}

const serverType, workerType = "server", "worker"

// derived returns the text of the specification of a program that has no file. The order of Entities and Groups makes no difference,
// since any difference is a new version for the cluster.
func (p Program) derived(cluster string) []byte { return render(cluster, p.layouts()) }

// layouts returns all groups by name.
func (p Program) layouts() map[string]layout {
	layouts := map[string]layout{}
	for name := range p.Apps {
		layouts[name] = layout{form: singletonForm}
	}
	for _, kind := range p.Entities {
		layouts[kind.Group()] = layout{form: entitiesForm}
	}
	for _, g := range p.Groups {
		layouts[g.name] = g.layout
	}
	return layouts
}

// inDevelopment returns the program with groups that also run on processes without flags, which are servers.
func (p Program) inDevelopment() Program {
	p.Groups = slices.Clone(p.Groups)
	for i, g := range p.Groups {
		p.Groups[i].layout.standIns = len(g.layout.types) > 0 && !slices.Contains(g.layout.types, serverType)
	}
	return p
}

func render(cluster string, layouts map[string]layout) []byte {
	names := slices.Sorted(maps.Keys(layouts))
	var text bytes.Buffer
	fmt.Fprintf(&text, "cluster: %s\n", scalar(cluster))
	text.WriteString("member_types:\n  server: {open: true, votes: true}\n")
	for _, name := range thinTypes(layouts) {
		fmt.Fprintf(&text, "  %s: {open: true, thin: true}\n", scalar(name))
	}
	text.WriteString("applications:\n")
	rules := rulesOf(layouts)
	for _, name := range slices.Sorted(maps.Keys(rules)) {
		fmt.Fprintf(&text, "  %s: {%s}\n", scalar(name), rules[name])
	}
	text.WriteString("groups:\n")
	for _, name := range names {
		fmt.Fprintf(&text, "  - {name: %s, %s%s%s}\n", scalar(name), layouts[name].where(), layouts[name].what(name), layouts[name].stays())
	}
	return text.Bytes()
}

func thinTypes(layouts map[string]layout) []string {
	types := []string{workerType}
	for _, l := range layouts {
		types = slices.Concat(types, l.types, l.preferred)
	}
	slices.Sort(types)
	return slices.DeleteFunc(slices.Compact(types), func(name string) bool { return name == serverType })
}

// rulesOf returns the fields of each application, by name.
func rulesOf(layouts map[string]layout) map[string]string {
	rules := map[string]string{}
	for name, l := range layouts {
		rules[name] = ""
		for _, a := range l.apps {
			rules[a.name] = a.limits.rules()
		}
	}
	return rules
}

// stays returns the fields that keep a healthy active where it is, each with a comma before it.
func (l layout) stays() string {
	switch {
	case len(l.preferred) > 0 && l.isBalanced:
		return ", packed: false"
	case len(l.preferred) > 0:
		return ", packed: false, rebalance_after: never"
	case l.apps == nil || l.isBalanced || l.form == eachMemberForm || l.placement != "":
		return ""
	case l.standIns && l.form != pairForm: // without a standby, a unit would return to the better tier
		return ", rebalance_after: never, packed: true"
	}
	return ", rebalance_after: never"
}

// where returns the fields of a group that choose its members, each with a comma after it.
func (l layout) where() (fields string) {
	switch {
	case len(l.preferred) > 0:
		fields = fmt.Sprintf("on: [%s], ", strings.Join(l.tiers(), ", "))
	case l.standIns:
		fields = fmt.Sprintf("on: [%s, %s], ", list(l.types...), serverType)
	case len(l.types) > 0:
		fields = fmt.Sprintf("types: %s, ", list(l.types...))
	}
	if l.placement != "" {
		fields += fmt.Sprintf("placement: %s, ", scalar(l.placement))
	}
	return fields
}

// tiers returns the candidates of a group with preferred types, the best first.
func (l layout) tiers() (tiers []string) {
	isPreferred := func(name string) bool { return slices.Contains(l.preferred, name) }
	for _, name := range l.preferred {
		tiers = append(tiers, scalar(name))
	}
	others := slices.Clone(l.types)
	if len(others) == 0 {
		others = []string{serverType, workerType}
	}
	if others = slices.DeleteFunc(others, isPreferred); len(others) > 0 {
		tiers = append(tiers, list(others...))
	}
	if l.standIns && !isPreferred(serverType) {
		tiers = append(tiers, serverType)
	}
	return tiers
}

// what returns the fields of a group that say how many instances of an application run.
func (l layout) what(application string) string {
	names := []string{application}
	for _, a := range l.apps[min(1, len(l.apps)):] {
		names = append(names, a.name)
	}
	run := "run: " + list(names...)
	switch l.form {
	case entitiesForm:
		return fmt.Sprintf("copies: %d, %s", copies, run)
	case pairForm:
		return run + ", standby: 1"
	case poolForm:
		return fmt.Sprintf("pool: {active: %d, spare: %d, %s}", l.active, l.spare, run)
	case eachMemberForm:
		return "each_member: " + list(names...)
	case singletonForm:
	}
	return run
}

func list(names ...string) string {
	scalars := make([]string, len(names))
	for i, name := range names {
		scalars[i] = scalar(name)
	}
	return "[" + strings.Join(scalars, ", ") + "]"
}

var (
	plainName   = regexp.MustCompile(`^[A-Za-z][\w.-]*$`)
	yamlKeyword = regexp.MustCompile(`^(?i:null|true|false)$`)
)

// scalar quotes a name that YAML would read as something else.
func scalar(name string) string {
	if plainName.MatchString(name) && !yamlKeyword.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}

// parse checks the derived specification, and has edit, which may be nil, change it. An error names no line, because there is no file.
func parse(text []byte, edit func(*spec.Spec)) (*spec.Spec, error) {
	s, err := spec.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("the specification that is derived from the program: %w", err)
	}
	if edit == nil {
		return s, nil
	}
	s.Timing = spec.Timing{} // the defaults of Timing follow from each other
	edit(s)
	for i, g := range s.Groups {
		staysAnyway := g.Pinned || g.Placement != "" || g.Failover == spec.Manual || g.AtStandby != "" || g.AtSpares != ""
		if staysAnyway && g.RebalanceAfter == spec.Never { // these fields allow no rebalance_after
			s.Groups[i].RebalanceAfter = 0
		}
	}
	if err := s.Validate(); err != nil {
		return nil, fmt.Errorf("the specification that is derived from the program, after Edit: %w", err)
	}
	return s, nil
}

package program

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/gendac/gendac/cluster/spec"
)

// copies is the number of units of a group of entities: enough to spread it over some dozen members.
const copies = 32

// derived returns the text of the specification of a program that has no file. The order of Entities makes no difference, since any
// difference is a new version for the cluster.
func (p Program) derived(cluster string) []byte { return render(cluster, p.groups()) }

// groups says of each group whether it has entities.
func (p Program) groups() map[string]bool {
	entities := map[string]bool{}
	for name := range p.Apps {
		entities[name] = false
	}
	for _, kind := range p.Entities {
		entities[kind.Group()] = true
	}
	return entities
}

func render(cluster string, entities map[string]bool) []byte {
	names := slices.Sorted(maps.Keys(entities))
	var text bytes.Buffer
	fmt.Fprintf(&text, "cluster: %s\n", scalar(cluster))
	text.WriteString("member_types:\n  server: {open: true, votes: true}\n  worker: {open: true, thin: true}\n")
	text.WriteString("applications:\n")
	for _, name := range names {
		fmt.Fprintf(&text, "  %s: {}\n", scalar(name))
	}
	text.WriteString("groups:\n")
	for _, name := range names {
		count := ""
		if entities[name] {
			count = fmt.Sprintf("copies: %d, ", copies)
		}
		fmt.Fprintf(&text, "  - {name: %s, %srun: [%[1]s]}\n", scalar(name), count)
	}
	return text.Bytes()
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

// parse checks the derived specification. An error names no line, because there is no file.
func parse(text []byte) (*spec.Spec, error) {
	s, err := spec.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("the specification that is derived from the program: %w", err)
	}
	return s, nil
}

// mayReplace returns why the program's specification must not replace the cluster's by itself: somebody has written that one, or a
// group of it would be removed.
func (p Program) mayReplace(current *spec.Spec) error {
	groups := map[string]bool{}
	for _, g := range current.Groups {
		groups[g.Name] = g.Copies > 1
	}
	if derived, err := spec.Parse(render(current.Cluster, groups)); err != nil || derived.Digest() != current.Digest() {
		return errors.New("the cluster uses a specification that was not derived from the program: start the members with -f and that file")
	}
	own := p.groups()
	for _, g := range current.Groups {
		if _, isKept := own[g.Name]; !isKept {
			return fmt.Errorf("the program lacks the group %s: to remove it, apply what --print-spec prints, with --stop-removed", g.Name)
		}
	}
	return nil
}

package spec

import (
	"fmt"

	"go.yaml.in/yaml/v4"
)

const (
	// maxExpansion bounds the bytes that aliases add to a document: a few nested ones can stand for billions of values.
	maxExpansion = 16 << 20
	// nodeCost is what a value counts for, besides its text and its path.
	nodeCost = 32
)

// An expansion tracks the aliases of one document.
type expansion struct {
	open  map[*yaml.Node]bool // the anchors that are being expanded
	bytes int
}

// follow calls visit with n, or with the node that n is an alias of.
func (d *decoder) follow(n *yaml.Node, field string, visit func(*yaml.Node) error) error {
	if n.Kind == yaml.AliasNode {
		if d.expansion.open[n.Alias] {
			return d.fail(n, field, "*"+n.Value, "the alias is inside its own anchor")
		}
		n = n.Alias
		d.expansion.open[n] = true
		defer delete(d.expansion.open, n)
	}
	if len(d.expansion.open) > 0 {
		if d.expansion.bytes += nodeCost + len(field) + len(n.Value); d.expansion.bytes > maxExpansion {
			return d.fail(n, field, "", fmt.Sprintf("aliases expand to more than %d MiB: use fewer or smaller ones", maxExpansion>>20))
		}
	}
	return visit(n)
}

// entries calls each with the pairs of a mapping, then with those that it merges (<<) and does not override.
func (d *decoder) entries(n *yaml.Node, field string, each func(key, value *yaml.Node) error) error {
	return d.newEntries(n, field, map[string]bool{}, each)
}

// newEntries is entries without the keys that are done. It refuses a key that comes twice in one mapping.
func (d *decoder) newEntries(n *yaml.Node, field string, done map[string]bool, each func(key, value *yaml.Node) error) error {
	if n.Kind != yaml.MappingNode {
		return d.fail(n, field, n.Value, "wrong kind of value: expected a mapping, such as {name: value}")
	}
	var merged *yaml.Node
	seen := map[string]bool{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if err := d.follow(key, field, func(target *yaml.Node) error { key = target; return nil }); err != nil {
			return err
		}
		switch {
		case key.Kind != yaml.ScalarNode:
			return d.fail(key, field, key.Value, "a key must be a plain name")
		case seen[key.Value]:
			return d.fail(key, join(field, key.Value), "", "stands here twice")
		case key.ShortTag() == "!!merge":
			merged = value
		case !done[key.Value]:
			done[key.Value] = true
			if err := each(key, value); err != nil {
				return err
			}
		}
		seen[key.Value] = true
	}
	if merged == nil {
		return nil
	}
	sources := []*yaml.Node{merged}
	if merged.Kind == yaml.SequenceNode {
		sources = merged.Content
	}
	for _, source := range sources {
		if err := d.follow(source, field, func(m *yaml.Node) error { return d.newEntries(m, field, done, each) }); err != nil {
			return err
		}
	}
	return nil
}

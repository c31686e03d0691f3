package assembly

import (
	"maps"
	"slices"
	"strings"
)

// labelsText writes labels as --label takes them.
func labelsText(labels map[string]string) string {
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		pairs = append(pairs, name+"="+labels[name])
	}
	return strings.Join(pairs, ",")
}

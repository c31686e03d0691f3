package nodecmd

import (
	"slices"
	"strings"
)

// trimmed returns the flags without the spaces that people write around the commas of a list, and with --type split.
func (f nodeFlags) trimmed() nodeFlags {
	for _, list := range []*[]string{&f.join, &f.admin, &f.adminAlso, &f.adminHosts} {
		*list = slices.Clone(*list)
		for i, item := range *list {
			(*list)[i] = strings.TrimSpace(item)
		}
	}
	f.open.labels, f.adminAccess = trimmedPairs(f.open.labels), trimmedPairs(f.adminAccess)
	f.open = f.open.split()
	return f
}

func trimmedPairs(pairs map[string]string) map[string]string {
	if pairs == nil {
		return nil
	}
	trimmed := make(map[string]string, len(pairs))
	for name, value := range pairs {
		trimmed[strings.TrimSpace(name)] = strings.TrimSpace(value)
	}
	return trimmed
}

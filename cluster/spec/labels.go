package spec

import "strings"

// checkLabel allows a name, and a name behind a prefix, as Kubernetes writes its labels: topology.kubernetes.io/zone.
func checkLabel(field, label string) error {
	prefix, name, prefixed := strings.Cut(label, "/")
	if !prefixed {
		return checkName(field, label)
	}
	if err := checkName(field, prefix); err != nil {
		return err
	}
	return checkName(field, name)
}

// wellKnownDomains are the labels that stand for a failure domain in every specification, the widest first.
var wellKnownDomains = []string{"region", "topology.kubernetes.io/region", "zone", "topology.kubernetes.io/zone", "rack", "kubernetes.io/hostname"}

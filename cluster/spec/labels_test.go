package spec

import (
	"slices"
	"testing"
)

func TestALabelMayHaveAPrefix(t *testing.T) {
	s := &Spec{MemberTypes: map[string]MemberType{"worker": {Open: true}}}
	for label, allowed := range map[string]bool{"topology.kubernetes.io/zone": true, "zone": true, "/zone": false, "a/": false, "a/b/c": false} {
		m := Member{Type: "worker", Labels: map[string]string{label: "a"}}
		if err := s.Admits("w1", m); (err == nil) != allowed {
			t.Errorf("%s: %v", label, err)
		}
		if domains := s.With(map[string]Member{"w1": m}).FailureDomains(); slices.Contains(domains, label) != allowed {
			t.Errorf("%s: the failure domains are %q", label, domains)
		}
	}
}

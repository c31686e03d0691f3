package leader

import (
	"encoding/json"

	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// features merges what members announce now into what was published before.
func (l *leader) features(members []record.MemberStatus) map[string][]string {
	var was struct{ Features map[string][]string }
	_ = json.Unmarshal([]byte(l.published.Value), &was) // without it, stopped members count as knowing no feature
	return feature.Remember(l.spec.Spec, &store.View{Members: l.said, Membership: store.Membership{Members: members, Features: was.Features}})
}

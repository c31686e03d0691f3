package leader

import (
	"encoding/json"

	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// features merges what members announce now into what was published before.
func (l *leader) features(members []model.MemberStatus) map[string][]string {
	var was struct{ Features map[string][]string }
	_ = json.Unmarshal([]byte(l.published.Value), &was) // without it, stopped members count as knowing no feature
	return feature.Remember(l.spec.Spec, &store.View{Members: l.said, Membership: store.Membership{Members: members, Features: was.Features}})
}

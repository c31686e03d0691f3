package node

import (
	"context"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/model"
)

// trustAlarms returns the doctor's notices for a member whose links have this ring.
func trustAlarms(ring *keyring.Ring, trustsNetwork bool) []admin.Alarm {
	switch {
	case ring == nil && trustsNetwork:
		return []admin.Alarm{admin.Alarm{Name: model.AlarmNetworkTrusted, Text: "it trusts the network"}.Declared()}
	case ring != nil && ring.Keys().HasTwoSecrets():
		return []admin.Alarm{admin.Alarm{Name: model.AlarmTwoSecrets, Text: "it has two secrets"}.Declared()}
	default:
		return nil
	}
}

// trustLosses says why a member should not stop while another voter has a wrong secret. That voter counts as up for as long as its old
// connections last, and could not link to a new leader. A member that all others refuse is itself the one to mend, and may stop.
func trustLosses(ctx context.Context, n *Node, member string) (losses []admin.Loss) {
	var voters []string
	for _, m := range n.core.Members() {
		isOther := m.Name != member && m.Name != n.cfg.Name
		if isOther && m.Voter && m.State == model.Up.String() {
			voters = append(voters, m.Name)
		}
	}
	if len(voters) == 0 || !n.remoting.Keys().IsDerived() {
		return nil
	}
	for _, c := range (backend{n}).Examine(ctx, voters) {
		if keyring.IsUntrusted(c.Err) {
			losses = append(losses, admin.Loss{Of: admin.LossOfMajority, Why: "perhaps the majority, as the voter " + c.Member + " has another secret than " + n.cfg.Name})
		}
	}
	if member == n.cfg.Name && len(losses) == len(voters) {
		return nil
	}
	return losses
}

package store

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// thinKeys are the prefixes that every thin member follows: all of keys.go but the orders, the reports and the RosterKeys.
var thinKeys = []string{admissionKeys, founderKeys, wishKeys, wishCounter, specificationKey, formerKeys, epochsKey, callKeys, tokenKeys, NameKeys}

// RosterKeys returns the prefixes of what the members and the leader say of all members, and of the history.
func RosterKeys() []string { return []string{memberKeys, leavingKeys, membershipKey, historyKeys} }

// ThinParts returns the records that the thin member of a name follows from its start. Of the orders, those are the ones that name it.
func ThinParts(member string) []dicthost.Part {
	parts := []dicthost.Part{{Prefix: orderKeys, Containing: `"` + member + "/"}, {Prefix: memberKeys + member + "/"}, {Prefix: leavingKeys + member + "/"}}
	for _, prefix := range thinKeys {
		parts = append(parts, dicthost.Part{Prefix: prefix})
	}
	return parts
}

// OrderKeys returns a prefix of the keys of all orders of a group.
func OrderKeys(group string) string { return orderKeys + group }

// FirstOrders returns the readable ones of the first orders by key. A thin member asks a server, and does not begin to follow them.
func FirstOrders(ctx context.Context, view gdict.View, limit int) (orders []record.Order, _ error) {
	for entry, err := range view.ScanContext(ctx, gdict.Range{Prefix: orderKeys, Limit: limit}) {
		if err != nil {
			return nil, err
		}
		if order, err := decode[record.Order](gdict.Event{Entry: entry}); err == nil {
			orders = append(orders, order)
		}
	}
	return orders, nil
}

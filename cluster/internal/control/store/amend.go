package store

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// AmendReport changes the report of another member's instance. It passes amend the latest order and report, which are zero if there is none,
// and stores the result unless that is nil. If the report has changed meanwhile, it fails with a *gdict.ConflictError.
func AmendReport(ctx context.Context, dict *gdict.Dict, member model.Member, instance model.Instance, amend func(record.Order, record.Report) *record.Report) error {
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		return err
	}
	stored, found := view.Find(orderKey(instance.Unit))
	order, err := decode[record.Order](gdict.Event{Entry: stored, Erased: !found})
	if err != nil {
		return err
	}
	key := reportKey(member, instance)
	stored, found = view.Find(key)
	report, err := decode[record.Report](gdict.Event{Entry: stored, Erased: !found})
	if err != nil {
		return err
	}
	if amended := amend(order, report); amended != nil {
		_, err = dict.CompareAndStore(ctx, key, stored.Rev, []byte(encode(amended)))
	}
	return err
}

package assembly

import (
	"fmt"
	"path"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// checkRecords refuses a change that may give the data of a service to an instance of another name. The cluster keeps its record of the
// data by unit and application, so the new instance could be promoted on a copy that is stale or empty.
func checkRecords(was, next *store.Specification, orders map[model.Unit]store.Order) error {
	before, after := probedInstances(was.Units), probedInstances(next.Units)
	added := without(after, before)
	for _, removed := range without(before, after) {
		o := orders[removed.Unit].Order
		if o == nil || o.Service == nil || !o.Service.Marks[removed.App].HasData() {
			continue
		}
		for _, heir := range added {
			if heir.App == removed.App || mayBeRenamed(was.Spec, next.Spec, removed.App, heir.App) {
				return fmt.Errorf("%w: %v may have the data of %v, but not the record of which copy is current. "+
					"Keep the names, or remove the one and add the other in two applies", admin.ErrFixed, heir, removed)
			}
		}
	}
	return nil
}

func probedInstances(units *spec.Units) (all []model.Instance) {
	for _, u := range units.All {
		if u.Services == nil {
			continue
		}
		for _, name := range u.Services.Probed {
			all = append(all, model.Instance{Unit: u.Name, App: name})
		}
	}
	return all
}

func without(all, others []model.Instance) []model.Instance {
	drop := make(map[model.Instance]bool, len(others))
	for _, i := range others {
		drop[i] = true
	}
	return slices.DeleteFunc(slices.Clone(all), func(i model.Instance) bool { return drop[i] })
}

// mayBeRenamed says whether an application of the next specification may use the data of one of the former. Only the drivers of databases
// tell where their data is.
func mayBeRenamed(was, next *spec.Spec, from, to string) bool {
	former, later := directoryOf(was.Applications[from]), directoryOf(next.Applications[to])
	if former != "" && later != "" {
		return former == later
	}
	_, existed := was.Applications[to]
	return !existed
}

func directoryOf(a spec.Application) string {
	switch {
	case a.Postgres != nil:
		return path.Clean(a.Postgres.Directory)
	case a.Redis != nil:
		return path.Clean(a.Redis.Directory)
	}
	return ""
}

package page

import (
	"context"
	"errors"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// troubledUnits returns at most one page of units that need a look: those that the most urgent alarms name, then those that do not run.
func (v *visit) troubledUnits(ctx context.Context, all admin.Overview) (rows []unitRow, err error) {
	if all.Status.Leader == "" {
		return nil, nil // every phase is unknown
	}
	for _, what := range troubleSelections(all) {
		found, _, err := v.units(ctx, what)
		if err != nil && !errors.Is(err, admin.ErrUnknownGroup) { // an alarm can outlive its unit
			return nil, err
		}
		if rows = troubledFirst(rows, found); len(rows) >= pageRows {
			return rows[:pageRows], nil
		}
	}
	return rows, nil
}

func troubleSelections(all admin.Overview) (selections []admin.Selection) {
	for _, a := range all.Alarms[:min(mostAlarms, len(all.Alarms))] {
		if a.Unit != "" && a.Severity != admin.Notice {
			selections = append(selections, admin.Selection{Group: a.Unit})
		}
	}
	for _, c := range all.Phases {
		if c.Phase != record.Running.String() && c.Phase != record.Completed.String() {
			selections = append(selections, admin.Selection{Phase: c.Phase})
		}
	}
	return selections
}

// troubledFirst returns the troubled rows, followed by the other rows that are not among them.
func troubledFirst(troubled, others []unitRow) []unitRow {
	rows := slices.Clone(troubled)
	for _, row := range others {
		if !slices.ContainsFunc(troubled, func(u unitRow) bool { return u.Name == row.Name }) {
			rows = append(rows, row)
		}
	}
	return rows
}

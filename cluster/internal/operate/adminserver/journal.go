package adminserver

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/internal/operate/redact"
)

// journalAPI answers gendac.admin.v1.Journal.
type journalAPI struct{ backend Backend }

// Read implements the procedure of that name.
func (a *journalAPI) Read(ctx context.Context, r *adminv1.JournalRequest, to adminv1.JournalReadServerStream) error {
	unit, err := adminwire.UnitIn(r.GetUnit())
	if err != nil {
		return err
	}
	if err := to.Send(&adminv1.JournalEntry{}); err != nil {
		return err
	}
	for line, err := range a.backend.Journal(ctx, unit) {
		if err != nil {
			return err
		}
		if hidesSecrets(ctx) {
			line = redact.JSON(line)
		}
		if err := to.Send(&adminv1.JournalEntry{Json: string(line)}); err != nil {
			return err
		}
	}
	return nil
}

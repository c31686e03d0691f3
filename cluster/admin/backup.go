package admin

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// ErrIncompleteBackup says that a backup is written and valid, but lacks groups, which a restore would begin empty. Keep the file.
var ErrIncompleteBackup = errors.New("the backup is valid, but incomplete")

// Backup writes what the member's node.Node.Backup writes. After any error but ErrIncompleteBackup, discard what was written.
func (c Client) Backup(ctx context.Context, w io.Writer, local bool) error {
	var lacks string
	err := follow(ctx, c.Dict(), adminwire.StreamStall, func(ctx context.Context) (receiver[*adminv1.CreateBackupResponse], error) {
		return adminv1.NewBackupsClient(c.rpc()).Create(ctx, &adminv1.CreateBackupRequest{Local: local})
	}, func(r *adminv1.CreateBackupResponse) error {
		lacks = r.GetIncomplete()
		_, err := w.Write(r.GetPiece())
		return err
	})
	if err == nil && lacks != "" {
		return fmt.Errorf("%w: %s", ErrIncompleteBackup, lacks)
	}
	return err
}

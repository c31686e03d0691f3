package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// ErrIncompleteBackup says that a backup is written and valid, but lacks groups, which a restore would begin empty. Keep the file.
var ErrIncompleteBackup = errors.New("the backup is valid, but incomplete")

// A backupBackend is a Backend that can write backups.
type backupBackend interface {
	Backup(ctx context.Context, w io.Writer, local bool) error
}

// backupsAPI answers gendac.admin.v1.Backups.
type backupsAPI struct{ backend Backend }

// Create implements the procedure of that name.
func (a *backupsAPI) Create(ctx context.Context, r *adminv1.CreateBackupRequest, to adminv1.BackupsCreateServerStream) error {
	b, can := a.backend.(backupBackend)
	if !can {
		return connect.Errorf(connect.CodeUnimplemented, "this member writes no backups")
	}
	err := b.Backup(ctx, backupStream{to}, r.GetLocal())
	if errors.Is(err, ErrIncompleteBackup) { // after an error, a former client would discard the file
		lacks := strings.TrimPrefix(err.Error(), ErrIncompleteBackup.Error()+": ")
		return to.Send(&adminv1.CreateBackupResponse{Incomplete: strings.ToValidUTF8(lacks, "?")})
	}
	return err
}

// backupStream sends what is written to it, in messages of a bounded size.
type backupStream struct {
	to adminv1.BackupsCreateServerStream
}

func (s backupStream) Write(b []byte) (n int, err error) {
	for piece := range slices.Chunk(b, 256<<10) {
		if err := s.to.Send(&adminv1.CreateBackupResponse{Piece: piece}); err != nil {
			return n, err
		}
		n += len(piece)
	}
	return n, nil
}

// Backup writes what the member's node.Node.Backup writes. After any error but ErrIncompleteBackup, discard what was written.
func (c Client) Backup(ctx context.Context, w io.Writer, local bool) error {
	var lacks string
	err := follow(ctx, c.Dict(), streamStall, func(ctx context.Context) (receiver[*adminv1.CreateBackupResponse], error) {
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

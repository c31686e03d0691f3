package adminserver

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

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
	if errors.Is(err, admin.ErrIncompleteBackup) { // after an error, a former client would discard the file
		lacks := strings.TrimPrefix(err.Error(), admin.ErrIncompleteBackup.Error()+": ")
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

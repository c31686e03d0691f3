package entity

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/behaviours/process"
)

// sweep erases old replies, and the claims and holds of units that have ended. Every member with a unit of the group does so, first when
// it gets one, so no order of restarts keeps a reply for ever.
func (st *station) sweep(ctx context.Context) {
	var mark revisionMark
	expiry := replyExpiry{servedSince: time.Now(), downAt: map[int]time.Time{}}
	for pause := time.Duration(0); timing.Sleep(ctx, pause); {
		pause = delivery.ScanEvery
		u := st.connected()
		if u == nil {
			expiry.servedSince = time.Now()
			continue
		}
		ctx, cancel := context.WithTimeout(u.role, max(u.Remember, process.DefaultTimeout))
		var err error
		pause, err = expiry.step(ctx, u)
		if err := errors.Join(err, u.eraseOld(ctx, &mark)); err != nil && u.role.Err() == nil {
			u.role.Logger().Warn("old records of entities are kept until the next sweep", slog.Any("err", err))
		}
		cancel()
	}
}

// A revisionMark dates the replies that have no time of their own.
type revisionMark struct {
	rev uint64
	at  time.Time
}

// eraseOld erases the records of units that have ended, and the replies of release 0.3.
func (u *unit) eraseOld(ctx context.Context, mark *revisionMark) error {
	copies, _ := u.copies.Count()
	errs := []error{
		dictstore.EraseUnchanged(ctx, u.dict, u.claims.Obsolete(copies)),
		dictstore.EraseUnchanged(ctx, u.dict, u.claims.ObsoleteHolds()),
	}
	if mark.at.IsZero() || time.Since(mark.at) >= u.Remember {
		errs = append(errs, dictstore.EraseUnchanged(ctx, u.dict, dictstore.UndatedReplies(u.dict.View(), u.keys, mark.rev)))
		*mark = revisionMark{u.dict.View().Rev(), time.Now()}
	}
	return errors.Join(errs...)
}

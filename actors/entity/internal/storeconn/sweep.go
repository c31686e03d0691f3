package storeconn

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

// Sweep erases old replies, and the claims and holds of units that have ended. Every member with a unit of the group runs it, first
// when it gets one, so no order of restarts keeps a reply for ever. Only one of them erases replies from the dictionary.
func (m *Monitor) Sweep(ctx context.Context) {
	var mark revisionMark
	expiry := replyExpiry{servedSince: time.Now(), downAt: map[int]time.Time{}}
	for pause := time.Duration(0); timing.Sleep(ctx, pause); {
		pause = delivery.ScanEvery
		c := m.Connected()
		if c == nil {
			expiry.servedSince = time.Now()
			continue
		}
		ctx, cancel := context.WithTimeout(c.Role, max(c.Remember, process.DefaultTimeout))
		var err error
		pause, err = expiry.step(ctx, c)
		if err := errors.Join(err, c.eraseOld(ctx, &mark)); err != nil && c.Role.Err() == nil {
			c.Role.Logger().Warn("old records of entities are kept until the next sweep", slog.Any("err", err))
		}
		cancel()
	}
}

// A revisionMark is a revision of the dictionary with a time. It dates the replies that have no time of their own, and caches the latest tick.
type revisionMark struct {
	rev uint64
	at  time.Time
}

// eraseOld erases the records of units that have ended, and the replies without a time.
func (c *Conn) eraseOld(ctx context.Context, mark *revisionMark) error {
	copies, _ := c.Copies.Count()
	errs := []error{
		dictstore.EraseUnchanged(ctx, c.Dict, c.Claims.Obsolete(copies)),
		dictstore.EraseUnchanged(ctx, c.Dict, c.Claims.ObsoleteHolds()),
	}
	if mark.at.IsZero() || time.Since(mark.at) >= c.Remember {
		if !c.serving().HasLowerUnit(c.Dict.View(), c.Claims.Number()) {
			errs = append(errs, c.inside.ForgetUndated(ctx, c.keys, mark.rev))
		}
		*mark = revisionMark{c.Dict.View().Rev(), time.Now()}
	}
	return errors.Join(errs...)
}

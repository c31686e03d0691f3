package moving

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// moveUnit is the name under which the steps of a move open the store. No unit has that name.
const moveUnit = "/move"

// stillEvery is the time between two looks at whether all units have paused.
const stillEvery = 10 * time.Millisecond

// A mover carries out the steps of a move.
type mover struct {
	unit  *Participant
	news  *notifier
	store storage.BulkStore
	at    Stored // the record as the present step has stored it
}

// move makes steps until the move or the unit's role ends.
func (u *Participant) move(news *notifier) {
	stopFollowing := func() {}
	defer func() { stopFollowing() }() // a step still reads the data for a moment after the role has ended
	var followed []string
	for {
		m := mover{unit: u, news: news, at: Read(u.Dict.View())}
		if !u.isMover(m.at.Record) || u.Role.Err() != nil {
			return
		}
		if !slices.Equal(followed, m.at.Groups) {
			stop, err := dictstore.FollowData(u.Role, u.Dict, m.at.Groups...)
			if err != nil { // the role or the member has ended
				return
			}
			stopFollowing()
			followed, stopFollowing = m.at.Groups, stop
		}
		next, err := m.step(u.Role)
		isOvertaken := errors.Is(err, errMoveChanged)
		if err != nil && !isOvertaken && u.Role.Err() == nil {
			u.Role.Logger().Warn("a step of the move of entities has failed", slog.Any("err", err))
		}
		if err != nil {
			next = m.failed(err)
		}
		if !isOvertaken {
			m.end(next)
		}
		if err != nil {
			timing.Sleep(u.Role, pauseAfter(isOvertaken))
		}
	}
}

func pauseAfter(isOvertaken bool) time.Duration {
	if isOvertaken {
		return storeconn.MinPause
	}
	return storeconn.MaxPause
}

func (m *mover) failed(err error) Record {
	isHopeless := errors.Is(err, storage.ErrFull) || errors.Is(err, storage.ErrTooLarge) || errors.Is(err, errImmovable)
	if isHopeless && m.at.IsUndecided() {
		return m.at.Undone(fmt.Sprintf("%.500v", err))
	}
	return m.at.Stumbled(time.Now(), err)
}

// end stores the outcome of a step. If that fails, the step is made again.
func (m *mover) end(next Record) {
	was := m.at.Phase
	if m.record(m.unit.Role, next) == nil && next.Phase != was {
		m.unit.Role.Logger().Info("the move of entities goes on",
			slog.String("from", string(was)), slog.String("to", string(next.Phase)), slog.Int("items", next.Items), slog.String("reason", next.Why))
	}
}

func (m *mover) record(ctx context.Context, next Record) (err error) {
	ctx, cancel := context.WithTimeout(ctx, m.unit.Within)
	defer cancel()
	m.at, err = m.at.replace(ctx, m.unit.Dict, next)
	return err
}

// step returns the record that follows its work.
func (m *mover) step(ctx context.Context) (next Record, err error) {
	if m.store, err = m.unit.bulkStore(); err != nil {
		return next, err
	}
	if m.at.Phase == Paused { // the store may be slow, and must not prolong the pause of an earlier step
		return m.at.Fenced(time.Now()), nil
	}
	if m.at.Epoch != 0 {
		if _, err := m.open(ctx); errors.Is(err, storage.ErrConflict) {
			return m.at.Outdated(), nil
		} else if err != nil {
			return next, err
		}
	}
	if err := m.record(ctx, m.at.Fenced(time.Now())); err != nil {
		return next, err
	}
	if m.at.Store, err = m.open(ctx); err != nil {
		return next, err
	}
	ctx, advanced, end := untilStalled(ctx)
	defer end()
	next, err = m.work(ctx, advanced)
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return next, err
}

// open returns the place that the record has, unless that has none yet.
func (m *mover) open(ctx context.Context) (place string, err error) {
	place, err = m.unit.openForMove(ctx, m.owner(), m.at.Store)
	return cmp.Or(m.at.Store, place), err
}

func (m *mover) owner() storage.Owner {
	return storage.Owner{Group: m.unit.Owner.Group, Unit: moveUnit, Epoch: m.at.Epoch}
}

// dictionary returns the dictionary as a store that the next change of the record fences.
func (m *mover) dictionary() *dictstore.Store {
	return dictstore.New(m.unit.Dict, m.at.Unchanged())
}

// aim gives a pass the stores of the present record.
func (m *mover) aim(p *pass) {
	p.source, p.target = m.store, m.dictionary()
	if m.at.ToStore {
		p.source, p.target = p.target, p.source
	}
}

func (m *mover) work(ctx context.Context, advanced func()) (Record, error) {
	p := &pass{owner: m.owner(), groups: m.at.Groups, advanced: advanced}
	m.aim(p)
	switch m.at.Phase {
	case Checking:
		return m.check(ctx, p)
	case Cleaning:
		if err := m.mark(ctx); err != nil {
			return Record{}, err
		}
		return m.at.Erased(), m.purge(ctx, p.source, advanced)
	case Undoing:
		return m.at.Erased(), m.purge(ctx, p.target, advanced)
	default:
	}
	if m.at.ToStore { // the types in the store are those of the data that this move replaces
		if err := storeconn.EraseTypes(ctx, m.store, m.owner(), m.at.Groups...); err != nil {
			return Record{}, err
		}
	}
	if err := m.whileUnchanged(ctx, p.readTarget); err != nil {
		return Record{}, err
	}
	began, items := time.Now(), 0
	if m.at.IsLastPassDue() {
		paused := m.at.Record
		paused.Phase = Paused
		if err := m.record(ctx, paused); err != nil {
			return paused, err
		}
		m.aim(p)
	}
	err := m.whileUnchanged(ctx, func(ctx context.Context) (err error) {
		items, err = m.copy(ctx, p)
		return err
	})
	return m.at.Copied(items, time.Since(began)), err
}

// check ends a move whose source is outdated, even if it may replace what the target has.
func (m *mover) check(ctx context.Context, p *pass) (Record, error) {
	for _, group := range m.at.Groups {
		err := storeconn.CompareMoves(ctx, m.unit.Dict.View(), m.store, group)
		if errors.As(err, new(*storeconn.StaleError)) {
			return m.at.Undone(group + ": " + err.Error()), nil
		} else if err != nil {
			return Record{}, err
		}
	}
	found, err := p.anyInTarget(ctx)
	return m.at.Checked(found), err
}

// mark records the move in the store, and erases the types of groups that have left it.
func (m *mover) mark(ctx context.Context) error {
	if !m.at.ToStore {
		if err := storeconn.EraseTypes(ctx, m.store, m.owner(), m.at.Groups...); err != nil {
			return err
		}
	}
	var marks []storage.Item
	for _, group := range m.at.Groups {
		marks = append(marks, storeconn.Mark{Epoch: m.at.Epoch, ToStore: m.at.ToStore}.Item(group))
	}
	return m.store.Import(ctx, m.owner(), marks)
}

func (m *mover) copy(ctx context.Context, p *pass) (items int, err error) {
	if m.at.Phase != Paused {
		return p.copy(ctx)
	}
	for m.unit.awaitedBy(m.unit.Dict.View(), m.at.Record) != "" { // a claim is conditional on the move's record, so none follows
		if p.advanced(); !timing.Sleep(ctx, stillEvery) {
			return 0, context.Cause(ctx)
		}
	}
	if items, err = p.copy(ctx); err != nil {
		return 0, err
	}
	if err := p.carryNotes(ctx, dictstore.New(m.unit.Dict, m.at.Unchanged(), gdict.UsingReserve())); err != nil {
		return 0, err
	}
	return items, nil
}

func (m *mover) purge(ctx context.Context, store storage.BulkStore, advanced func()) error {
	for _, group := range m.at.Groups {
		if err := store.Purge(ctx, m.owner(), group); err != nil {
			return err
		}
		advanced()
	}
	return nil
}

// whileUnchanged cuts some work short when somebody else changes the record.
func (m *mover) whileUnchanged(ctx context.Context, work func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func(rev uint64) {
		for ctx.Err() == nil {
			news := m.news.next()
			if Read(m.unit.Dict.View()).Rev != rev {
				cancel(errMoveChanged)
			}
			select {
			case <-news:
			case <-ctx.Done():
			}
		}
	}(m.at.Rev)
	err := work(ctx)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

package entity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

// moveUnit is the name under which the steps of a move open the store. No unit has that name.
const moveUnit = "/move"

// stillEvery is the time between two looks at whether all units have paused.
const stillEvery = 10 * time.Millisecond

// A mover carries out the steps of a move.
type mover struct {
	unit  *unit
	store BulkStore
	at    storedMove // as the present step has stored it
}

// isMover reports whether a unit has to carry out a move. Each group's first unit is a candidate, and the active candidate whose group
// sorts first does the work. Two units may briefly both believe that; then each step of one fences the other.
func (u *unit) isMover(r moving.Record) bool {
	if !r.Moves(u.group) || u.number > 1 {
		return false
	}
	for _, group := range r.Groups[:slices.Index(r.Groups, u.group)] {
		theirs := u.claims.Other(group)
		if theirs.HasFirstUnit(u.dict.View()) {
			return false
		}
	}
	return true
}

// move makes steps until the move or the unit's role ends.
func (u *unit) move() {
	for {
		m := mover{unit: u, at: readMove(u.dict.View())}
		if !u.isMover(m.at.Record) || u.role.Err() != nil {
			return
		}
		next, err := m.step(u.role)
		isOvertaken := errors.Is(err, errMoveChanged)
		if err != nil && !isOvertaken && u.role.Err() == nil {
			u.role.Logger().Warn("a step of the move of entities has failed", slog.Any("err", err))
		}
		if err != nil {
			next = m.failed(err)
		}
		if !isOvertaken {
			m.end(next)
		}
		if err != nil {
			timing.Sleep(u.role, pauseAfter(isOvertaken))
		}
	}
}

func pauseAfter(isOvertaken bool) time.Duration {
	if isOvertaken {
		return storeconn.MinPause
	}
	return storeconn.MaxPause
}

func (m *mover) failed(err error) moving.Record {
	isHopeless := errors.Is(err, ErrFull) || errors.Is(err, ErrTooLarge) || errors.Is(err, errImmovable)
	if isHopeless && m.at.IsUndecided() {
		return m.at.Undone(fmt.Sprintf("%.500v", err))
	}
	return m.at.Stumbled(time.Now(), err)
}

// end stores the outcome of a step. If that fails, the step is made again.
func (m *mover) end(next moving.Record) {
	was := m.at.Phase
	if m.record(m.unit.role, next) == nil && next.Phase != was {
		m.unit.role.Logger().Info("the move of entities goes on",
			slog.String("from", string(was)), slog.String("to", string(next.Phase)), slog.Int("items", next.Items), slog.String("reason", next.Why))
	}
}

func (m *mover) record(ctx context.Context, next moving.Record) (err error) {
	ctx, cancel := context.WithTimeout(ctx, storeWithin(m.unit.Config))
	defer cancel()
	m.at, err = m.at.replace(ctx, m.unit.dict, next)
	return err
}

// step returns the record that follows its work.
func (m *mover) step(ctx context.Context) (next moving.Record, err error) {
	if m.store, err = m.unit.bulkStore(); err != nil {
		return next, err
	}
	if m.at.Phase == moving.Paused { // the store may be slow, and must not prolong the pause of an earlier step
		return m.at.Fenced(time.Now()), nil
	}
	if m.at.Epoch != 0 {
		if _, err := m.open(ctx); errors.Is(err, ErrConflict) {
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

func (m *mover) owner() Owner { return Owner{Group: m.unit.group, Unit: moveUnit, Epoch: m.at.Epoch} }

// dictionary returns the dictionary as a store that the next change of the record fences.
func (m *mover) dictionary() *dictstore.Store {
	return dictstore.New(m.unit.dict, m.at.unchanged())
}

// aim gives a pass the stores of the present record.
func (m *mover) aim(p *pass) {
	p.source, p.target = m.store, m.dictionary()
	if m.at.ToStore {
		p.source, p.target = p.target, p.source
	}
}

func (m *mover) work(ctx context.Context, advanced func()) (moving.Record, error) {
	p := &pass{owner: m.owner(), groups: m.at.Groups, advanced: advanced}
	m.aim(p)
	switch m.at.Phase {
	case moving.Checking:
		found, err := p.anyInTarget(ctx)
		return m.at.Checked(found), err
	case moving.Cleaning:
		return m.at.Erased(), m.purge(ctx, p.source, advanced)
	case moving.Undoing:
		return m.at.Erased(), m.purge(ctx, p.target, advanced)
	default:
	}
	if err := m.whileUnchanged(ctx, p.readTarget); err != nil {
		return moving.Record{}, err
	}
	began, items := time.Now(), 0
	if m.at.IsLastPassDue() {
		paused := m.at.Record
		paused.Phase = moving.Paused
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

func (m *mover) copy(ctx context.Context, p *pass) (items int, err error) {
	if m.at.Phase != moving.Paused {
		return p.copy(ctx)
	}
	still := m.unit.dict.View()
	for ; m.unit.awaitedBy(still, m.at.Record) != ""; still = m.unit.dict.View() {
		if p.advanced(); !timing.Sleep(ctx, stillEvery) {
			return 0, context.Cause(ctx)
		}
	}
	if items, err = p.copy(ctx); err != nil {
		return 0, err
	}
	if err := p.carryNotes(ctx, m.dictionary()); err != nil {
		return 0, err
	}
	return items, m.confirmStill(ctx, still.Rev())
}

// confirmStill fails if a unit in the source has claimed keys after a revision. A member of release 0.4 knows of no pause, so it may have
// written behind the last pass.
func (m *mover) confirmStill(ctx context.Context, since uint64) error {
	view, err := m.unit.dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		return err
	}
	for group, theirs := range m.unit.claimsIn(view, m.at.Source()) {
		if theirs.IsClaimedAfter(view, since) {
			return fmt.Errorf("a unit of %s has started during the pause; all members need release 0.5", group)
		}
	}
	return nil
}

func (m *mover) purge(ctx context.Context, store BulkStore, advanced func()) error {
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
			news := m.unit.station.moveNews.next()
			if readMove(m.unit.dict.View()).rev != rev {
				cancel(errMoveChanged)
			}
			select {
			case <-news:
			case <-ctx.Done():
			}
		}
	}(m.at.rev)
	err := work(ctx)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// awaitedBy returns a group that keeps the last pass of a move from beginning; none if it may.
func (u *unit) awaitedBy(view gdict.View, r moving.Record) (group string) {
	for group, theirs := range u.claimsIn(view, r.Source()) {
		serving, paused := theirs.Count(view)
		if !r.IsStill(group, moving.Claims{Serving: serving, Paused: paused}) {
			return group
		}
	}
	return ""
}

// claimsIn yields the claims of each group that uses a place.
func (u *unit) claimsIn(view gdict.View, place string) iter.Seq2[string, ownership.Group] {
	return func(yield func(string, ownership.Group) bool) {
		for group := range dictstore.GroupsIn(view) {
			theirs := u.claims.Other(group)
			declared, _ := view.Find(dictstore.PrefixOf(group).Store())
			if string(declared.Value) == place && !yield(group, theirs) {
				return
			}
		}
	}
}

var errImmovable = errors.New("the group cannot move")

// bulkStore returns the store of a unit that may move.
func (u *unit) bulkStore() (BulkStore, error) {
	store, is := u.Store.(BulkStore)
	switch {
	case u.Store == nil || !u.Movable:
		return nil, fmt.Errorf("%w: on %s, %s needs Config.Store and Config.Movable", errImmovable, u.role.Member(), u.group)
	case !is:
		return nil, fmt.Errorf("%w: the Config.Store of %s is a %T, which does not implement entity.BulkStore", errImmovable, u.group, u.Store)
	}
	return store, nil
}

// openForMove opens Config.Store, whichever place the unit uses. It must be the expected place, unless that is empty.
func (u *unit) openForMove(ctx context.Context, owner Owner, expected string) (place string, err error) {
	ctx, cancel := context.WithTimeout(ctx, storeWithin(u.Config))
	defer cancel()
	tenant, err := storeconn.TenantOf(ctx, u.dict, u.group)
	if err != nil {
		return "", err
	}
	tenant.Expects = strings.TrimPrefix(expected, storeconn.StorePlace)
	name, err := u.Store.Open(WithTenant(ctx, tenant), owner)
	switch place = storeconn.StorePlace + name; {
	case err != nil:
		return "", err
	case expected != "" && place != expected:
		return "", fmt.Errorf("%w: on %s, %s has %s, and the move has %s", errImmovable, u.role.Member(), u.group, place, expected)
	}
	return place, nil
}

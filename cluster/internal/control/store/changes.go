package store

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// An Order is what the dictionary has for a unit. One that was erased says nothing but its unit.
type Order struct {
	*record.Order
	Rev    uint64 // of its last change
	Erased bool
	Term   lease.Term // that this member held when it learned of it: the order is to be obeyed under no other
}

// A Leaving says whether a member is about to leave in order.
type Leaving struct {
	Member  model.Member
	Leaving bool
}

// A Wish is what the dictionary has of one.
type Wish struct {
	model.Wish
	Rev    uint64 // of its last change
	Erased bool
}

// Changes are records as they are now, by kind, each kind in the order of the log. A record may come more than once: the last
// counts. Nobody may change what the pointers lead to.
type Changes struct {
	Orders     []Order
	Reports    []*record.Report // Unreported: it was taken back
	Members    []MemberRecord   // without a digest: it was taken back
	Leaving    []Leaving
	Wishes     []Wish
	Events     []model.Event
	Membership *Published // nil: as before
	Unreadable Unreadable // all that are, if that has changed; nil: as before
	Epochs     uint64     // the highest of all orders that were erased; zero: as before
	// Specification is the latest version with the latest admissions; nil: as before. Orders that came with it may have been planned from an earlier one.
	Specification *Specification
	// Through is the revision up to which nothing is missing any more, and Latest the highest of which there is something; zero: as before.
	Through, Latest uint64

	admissions []Admission // readers find them in Specification
}

// A Published is what the dictionary has of the leader's Membership.
type Published struct {
	Membership
	Value string // as it is stored
	Rev   uint64
	Seen  time.Time // when this member has read it
}

// Empty says whether nothing has changed.
func (c *Changes) Empty() bool {
	return len(c.Orders) == 0 && len(c.Reports) == 0 && len(c.Members) == 0 && len(c.Leaving) == 0 && len(c.Wishes) == 0 && len(c.Events) == 0 && c.Membership == nil &&
		c.Specification == nil && c.Epochs == 0 && c.Unreadable == nil
}

// add decodes one event. A record that is not readable is an error and no change.
func (c *Changes) add(ev gdict.Event) error {
	c.Through, c.Latest = max(c.Through, ev.Through), max(c.Latest, ev.Rev, ev.Through)
	switch {
	case ev.Synced:
		return nil
	case strings.HasPrefix(ev.Key, orderKeys):
		return c.addOrder(ev)
	case strings.HasPrefix(ev.Key, reportKeys):
		return c.addReport(ev)
	case strings.HasPrefix(ev.Key, memberKeys):
		r, err := decode[MemberRecord](ev)
		if err == nil && ev.Erased {
			err = r.Member.UnmarshalText([]byte(strings.TrimPrefix(ev.Key, memberKeys)))
		}
		if err == nil {
			c.Members = append(c.Members, r)
		}
		return err
	case strings.HasPrefix(ev.Key, leavingKeys):
		var member model.Member
		err := member.UnmarshalText([]byte(strings.TrimPrefix(ev.Key, leavingKeys)))
		if err == nil {
			c.Leaving = append(c.Leaving, Leaving{Member: member, Leaving: !ev.Erased})
		}
		return err
	case strings.HasPrefix(ev.Key, admissionKeys):
		return c.addAdmission(ev)
	case strings.HasPrefix(ev.Key, wishKeys):
		return c.addWish(ev)
	case strings.HasPrefix(ev.Key, historyKeys):
		e, err := decode[model.Event](ev)
		if err == nil && !ev.Erased {
			c.Events = append(c.Events, e)
		}
		return err
	case ev.Key == membershipKey:
		m, err := decode[Membership](ev) // an unreadable one reads as empty, and the leader writes it again
		c.Membership = &Published{Membership: m, Value: string(ev.Value), Rev: ev.Rev, Seen: time.Now()}
		return err
	case ev.Key == epochsKey && !ev.Erased:
		highest, err := decode[uint64](ev)
		c.Epochs = max(c.Epochs, highest)
		return err
	case ev.Key == specificationKey && !ev.Erased:
		s, err := readSpecification(ev)
		if err == nil {
			c.Specification = s
		}
		return err
	}
	return checkUncached(ev)
}

// Read returns records as a feed begins with them. The error says which record is not readable, or that there is no specification.
func Read(records map[string][]byte) (c Changes, err error) {
	for _, key := range slices.Sorted(maps.Keys(records)) {
		if err := c.add(gdict.Event{Entry: gdict.Entry{Key: key, Value: records[key], Rev: 1}}); err != nil {
			return c, err
		}
	}
	if c.Specification == nil {
		return c, fmt.Errorf("store: no record %s", specificationKey)
	}
	c.Specification = c.Specification.With(Admissions{}.after(c.admissions))
	return c, nil
}

func (c *Changes) addOrder(ev gdict.Event) error {
	order, err := decode[record.Order](ev)
	if err != nil {
		return err
	}
	if err := order.Unit.UnmarshalText([]byte(strings.TrimPrefix(ev.Key, orderKeys))); err != nil {
		return err
	}
	c.Orders = append(c.Orders, Order{Order: &order, Rev: ev.Rev, Erased: ev.Erased, Term: ev.Term})
	return nil
}

func (c *Changes) addReport(ev gdict.Event) error {
	r, err := decode[record.Report](ev)
	if err != nil {
		return err
	}
	if r.Member, r.Instance, err = reported(ev.Key); err != nil {
		return err
	}
	c.Reports = append(c.Reports, &r)
	return nil
}

// addWish takes a wish. One that was erased is one that does not hold any more.
func (c *Changes) addWish(ev gdict.Event) error {
	w, err := decode[model.Wish](ev)
	if err != nil {
		return err
	}
	if w.ID, err = strconv.ParseUint(strings.TrimPrefix(ev.Key, wishKeys), 10, 64); err != nil {
		return fmt.Errorf("store: %q names no wish: %w", ev.Key, err)
	}
	if ev.Erased {
		w.State = model.Withdrawn
	}
	c.Wishes = append(c.Wishes, Wish{Wish: w, Rev: ev.Rev, Erased: ev.Erased})
	return nil
}

// decode reads a record; one that was erased reads as the zero value.
func decode[T any](ev gdict.Event) (record T, err error) {
	if ev.Erased {
		return record, nil
	}
	if err := unmarshal(ev.Value, &record); err != nil {
		var none T
		return none, fmt.Errorf("store: %s is not readable: %w", ev.Key, err)
	}
	return record, nil
}

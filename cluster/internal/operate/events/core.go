package events

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A teller makes occurrences of changes: it remembers what it has told, and tells what is different.
type teller struct {
	began   bool // it knows how everything was before
	units   map[model.Unit]*told
	members map[string]record.MemberStatus
	alarms  map[model.Alarm]string // without the reason, which is the value
	wishes  map[uint64]model.Wish
	version uint64
	latest  uint64 // of the events

	now time.Time
	out []model.Occurrence
}

// told is what was told of a unit.
type told struct {
	order   *record.Order
	starts  []string // applications that have yet to run under the order's activation
	failure string   // the latest
}

func newTeller() *teller {
	return &teller{units: map[model.Unit]*told{}, members: map[string]record.MemberStatus{}, alarms: map[model.Alarm]string{}, wishes: map[uint64]model.Wish{}}
}

// take returns what has happened, causes before what follows from them. Of the first changes, which are everything that there is, it returns
// only the history.
func (t *teller) take(c *store.Changes, now time.Time) []model.Occurrence {
	t.now, t.out = now.Round(0).UTC(), nil
	if s := c.Specification; s != nil && s.Number > t.version {
		t.version = s.Number
		t.tell(model.Occurrence{Kind: model.SpecificationChanged, What: s.Version.String() + by(s.By), Why: s.Why})
	}
	if c.Membership != nil {
		t.membership(c.Membership.Members)
	}
	for _, w := range c.Wishes {
		if w.State == model.Open {
			t.wish(w)
		}
	}
	for _, o := range c.Orders {
		t.order(o)
	}
	for _, r := range c.Reports {
		t.report(r)
	}
	for _, w := range c.Wishes {
		if w.State != model.Open {
			t.wish(w)
		}
	}
	if c.Membership != nil {
		t.alarm(c.Membership.Alarms, c.Membership.More > 0)
	}
	if !t.began {
		t.began, t.out = true, nil
	}
	slices.SortFunc(c.Events, func(a, b model.Event) int { return cmp.Compare(a.ID, b.ID) })
	for _, e := range c.Events {
		t.event(e)
	}
	return t.out
}

func (t *teller) tell(o model.Occurrence) {
	if o.At.IsZero() {
		o.At = t.now
	}
	o.What, o.Why = short(o.What), short(o.Why)
	t.out = append(t.out, o)
}

// short is record.OneLine, which most texts are already.
func short(text string) string {
	if len(text) <= 100 && !strings.ContainsAny(text, "\r\n\t") {
		return text
	}
	return record.OneLine(text)
}

func (t *teller) membership(members []record.MemberStatus) {
	known := make(map[string]record.MemberStatus, len(members))
	for _, m := range members {
		if latest, twice := known[m.Member.Name]; !twice || m.Member.Incarnation > latest.Member.Incarnation {
			known[m.Member.Name] = m
		}
	}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		is, was := known[name], t.members[name]
		switch {
		case is == was:
		case is.Member != was.Member && was.Member.Name != "" && is.State == model.Up:
			t.tell(model.Occurrence{Kind: model.MemberChanged, Member: name, What: "up, as a new process"})
		default:
			t.tell(model.Occurrence{Kind: model.MemberChanged, Member: name, What: is.State.String()})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.members)) {
		if _, is := known[name]; !is {
			t.tell(model.Occurrence{Kind: model.MemberChanged, Member: name, What: "no longer a member"})
		}
	}
	t.members = known
}

// alarm tells which alarms are new and which are over. If there are more than are published, those that are not seen may last.
func (t *teller) alarm(alarms []model.Alarm, more bool) {
	is := make(map[model.Alarm]string, len(alarms))
	for _, a := range alarms {
		key := model.Alarm{Unit: a.Unit, Name: a.Name}
		is[key] = a.Why
		if _, was := t.alarms[key]; !was {
			t.tell(model.Occurrence{Kind: model.Alarmed, Units: of(a.Unit), What: a.Name, Why: a.Why})
		}
	}
	if more {
		maps.Copy(t.alarms, is)
		return
	}
	ended := slices.DeleteFunc(slices.Collect(maps.Keys(t.alarms)), func(a model.Alarm) bool { _, still := is[a]; return still })
	slices.SortFunc(ended, func(a, b model.Alarm) int {
		return cmp.Or(strings.Compare(a.Unit.String(), b.Unit.String()), strings.Compare(a.Name, b.Name))
	})
	for _, a := range ended {
		t.tell(model.Occurrence{Kind: model.Alarmed, Units: of(a.Unit), What: a.Name + over})
	}
	t.alarms = is
}

func (t *teller) wish(w store.Wish) {
	was, known := t.wishes[w.ID]
	if w.Erased {
		delete(t.wishes, w.ID)
		return
	}
	t.wishes[w.ID] = w.Wish
	if known && w.State == was.State && w.Begun == was.Begun {
		return
	}
	o := model.Occurrence{Kind: model.Wished, Wish: w.ID, Units: of(w.Unit), Member: w.Member, Why: cmp.Or(w.Reason, w.Why)}
	what := w.Subject()
	switch {
	case !known && w.State == model.Open:
		o.At, o.What, o.Why = w.At, what+": asked"+by(w.By), w.Why
	case w.State == model.Open:
		o.What = what + ": begun"
	default:
		o.What = what + ": " + w.Status()
	}
	t.tell(o)
}

func by(who string) string {
	if who == "" {
		return ""
	}
	return " by " + who
}

func of(u model.Unit) []model.Unit {
	if u == (model.Unit{}) {
		return nil
	}
	return []model.Unit{u}
}

// event tells an outage.
func (t *teller) event(e model.Event) {
	if e.ID <= t.latest {
		return
	}
	t.latest = e.ID
	t.tell(model.Occurrence{
		At: e.At, Kind: model.UnitsMoved, Units: e.Units, Count: e.Count, Member: e.From.Name, What: e.What(), Why: e.Cause,
		Outage: e.Longest.Milliseconds(), Median: e.Median.Milliseconds(),
	})
}

package leader

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A batch is what one write stores: changes, or what can wait until there are none.
type batch struct {
	gen        uint64
	began      time.Time
	records    []store.Record
	changes    []*change         // whose records they are, if they are orders
	wishes     []model.Wish      // whose records come next
	membership *store.Membership // the value of the first record, if that is the membership's
	first      bool              // the only record is the first version of the specification

	forgotten   []model.Member // the incarnations whose records it erases
	forgetsMore bool           // further incarnations wait to be forgotten, so the batch is part of a burst
}

func (b *batch) has(unit model.Unit) bool {
	return b != nil && slices.ContainsFunc(b.changes, func(c *change) bool { return c.Order.Unit == unit })
}

// write begins the next write, if there is anything to store.
func (l *leader) write(now time.Time) {
	b := &batch{began: now}
	most := l.pace.ordersPerWrite(len(l.facts.Members))
	for size := 0; len(b.records) < most && size < store.MaxBytes; {
		c := l.queue.take()
		if c == nil {
			break
		}
		r := store.OrderRecord(&c.Order, l.orders[c.Order.Unit])
		if c.key = r.Key; l.waits(r, now) {
			l.parked[c.Order.Unit] = c
			continue
		}
		b.records, b.changes, size = append(b.records, r), append(b.changes, c), size+r.Size()
	}
	l.tell(b, now)
	if r := store.EpochsRecord(l.erasing); l.erasing > l.erased && !l.waits(r, now) {
		b.records = append(b.records, r)
	}
	l.recount(b, now)
	if len(b.records) == 0 {
		l.keepHouse(b, now)
	}
	if len(b.records) > 0 {
		l.send(b)
	}
}

func (l *leader) send(b *batch) {
	l.gen++
	b.gen, l.flying = l.gen, b
	l.do(write{gen: b.gen, term: l.term, records: b.records})
}

// settle takes the outcome of the write under way.
func (l *leader) settle(w written, now time.Time) {
	b := l.flying
	if b == nil || b.gen != w.gen {
		return
	}
	l.flying, l.pace = nil, l.pace.after(b, len(l.facts.Members), l.spec.Spec.Timing, now)
	var texts []string
	for i, o := range w.outcomes {
		if o.Err != nil {
			if text := o.Err.Error(); len(texts) < maxTexts && !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
		}
		l.outcome(b, i, o, now)
	}
	if len(texts) > 0 {
		for _, member := range b.forgotten {
			l.heard[member] = true
		}
	}
	l.complain(strings.Join(texts, "; "))
	if l.term == 0 {
		l.again()
		l.paused = time.Time{}
	}
}

// outcome takes what became of one record.
func (l *leader) outcome(b *batch, i int, o store.Outcome, now time.Time) {
	r := b.records[i]
	switch {
	case o.Refused():
		l.refuseRecord(r, now)
		l.house = true
	case o.Err != nil:
		l.paused, l.house = now.Add(retryWrite), true
	default:
		delete(l.refused, r.Key)
	}
	switch {
	case i < len(b.changes):
		l.answered(b.changes[i], o)
	case i < len(b.changes)+len(b.wishes):
		l.heardOf(b.wishes[i-len(b.changes)], o)
	case i == 0 && b.membership != nil && o.Err == nil:
		l.published = store.Published{Membership: *b.membership, Value: r.Value, Rev: o.Rev}
	case b.first && o.Err == nil && o.Rev > l.spec.Rev: // else the dictionary has told of it, or of a later version
		first := *l.spec
		first.Number, first.Rev = 1, o.Rev
		l.follow(&first)
	}
}

// answered tells the planner what became of an order.
func (l *leader) answered(c *change, o store.Outcome) {
	switch {
	case o.Err == nil:
		l.ordered(store.Order{Order: &c.Order, Rev: o.Rev, Erased: c.Order.Empty()})
	case o.Refused():
		l.plan.Order(l.known(c.Order.Unit)) // it may plan something else, and else the same is parked
	default:
		l.failed = append(l.failed, c)
	}
}

// again has the orders planned again that could not be written. The dictionary may have got one after all.
func (l *leader) again() {
	for _, c := range l.failed {
		if l.queue.of[c.Order.Unit] == nil && !l.flying.has(c.Order.Unit) {
			l.plan.Order(l.known(c.Order.Unit))
		}
	}
	l.failed = nil
}

const maxTexts = 3 // of a write's errors that are told

// complain tells people of a failure, unless it is the one that they know of.
func (l *leader) complain(text string) {
	switch {
	case text == "" && len(l.refused) == 0:
		l.failure = ""
	case text != "" && text != l.failure:
		l.failure = text
		l.do(complain{text})
	}
}

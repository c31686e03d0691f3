package leader

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A change is an order that waits to be written, or is being written.
type change struct {
	planner.Change
	key     string // of its record, once that was made
	dropped bool   // it is out of date, and still in its list
}

// A queue has the changes that wait to be written, by urgency.
type queue struct {
	lists [planner.Upkeep + 1][]*change
	of    map[model.Unit]*change
}

func newQueue() queue {
	return queue{of: map[model.Unit]*change{}}
}

func (q *queue) put(c *change) {
	q.of[c.Order.Unit] = c
	q.lists[c.Urgency] = append(q.lists[c.Urgency], c)
}

// take returns the most urgent change, or nil.
func (q *queue) take() *change {
	for urgency, list := range q.lists {
		for len(list) > 0 {
			c := list[0]
			list[0] = nil
			if list = list[1:]; !c.dropped {
				q.lists[urgency] = list
				delete(q.of, c.Order.Unit)
				return c
			}
		}
		q.lists[urgency] = nil
	}
	return nil
}

// drop takes back what waits for a unit.
func (l *leader) drop(unit model.Unit) {
	delete(l.parked, unit)
	if c := l.queue.of[unit]; c != nil {
		c.dropped = true
		delete(l.queue.of, unit)
	}
}

// enqueue takes the changes of a plan, and tells people of them. What is planned again because the dictionary has refused it was
// told before.
func (l *leader) enqueue(plan planner.Plan) {
	steps, told := plan.Steps, map[model.Unit]bool{}
	for _, planned := range plan.Changes {
		unit := planned.Order.Unit
		c := &change{Change: planned}
		var dropped []model.Step
		c.Order, dropped = fitting(c.Order)
		steps = append(steps, dropped...)
		if len(l.refused) > 0 {
			r := store.OrderRecord(&c.Order, l.orders[unit])
			told[unit] = l.refused[r.Key].value == r.Value
		}
		l.queue.put(c)
	}
	l.note(slices.DeleteFunc(steps, func(s model.Step) bool { return told[s.Unit] }))
}

// maxNotes is how many steps of one plan are told one by one.
const maxNotes = 20

func (l *leader) note(steps []model.Step) {
	if len(steps) > 0 {
		shown := min(len(steps), maxNotes)
		l.do(note{steps: steps[:shown], more: len(steps) - shown})
	}
}

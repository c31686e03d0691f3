package leader

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// wished takes what the dictionary has of a wish, unless that is known already.
func (l *leader) wished(w store.Wish) {
	if w.Rev <= l.wishes[w.ID].Rev {
		return
	}
	delete(l.told, w.ID)
	if l.house = true; w.Erased {
		delete(l.wishes, w.ID)
		delete(l.refused, store.ForgetWish(w.ID).Key)
	} else {
		l.wishes[w.ID] = w
	}
	l.plan.Wish(w.Wish)
}

// untold takes back what was to be written of a wish: the planner is told what the dictionary has, and says it again.
func (l *leader) untold(id uint64) {
	delete(l.told, id)
	w, known := l.wishes[id]
	if !known { // it was new, and it is not there
		w.Wish = model.Wish{ID: id, State: model.Withdrawn}
	}
	l.plan.Wish(w.Wish)
}

// tell adds to a batch how far wishes have come. A record that was refused waits until it is due again.
func (l *leader) tell(b *batch, now time.Time) {
	for _, id := range slices.Sorted(maps.Keys(l.told)) {
		if len(b.records) == store.MaxRecords {
			return
		}
		r := store.WishRecord(l.told[id], l.wishes[id])
		if l.waits(r, now) {
			continue
		}
		b.records = append(b.records, r)
		b.wishes = append(b.wishes, l.told[id])
		delete(l.told, id)
	}
}

// heardOf takes what became of the record of a wish.
func (l *leader) heardOf(w model.Wish, o store.Outcome) {
	if o.Err != nil {
		l.untold(w.ID)
		return
	}
	l.wished(store.Wish{Wish: w, Rev: o.Rev})
}

// forgetWishes returns records that erase the oldest wishes which do not hold any more, beyond so many.
func (l *leader) forgetWishes() (records []store.Record) {
	var ended []uint64
	for id, w := range l.wishes {
		if !w.Holds() && id != model.OwnPause { // which says whether somebody has overruled it
			ended = append(ended, id)
		}
	}
	slices.Sort(ended)
	for _, id := range ended[:max(0, len(ended)-store.MaxEndedWishes)] {
		records = append(records, store.ForgetWish(id))
	}
	return records
}

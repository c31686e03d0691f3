package dictstore

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestAReadOfAnInboxLooksAtFewNamedMessages(t *testing.T) {
	now, ann := time.UnixMicro(1e15), storage.Address{Group: "g", Key: "ann"}
	for name, c := range map[string]struct{ due, later, others, spread, mayLook int }{
		"many that are not due":      {due: 3, later: 1000, spread: 1, mayLook: 32},
		"many that are due":          {due: 1000, spread: 1, mayLook: 32},
		"many at the same time":      {due: 1000, mayLook: 32},
		"many of other keys are due": {due: 10, others: 1000, spread: 1, mayLook: 32},
		"all of them":                {due: 100, later: 100, others: 300, spread: 1, mayLook: 1000},
	} {
		t.Run(name, func(t *testing.T) {
			store := &Store{dict: gdicttest.Start(t).Dict()}
			var all []storage.Message
			for i := range c.due + c.later + c.others {
				m := storage.Message{From: ann, To: ann, Name: strconv.Itoa(i), Due: now.Add(-time.Duration(i%50*c.spread) * time.Second)}
				if i >= c.due+c.later {
					m.To.Key = "ann" + m.Name
				} else if i >= c.due {
					m.Due = now.Add(time.Microsecond)
				}
				all = append(all, m)
			}
			for some := range slices.Chunk(all, 40) {
				if _, err := store.Commit(t.Context(), storage.Owner{Group: "g"}, storage.Change{Key: "ann", Put: some}); err != nil {
					t.Fatal(err)
				}
			}
			seen, q := map[string]bool{}, storage.InboxQuery{To: ann, Until: now, Limit: 7}
			for more := true; more; {
				r := inboxRead{InboxQuery: q, store: store, view: store.dict.View(), inbox: PrefixOf("g").inbox("ann"), until: timing.Micros(now)}
				if r.named(t.Context()); r.looked > c.mayLook {
					t.Fatalf("a read has looked at %d entries", r.looked)
				}
				page, _ := store.Inbox(t.Context(), q)
				for i, m := range page {
					if number, _ := strconv.Atoi(m.Name); seen[m.Name] || number >= c.due || (q.After != nil && m.Due.Before(q.After.Due)) {
						t.Fatalf("%+v follows %+v", m, q.After)
					}
					seen[m.Name], q.After = true, &page[i]
				}
				more = len(page) == q.Limit
			}
			if len(seen) != c.due {
				t.Errorf("%d of %d were read", len(seen), c.due)
			}
		})
	}
}

package reach

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// A Route leads to the member on which a unit is active.
type Route struct {
	Unit   model.Unit
	Member string
}

// A Caller has the routes on which this member's calls could not be sent. The zero value is ready, and is for any goroutine.
type Caller struct {
	failed sync.Map // the time.Time of the first failure, by Route
}

// Fail records that a call has found no link.
func (c *Caller) Fail(r Route) {
	if _, known := c.failed.Load(r); !known {
		c.failed.Store(r, time.Now())
	}
}

// Alarms forgets the routes that are not cut any more, and has one alarm if others have lasted. A lost member is no cut, so noticedAfter
// is the time in which the leader finds such a loss.
func (c *Caller) Alarms(self string, isCut func(Route) bool, noticedAfter time.Duration) []admin.Alarm {
	var (
		members []string
		first   time.Time
	)
	for key, value := range c.failed.Range {
		switch r, since := key.(Route), value.(time.Time); {
		case !isCut(r):
			c.failed.Delete(r)
		case time.Since(since) >= noticedAfter+Patience:
			members = append(members, r.Member)
			if first.IsZero() || since.Before(first) {
				first = since
			}
		}
	}
	if len(members) == 0 {
		return nil
	}
	return []admin.Alarm{alarmOf(self+" cannot reach "+nameSome(members)+", so its calls to the units there fail", first)}
}

func alarmOf(text string, since time.Time) admin.Alarm {
	return admin.Alarm{Name: model.AlarmUnreachable, Since: since, Text: model.AlarmUnreachable + ": " + text}.Declared()
}

func nameSome(names []string) string {
	const most = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > most {
		return strings.Join(names[:most], ", ") + " and others"
	}
	return strings.Join(names, ", ")
}

package store

import (
	"log/slog"
	"maps"
	"strings"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// Unreadable has, by key, why this program cannot decode a record: it is damaged, or of a newer format. It must not be modified.
type Unreadable map[string]error

// Blocks says whether writing r would replace an unreadable record that cannot be derived again.
func (u Unreadable) Blocks(r Record) bool {
	return u[r.Key] != nil && r.Key != membershipKey && !strings.HasPrefix(r.Key, historyKeys)
}

// noteUnreadable records in changes whether an event could be decoded. Only the goroutine of follow calls it.
func (c *Cache) noteUnreadable(changes *Changes, ev gdict.Event, err error) {
	if ev.Erased {
		err = nil
	}
	if changes.Unreadable == nil {
		if err == nil && c.unreadable[ev.Key] == nil {
			return
		}
		changes.Unreadable = Unreadable{}
		maps.Copy(changes.Unreadable, c.unreadable)
	}
	put(changes.Unreadable, ev.Key, err, err != nil)
	if err != nil {
		c.logger.Error("a record is not readable", slog.String("key", ev.Key), slog.Any("err", err))
	}
}

// checkUncached decodes a record that is read from the dictionary on demand, to find out whether it is readable.
func checkUncached(ev gdict.Event) (err error) {
	switch {
	case strings.HasPrefix(ev.Key, tokenKeys):
		_, err = decode[model.Token](ev)
	case strings.HasPrefix(ev.Key, callKeys):
		_, err = decode[model.Call](ev)
	case strings.HasPrefix(ev.Key, formerKeys):
		_, err = decode[specificationRecord](ev)
	case ev.Key == wishCounter:
		_, err = decode[uint64](ev)
	}
	return err
}

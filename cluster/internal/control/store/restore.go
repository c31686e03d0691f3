package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// Restorer is the author of what a restore adds: its pause, and a new version of the specification.
const Restorer = "gendac restore"

// Restore turns the cluster's records of a backup into those that a restored cluster starts with. It drops what processes reported except failed stops, ends
// moves under way, and pauses the cluster so that each unit may start only where it was active. If s is not nil, it becomes the next
// version of the specification. Restore returns the latest version, and the highest epoch in the records.
func Restore(records map[string][]byte, s *spec.Spec, why string, now time.Time) (latest *Specification, epoch uint64, err error) {
	var c Changes
	for _, key := range slices.Sorted(maps.Keys(records)) {
		under := func(prefix string) bool { return strings.HasPrefix(key, prefix) }
		if key == membershipKey || slices.ContainsFunc([]string{memberKeys, leavingKeys, admissionKeys, founderKeys}, under) {
			delete(records, key)
		} else if err := c.add(gdict.Event{Entry: gdict.Entry{Key: key, Value: records[key], Rev: 1}}); err != nil {
			return nil, 0, err
		}
	}
	for _, r := range c.Reports {
		if !r.StopFailed { // a restore does not release what a failed stop still holds
			delete(records, reportKey(r.Member, r.Instance))
		}
	}
	if s != nil && (c.Specification == nil || s.Digest() != c.Specification.Digest) {
		next, err := NewSpecification(s)
		if err != nil {
			return nil, 0, err
		}
		for _, r := range next.Next(c.Specification, Restorer, why, now) {
			records[r.Key] = []byte(r.Value)
		}
	}
	if records[specificationKey] == nil {
		return nil, 0, errors.New("store: the source has no specification: give one")
	}
	epoch = c.Epochs
	for _, o := range c.Orders {
		epoch = max(epoch, o.Epoch)
		records[orderKey(o.Unit)] = []byte(encode(restoredOrder(*o.Order)))
	}
	if err := restoreWishes(records, c.Wishes, why, now); err != nil {
		return nil, 0, err
	}
	latest, err = DecodeSpecification(records[specificationKey])
	return latest, epoch, err
}

// IsPausedByRestore reports whether the pause that Restore has added still holds. A thin member that lacks the wishes assumes so.
func IsPausedByRestore(view gdict.View) bool {
	if !view.Follows(wishKeys) {
		return true
	}
	for e := range view.Scan(gdict.Range{Prefix: wishKeys}) {
		if !bytes.Contains(e.Value, []byte(Restorer)) {
			continue
		}
		if w, err := decode[model.Wish](gdict.Event{Entry: e}); err == nil && w.By == Restorer && w.Holds() {
			return true
		}
	}
	return false
}

// restoredOrder keeps the last active as Previous, so that its end does not count as a failure. It has no standbys, because a
// pause would let them take over. What it says about data is marked as possibly old.
func restoredOrder(o record.Order) record.Order {
	if o.Active, o.Previous = nil, cmp.Or(o.Active, o.Previous); o.Previous != nil {
		o.Previous.Handover, o.Cause = nil, "the cluster was restored"
	}
	o.Kept = nil // a start after the backup may have taken it
	if o.Service != nil && slices.ContainsFunc(slices.Collect(maps.Values(o.Service.Marks)), namesData) {
		s := *o.Service
		s.Restored, s.Restart = true, record.Crash{}
		o.Service = &s
	}
	o.Standby, o.Absent, o.Renewal, o.Renews = nil, nil, record.Renewal{}, false
	o.Quiesce, o.Target, o.MoveTo, o.LostAt = false, model.Member{}, model.Member{}, time.Time{}
	return o
}

// namesData says whether the copies of an application can be compared without the record.
func namesData(m record.Mark) bool { return m.Database != "" || m.Peak.History != "" }

func restoreWishes(records map[string][]byte, wishes []Wish, why string, now time.Time) error {
	for _, w := range wishes {
		if w.State == model.Open && w.What.Moves() {
			w.State, w.Reason = model.Withdrawn, why
			records[wishKey(w.ID)] = []byte(encode(w.Wish))
		}
	}
	last, err := strconv.ParseUint(cmp.Or(string(records[wishCounter]), "0"), 10, 62)
	if err != nil {
		return fmt.Errorf("store: %s is not readable: %w", wishCounter, err)
	}
	pause := model.Wish{ID: last + 1, What: model.Pause, By: Restorer, Why: why, At: now.Round(0).UTC(), State: model.Done}
	records[wishCounter], records[wishKey(pause.ID)] = strconv.AppendUint(nil, pause.ID, 10), []byte(encode(pause))
	return nil
}

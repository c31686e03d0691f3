package delivery

import (
	"context"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
)

// A Reader is the part of a storage.Store that finds messages.
type Reader interface {
	Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error)
	Due(ctx context.Context, q storage.DueQuery) ([]storage.Wake, error)
}

// StillDue returns the messages with nil in place of each that is not among the due messages of their key any more.
func StillDue(ctx context.Context, store Reader, to storage.Address, messages []*Attempt, now time.Time) ([]*Attempt, error) {
	missing := map[ID]int{}
	for i, a := range messages {
		missing[a.ID] = i
	}
	found := make([]*Attempt, len(messages))
	q := storage.InboxQuery{To: to, Until: now, Limit: 4 * Page}
	for {
		page, err := store.Inbox(ctx, q)
		for _, m := range page {
			if i, isWanted := missing[IDOf(m)]; isWanted {
				found[i] = messages[i]
				delete(missing, messages[i].ID)
			}
		}
		if err != nil || len(missing) == 0 || len(page) < q.Limit {
			return found, err
		}
		q.After = &page[len(page)-1]
	}
}

// PendingAmong returns the tags whose messages are still stored. Those have been tried, so it reads only what is due.
func PendingAmong(ctx context.Context, store Reader, group string, tags []string, now time.Time) (pending []string, err error) {
	unread, wanted := map[string]bool{}, map[Tag]bool{}
	for _, tag := range tags {
		unread[Tag(tag).Receiver()] = true
		wanted[Tag(tag)] = true
	}
	due := storage.DueQuery{Group: group, Until: now, Limit: scanPage}
	for {
		wakes, err := store.Due(ctx, due)
		for _, w := range wakes {
			receiver := TagOf(group, w.Key, "").Receiver()
			q := storage.InboxQuery{To: storage.Address{Group: group, Key: w.Key}, Until: due.Until, Limit: Page}
			for err == nil && unread[receiver] {
				var page []storage.Message
				page, err = store.Inbox(ctx, q)
				for i, m := range page {
					q.After = &page[i]
					if tag := TagOfMessage(m); wanted[tag] {
						pending = append(pending, string(tag))
					}
				}
				unread[receiver] = len(page) == q.Limit
			}
		}
		if err != nil || len(wakes) < due.Limit {
			return pending, err
		}
		due.After = &wakes[len(wakes)-1]
	}
}

// erasuresAtOnce is how many messages one commit erases. The dictionary takes no more beside a turn's own.
const erasuresAtOnce = 16

// ThinReminders erases the reminders that the key has sent to itself, except the last few, which it returns. It leaves out the message that
// the change is done with.
func ThinReminders(ctx context.Context, store Reader, of storage.Address, change storage.Change, commit func(storage.Change) (uint64, error)) (rest []storage.Handled, err error) {
	q := storage.InboxQuery{To: of, Until: timing.EndOfTime, Limit: MaxPage}
	for more := true; more; {
		page, err := store.Inbox(ctx, q)
		if err != nil {
			return nil, err
		}
		for i, m := range page {
			q.After = &page[i]
			isDone := len(change.Done) > 0 && change.Done[0].Message.Ref == m.Ref
			if !IsOwnReminder(m) || isDone {
				continue
			}
			if len(rest) == erasuresAtOnce {
				if _, err := commit(storage.Change{Key: of.Key, Record: storage.Record{Version: change.Record.Version}, Done: rest}); err != nil {
					return nil, err
				}
				rest = nil
			}
			rest = append(rest, storage.Handled{Message: m})
		}
		more = len(page) >= q.Limit
	}
	return rest, nil
}

package storeconn

import (
	"bytes"
	"fmt"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// A Trouble is something that an operator should know of.
type Trouble struct {
	Key    string // the entity that it is about, if any
	Since  time.Time
	Why    string
	Record string // the key of the dictionary that an operator erases to end the trouble, if there is one
}

// The findings are what a monitor knows of its group's store. Only the lock of claims may be taken under theirs.
type findings struct {
	mu       sync.Mutex
	health   Health
	opens    map[*Conn]*Health // the health of each unit whose latest Open has failed
	ledger   Ledger
	reply    rememberedAt       // the latest reply that a commit has stored; it stands for the commits that change no record
	loss     Trouble            // a loss that is not in the dictionary yet
	stranded map[string]Trouble // stranded messages by group, as of the latest look
	split    split
}

// A split is the latest refusal of a durable message to a group in another store.
type split struct {
	Trouble
	receiver string
	at       time.Time
}

// splitLasts is for how long a split counts without a further refusal.
const splitLasts = 10 * time.Minute

func (f *findings) noteSplit(receiver, why string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.split.receiver != receiver || time.Since(f.split.at) >= splitLasts {
		f.split = split{Trouble: Trouble{Since: time.Now()}, receiver: receiver}
	}
	f.split.Why, f.split.at = why, time.Now()
}

// trouble is zero once the two groups use one store.
func (s split) trouble(view gdict.View, sender string) Trouble {
	theirs, _ := view.Find(dictstore.PrefixOf(s.receiver).Store())
	ours, _ := view.Find(dictstore.PrefixOf(sender).Store())
	if time.Since(s.at) >= splitLasts || bytes.Equal(theirs.Value, ours.Value) {
		return Trouble{}
	}
	return s.Trouble
}

// rememberedAt names a remembered reply.
type rememberedAt struct {
	key, id string
	at      time.Time
}

func (f *findings) locked(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

func (f *findings) note(r Request, began time.Time, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.health.Note(r, began, time.Now(), err)
	if err != nil {
		f.ledger.Doubt(Write{})
	}
}

func (f *findings) noteOpen(c *Conn, began time.Time, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err == nil {
		if f.opens[c] != nil { // an outage is over
			f.health = Health{}
		}
		delete(f.opens, c)
		return
	}
	if f.opens == nil {
		f.opens = map[*Conn]*Health{}
	}
	if f.opens[c] == nil {
		f.opens[c] = &Health{}
	}
	f.opens[c].Note(Open, began, time.Now(), err)
}

func (f *findings) beginCommit(key string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Begin(key)
}

func (f *findings) endCommit(c storage.Change, version uint64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	was := Write{Key: c.Key, Version: c.Record.Version}
	switch mayHaveErased := c.Write && dictstore.IsErased(c.Record); {
	case err == nil:
		f.ledger.Stored(was, version)
		for _, r := range c.Replies {
			if delivery.TagOfCopy(r.ID) == "" { // a copy is erased before its time
				f.reply = rememberedAt{c.Key, r.ID, r.At}
			}
		}
	case mayHaveErased:
		f.ledger.Doubt(Write{})
	default:
		f.ledger.Doubt(was)
	}
}

func (f *findings) expect(key string) Write {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ledger.Expect(key)
}

func (f *findings) loaded(expected Write, version uint64) {
	if expected.Version == 0 {
		return
	}
	var isLost bool
	f.locked(func() { isLost = f.ledger.Loaded(expected, version) })
	if isLost {
		f.wentBack(fmt.Errorf("%w: it had acknowledged a write of the key %.64q, and has an older record", storage.ErrWentBack, expected.Key))
	}
}

func (f *findings) wentBack(why error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.loss.Since.IsZero() {
		f.loss = Trouble{Since: time.Now(), Why: why.Error()}
	}
}

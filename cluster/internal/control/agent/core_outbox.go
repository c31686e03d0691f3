package agent

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

const (
	// retryWrite is how long an agent waits after a write of which nobody knows what became of it. It is also the first pause
	// of a record that the dictionary has no room for; each further pause is twice as long, up to maxRetryRefused.
	retryWrite      = 50 * time.Millisecond
	maxRetryRefused = 30 * time.Second
	// maxErr is how many bytes of an error are told when a report is too large.
	maxErr = 1024
	// fullDictionary is gdict.LimitError.What when there may be room for the same record later.
	fullDictionary = "dictionary"
)

// An outbox keeps records of this member in the dictionary up to date. Everything that has changed goes in one write, and one
// write is under way at a time.
type outbox struct {
	waiting []*slot // that differ from what the dictionary has
	sent    []*slot // in the write under way
	busy    bool    // a write is under way, or what failed waits to be tried again
	held    map[string]*slot
}

// A slot is one record: as it shall be, and as the dictionary has it once the write under way is done.
type slot struct {
	key     string
	report  *record.Report // what want says, if that is a report
	want    string
	have    string // unsure after a write that failed
	waits   bool   // it is in outbox.waiting
	over    bool   // nobody needs it any more
	tries   int    // how often in a row there was no room for it; while it is held it is not tried
	refused string // how it was refused last, until it gets through

	term lease.Term // the record is stored only while this lease term lasts; zero: at any time. See termOf
}

// unsure is no record: a write failed, and the dictionary may have it all the same.
const unsure = "?"

func (b *outbox) put(s *slot, r store.Record) {
	s.key, s.want = r.Key, r.Value
	b.touch(s)
}

func (b *outbox) putFirst(s *slot, r store.Record) {
	s.key, s.want, s.waits = r.Key, r.Value, true
	b.waiting = slices.Insert(b.waiting, 0, s)
}

func (b *outbox) touch(s *slot) {
	if !s.waits && s.want != s.have && b.held[s.key] == nil {
		s.waits = true
		b.waiting = append(b.waiting, s)
	}
}

// next returns what is to be written now, which is nothing while a write is under way.
func (b *outbox) next() []store.Record {
	if b.busy {
		return nil
	}
	var records []store.Record
	taken, size := 0, 0
	for ; taken < len(b.waiting) && len(records) < store.MaxRecords && size < store.MaxBytes; taken++ {
		s := b.waiting[taken]
		b.waiting[taken] = nil
		if s.waits = false; s.over || s.want == s.have {
			continue
		}
		r := store.Record{Key: s.key, Value: s.want}
		records, size = append(records, r), size+r.Size()
		s.have = s.want
		b.sent = append(b.sent, s)
	}
	if b.waiting = b.waiting[taken:]; len(b.waiting) == 0 {
		b.waiting = nil
	}
	b.busy = len(records) > 0
	return records
}

// idle says whether there is nothing to say, nor anything that is not said yet.
func (b *outbox) idle() bool { return !b.busy && len(b.waiting) == 0 && len(b.held) == 0 }

// goOn ends the pause of a record that was refused, or of all.
func (b *outbox) goOn(key string) {
	if key == "" {
		b.busy = false
		return
	}
	if s := b.held[key]; s != nil {
		delete(b.held, key)
		b.touch(s)
	}
}

// say keeps what there is to say of an instance: for the dictionary, and on this member at once.
func (a *agent) say(i *instance, r *record.Report) {
	whole := a.withProbe(i, r)
	a.do(show{report: whole, term: i.place.term})
	i.slot.report, i.slot.term = r, termOf(whole, i.place.defined[i.name.App], i.slot.term, i.place.term)
	a.awaitAnswer(i)
	a.outbox.put(&i.slot, store.ReportRecord(whole))
}

// termOf returns the lease term that a report needs, or zero. former is that of the report before, and ordered that of the unit's order.
//
// Once the term of an active service is over, the member's guard may have stored that its stop is overdue. A report that it still runs or stops
// would replace that, and the leader would take the end of the lease for the end of the service.
func termOf(r *record.Report, defined spec.Application, former, ordered lease.Term) lease.Term {
	switch {
	case r.StopFailed, r.Phase.Over(), !defined.OutlivesKill():
		return 0
	case r.Phase == record.Quiescing, r.Phase == record.Stopping:
		return former
	case r.Role == app.Active:
		return ordered
	default:
		return 0
	}
}

// terms returns the lease terms that records of the write under way need, by key.
func (b *outbox) terms() (byKey map[string]lease.Term) {
	for _, s := range b.sent {
		if s.term == 0 {
			continue
		}
		if byKey == nil {
			byKey = map[string]lease.Term{}
		}
		byKey[s.key] = s.term
	}
	return byKey
}

// settle takes the outcome of the write under way.
func (a *agent) settle(outcomes []store.Outcome) {
	b := &a.outbox
	sent := b.sent
	b.sent, b.busy = nil, false
	for at, s := range sent {
		switch o := outcomes[at]; {
		case o.Err == nil:
			s.refused, s.tries = "", 0
		case o.Refused():
			a.refuse(s, o.Err)
		default:
			s.have = unsure
			b.touch(s)
			b.busy = true // and so is everything until the pause is over
		}
	}
	if b.busy {
		a.do(pauseFor{pause: retryWrite})
	}
}

// refuse settles a record that is too large. The dictionary would refuse the same again: a smaller report takes its place, if
// there is one.
func (a *agent) refuse(s *slot, err error) {
	if text := err.Error(); s.refused != text {
		s.refused = text
		a.do(complain{text})
	}
	b, was := &a.outbox, s.have
	if s.want != was { // out of date anyway
		s.have = unsure
		b.touch(s)
		return
	}
	limit, _ := errors.AsType[*gdict.LimitError](err)
	if smaller := reduced(s.report, limit); smaller != nil {
		if r := store.ReportRecord(smaller); len(r.Value) < len(s.want) {
			s.report, s.want, s.have = smaller, r.Value, unsure
			b.touch(s)
			return
		}
	}
	if limit.What != fullDictionary {
		return // given up
	}
	s.have = unsure
	s.tries++
	if b.held == nil {
		b.held = map[string]*slot{}
	}
	b.held[s.key] = s
	a.do(pauseFor{pause: pauseAfter(s.tries), key: s.key})
}

// pauseAfter is how long a record is not tried again for which there was no room for the nth time in a row.
func pauseAfter(n int) time.Duration {
	pause := retryWrite
	for ; n > 1 && pause < maxRetryRefused; n-- {
		pause *= 2
	}
	return min(pause, maxRetryRefused)
}

// reduced is a report without its handover and with a short error that says why; nil if there is no report.
func reduced(r *record.Report, why error) *record.Report {
	if r == nil || r.Phase == record.Unreported {
		return nil
	}
	smaller, was := *r, r.Err
	if len(was) > maxErr {
		was = strings.ToValidUTF8(was[:maxErr], "") + "..."
	}
	smaller.Err = why.Error()
	if len(r.Handover) > 0 {
		smaller.Err = fmt.Sprintf("the handover of %d bytes is dropped: %v", len(r.Handover), why)
	}
	smaller.Handover, smaller.Handovers = nil, nil
	if was != "" {
		smaller.Err = was + "; " + smaller.Err
	}
	return &smaller
}

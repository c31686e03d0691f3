package leader

import (
	"maps"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// recordWithin is how long after its end a time without a majority may still enter the history. An older one may have left it already.
const recordWithin = time.Minute

// afterFullStop is the cause of an outage whose beginning no process has outlived.
const afterFullStop = "all members had stopped; the outage counts only from their new start"

// A period is a stretch of time on the monotonic clock.
type period struct{ since, until time.Time }

// outages knows what came before the leader noticed a fault. The planner counts an outage from that notice. It lasts from the last moment
// at which the unit is known to have served, which is earlier in three cases:
//
//  1. The unit's member is silent. It was last heard when its lease was last renewed.
//  2. The unit's member is back, and its lease has run out meanwhile.
//  3. The cluster had no majority. That is the lapse of the first leader's own lease. If that leader's process is younger, it is the lapse
//     of a member that has outlived the time. If none has, nobody knows when the units stopped.
type outages struct {
	silent   map[model.Member]silence
	lapses   map[model.Member]period // the latest of each process
	ranAgain map[model.Unit]time.Time

	noMajority period // the latest
	isRecorded bool   // the history has noMajority, or this leader is writing it

	knewLeader bool      // this process has led or followed
	rebornAt   time.Time // when this process began to lead, if it knew no leader before and the cluster is older; else zero
}

type silence struct {
	since  time.Time
	isDead bool
}

func newOutages() outages {
	return outages{silent: map[model.Member]silence{}, lapses: map[model.Member]period{}, ranAgain: map[model.Unit]time.Time{}}
}

// meet notes since when members are silent. A death that a closed port shows before any silence could be noticed has no time before it.
func (o *outages) meet(members []planner.MemberFacts, lease, startAfter time.Duration, now time.Time) {
	stays := make(map[model.Member]bool, len(o.silent))
	for _, m := range members {
		was, isSilent := o.silent[m.Member]
		switch {
		case m.State == model.Suspect && !m.SafeAt.IsZero():
			heard := earlier(m.SafeAt.Add(-startAfter), now)
			o.silent[m.Member], stays[m.Member] = silence{since: earlier(was.since, heard)}, true
		case !isSilent:
		case m.State == model.Dead && (was.isDead || now.Sub(was.since) >= lease/2):
			o.silent[m.Member], stays[m.Member] = silence{since: was.since, isDead: true}, true
		case m.State == model.Up && now.Sub(was.since) >= lease: // its own word may come after its units run again
			o.lapses[m.Member] = period{was.since, now}
		}
	}
	maps.DeleteFunc(o.silent, func(member model.Member, _ silence) bool { return !stays[member] })
}

// hear takes what a member says of its lease.
func (o *outages) hear(member model.Member, lapse period, hasLed bool) {
	o.lapses[member] = lapse
	isWitness := lapse.since.Before(o.rebornAt) && !lapse.until.Before(o.rebornAt)
	if isWitness {
		lapse.until = o.rebornAt // the member may have come back later
	}
	if (hasLed || isWitness) && lapse.since.After(o.noMajority.until) {
		o.noMajority, o.isRecorded = lapse, false
	}
}

// complete adds the time before the leader's notice to the outage of a unit that runs again. A lapse counts if the unit has not run since it
// began, and the unit's end was noticed within some time after it.
func (o *outages) complete(m *model.Moved, within time.Duration, now time.Time) {
	noticed, ran := now.Add(-m.Lasted), o.ranAgain[m.Unit]
	explains := func(p period) bool { return p.since.After(ran) && !noticed.After(p.until.Add(within)) }
	since := noticed
	if s, is := o.silent[m.From]; is && s.since.After(ran) {
		since = earlier(since, s.since)
	} else if is {
		since = earlier(since, ran)
	}
	hasLapsed := explains(o.lapses[m.From])
	if hasLapsed {
		since = earlier(since, o.lapses[m.From].since)
	}
	switch {
	case m.Kind == app.Takeover && !hasLapsed: // the member has kept its lease
	case explains(o.noMajority) && noticed.After(o.noMajority.since):
		since, m.Cause = earlier(since, o.noMajority.since), model.NoMajority
	case explains(period{o.rebornAt, o.rebornAt}):
		m.Cause = afterFullStop
	}
	m.Lasted, o.ranAgain[m.Unit] = now.Sub(since), now
}

// forget drops what is known of processes and units that are no more.
func (o *outages) forget(said map[model.Member]store.MemberRecord, orders map[model.Unit]store.Order) {
	if len(o.lapses) > len(said) {
		maps.DeleteFunc(o.lapses, func(member model.Member, _ period) bool { return said[member].Digest == "" })
	}
	if len(o.ranAgain) > len(orders) {
		maps.DeleteFunc(o.ranAgain, func(unit model.Unit, _ time.Time) bool { return orders[unit].Order == nil })
	}
}

// timeOutages takes what an event says of silences and lapses, also while another member leads. A time without a majority becomes an event
// of the history.
func (l *leader) timeOutages(ev *event) {
	o, timing := &l.outages, l.spec.Spec.Timing
	if ev.term != 0 && !o.knewLeader && len(l.orders) > 0 {
		o.rebornAt = ev.now
	}
	o.knewLeader = o.knewLeader || ev.term != 0 || ev.follows
	for _, r := range ev.changes.Members {
		if r.Lapse.Lasted > 0 {
			until := ev.now.Add(min(0, r.Lapse.Until.Sub(ev.now.Round(0).Add(ev.facts.ClockOffset))))
			o.hear(r.Member, period{until.Add(-r.Lapse.Lasted), until}, r.Lapse.Led)
		}
	}
	for _, e := range ev.changes.Events {
		o.isRecorded = o.isRecorded || (e.Count == 0 && e.At.After(o.noMajority.since))
	}
	o.meet(ev.facts.Members, timing.Lease.Std(), timing.StartAfter.Std(), ev.now) // only a leader has such facts
	o.forget(l.said, l.orders)
	if p := o.noMajority; ev.term != 0 && !o.isRecorded && ev.now.Sub(p.until) < recordWithin {
		o.isRecorded = true
		lasted := p.until.Sub(p.since)
		l.ended = append(l.ended, model.Event{At: p.until.Round(0).UTC(), Term: ev.term, Cause: model.NoMajority, Median: lasted, Longest: lasted})
	}
}

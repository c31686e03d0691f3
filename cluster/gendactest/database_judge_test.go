package gendactest

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

const (
	writeEvery = 200 * time.Millisecond
	// mayLose is how many writes an asynchronous failover may lose: those of max_lag, of the time between two reports, and of a lease
	// during which no report arrives.
	mayLose = int((time.Second + time.Second + 2500*time.Millisecond) / writeEvery)
	// rescueAfter is how long the operator looks at an alarm before acting, when all faults are over.
	rescueAfter = 8 * time.Second
)

// An audit follows the acknowledged writes of a database. It knows logs and the script, and nothing of the cluster's records.
type audit struct {
	acknowledged []string
	// hidden are acknowledged writes that a restored synchronous primary lacks, although no report has shown that. Other copies must keep them.
	hidden   []string
	tampered bool // a directory was changed, or a promotion forced
	orphan   orphan
	// deceived says that an old record was put back unmarked while a copy was away. Nothing then shows that the next primary is stale.
	deceived bool
	alarmed  time.Duration // since when the operator has seen an alarm that needs one

	actives         []string // the members that were promoted, in their order
	lost            int      // acknowledged writes that were given up within the rules
	starts, refused int      // servers, and writes
}

// An orphan is a standby that was in step when the machine of its primary died.
type orphan struct {
	member, of string
	since      time.Duration
}

// promotes judges a copy that is about to take writes.
func (a *audit) promotes(d *database, c *copyOfData) {
	r := d.run
	former := c
	if len(a.actives) > 0 {
		former = d.at(a.actives[len(a.actives)-1])
	}
	a.actives, a.orphan = append(a.actives, c.member), orphan{}
	missing := slices.DeleteFunc(slices.Clone(a.acknowledged), c.has)
	a.acknowledged = slices.DeleteFunc(a.acknowledged, func(key string) bool { return slices.Contains(missing, key) })
	a.lost += len(missing)
	allowed := mayLose
	if d.synchronous && (!c.restored || slices.ContainsFunc(missing, former.has)) {
		allowed = 0
	}
	switch {
	case a.isForced(r, c.member):
		a.hidden = nil
	case a.deceived:
		a.hidden, a.deceived, a.tampered = append(a.hidden, missing...), false, true
	case len(missing) > allowed:
		r.judge.find("lost", "%s is promoted without %d acknowledged writes, from %s on", c.member, len(missing), missing[0])
	case len(missing) > 0 && d.synchronous && wroteLong(c):
		a.hidden = append(a.hidden, missing...)
	}
}

// wroteLong says whether a copy ends in a history that its own server has written for long enough for the cluster to know.
func wroteLong(c *copyOfData) bool {
	return len(c.log) > mayLose && c.end().writer == c.member && c.log[len(c.log)-mayLose].history == c.end().history
}

func (a *audit) isForced(r *run, member string) bool {
	return r.causes.has(cause{forced, member, "db", r.now() - r.aftermath(), r.now()})
}

// discards judges a rewind.
func (a *audit) discards(d *database, c *copyOfData, entries []logEntry) {
	for _, e := range entries {
		kept := slices.Contains(a.acknowledged, e.key) || slices.Contains(a.hidden, e.key)
		if kept && !slices.ContainsFunc(d.copies(), func(other *copyOfData) bool { return other.has(e.key) }) {
			d.run.judge.find("destroyed", "%s is rewound, and had the only copy of the acknowledged write %s", c.member, e.key)
			return
		}
	}
}

// loses notes a standby that has to take over from a primary whose machine has died.
func (a *audit) loses(d *database, primary *copyOfData) {
	const quiet = 3 * time.Second
	r := d.run
	for _, c := range d.machines {
		steady := c.upstream == primary && c.inStep != 0 && r.now()-c.inStep > quiet && (!d.synchronous || slices.Contains(primary.waitsFor, c.member))
		if steady && !c.hasDied() && !r.causes.has(cause{troubled | failed | moved, "", "", r.now() - quiet, r.now() - 2*writeEvery}) {
			a.orphan = orphan{c.member, primary.member, r.now()}
		}
	}
}

// stops releases a synchronous orphan that the operator halts. After its restart, only the primary's copy can show that it lacks nothing.
func (a *audit) stops(d *database, c *copyOfData) {
	r := d.run
	if d.synchronous && a.orphan.member == c.member && r.causes.has(cause{halted, c.member, "db", r.now() - orderTime, r.now()}) {
		a.orphan = orphan{}
	}
}

// awaitsSuccessor finds a standby that is not promoted although nothing has happened to it.
func (a *audit) awaitsSuccessor(d *database) {
	r, o := d.run, a.orphan
	if o.member == "" || r.now()-o.since < r.aftermath()+startWithin {
		return
	}
	// Whatever keeps the standby from its promotion gives the cluster its time anew. A fault of the standby may have cost it its data.
	from := r.now() - r.aftermath() - startWithin
	excused := r.majorityAtRisk(from, r.now()) || r.causes.has(cause{halted | sentAway | unstopped, o.member, "db", from, r.now()}) ||
		r.causes.has(cause{troubled | failed, o.member, "db", o.since, r.now()}) || r.causes.has(cause{givenUp, o.member, "db", from - firstBackoff, r.now()}) ||
		r.causes.has(cause{maintained, "", "db", o.since - orderTime, r.now()})
	if !excused {
		r.judge.find("outage", "%s was in step with %s, and is not promoted %v after its loss", o.member, o.of, r.now()-o.since)
	}
}

// operate does what the alarm not-promotable asks for, once all faults are over. Without a changed directory or a forced promotion the
// cluster has to get along by itself.
func (d *database) operate(_ context.Context, m *Member) {
	r := m.run
	alarms := m.core.Records().View().Membership.Alarms
	i := slices.IndexFunc(alarms, func(alarm model.Alarm) bool { return alarm.Name == model.AlarmNotPromotable })
	d.mu.Lock()
	defer d.mu.Unlock()
	a := &d.audit
	isCalm := r.now() >= r.opened+r.within && !r.causes.has(cause{troubled, "", "", r.now() - rescueAfter, r.now()})
	if i >= 0 && isCalm { // otherwise the operator would wait for the end of an unanswered halt, and that for the operator
		r.causes.endDoubts()
	}
	if i < 0 || r.now() < r.opened+r.within || r.causes.has(cause{troubled | halted | locked | paused | maintained | unstopped, "", "db", r.now(), r.now()}) {
		a.alarmed = r.now()
	}
	if r.now()-a.alarmed < rescueAfter {
		return
	}
	a.alarmed = r.now()
	if !a.tampered && !r.causes.has(cause{kind: forced, to: r.now()}) {
		r.judge.find("stuck", "all machines are back with their data, and there is the alarm %v", alarms[i])
		return
	}
	r.judge.note("the operator acts on %v", alarms[i])
	if primary := d.primary(); primary != nil {
		a.hidden = nil
		for _, c := range d.copies() {
			if c != primary && strings.Contains(alarms[i].Why, " at "+c.member+" ") {
				d.damage(c, len(c.log))
			}
		}
		return
	}
	best := slices.MaxFunc(d.copies(), func(x, y *copyOfData) int { return len(x.log) - len(y.log) })
	r.calls.Go(func() { r.wish(fault{what: "force", on: []string{"db", best.member}}, m, []string{"db", best.member}) })
}

// withhold tells the general judge when the database may have to stay down for its data: while a copy is away, has failed or was
// restored. Then awaitsSuccessor and operate judge the outage.
func (d *database) withhold(_ context.Context, m *Member) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := m.run
	isDoubtful := slices.ContainsFunc(d.copies(), func(c *copyOfData) bool {
		return c.restored || r.causes.has(cause{troubled | sentAway, c.member, "db", r.now(), r.now()}) || r.isAvoided(r.first.Units().All[0], c.member)
	})
	if d.primary() == nil && isDoubtful {
		r.causes.add(cause{kind: withheld, group: "db"}, lookEvery)
	}
}

// holds is the invariant that the primary has every acknowledged write.
func (d *database) holds(c *Cluster) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	primary := d.primary()
	if primary == nil {
		return nil
	}
	if missing := slices.DeleteFunc(slices.Clone(d.audit.acknowledged), primary.has); len(missing) > 0 {
		c.run.judge.find("lost", "%s is the primary, and lacks %d acknowledged writes", primary.member, len(missing))
	}
	return nil
}

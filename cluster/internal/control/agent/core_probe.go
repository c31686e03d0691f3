package agent

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	// firstHaste is the first pause between the probes of a standby in a survey. Each is half as long again, up to the interval.
	firstHaste = 10 * time.Millisecond
	// maxSilence is for how long at most a position that has moved is not reported.
	maxSilence = 10 * time.Second
	// maxMisses is how many probes in a row find an active in another role before it counts as crashed.
	maxMisses = 2
)

// A watch probes the service of one instance on a candidate, whether or not anything runs there.
type watch struct {
	of      *instance
	rules   *spec.Rules
	defined spec.Application
	ended   bool // the specification wants it no more

	call     call   // under way
	calling  bool   // there is one
	timer    uint64 // counts the pauses; one that was set earlier is void
	haste    time.Duration
	question question // what a probe that began now would answer

	found  *record.Probe // the latest; nil: there is none yet
	told   *record.Probe // in the latest report
	toldAt time.Time     // when a probe was last the reason for one

	floor     floor
	claims    claims
	wasActive bool   // a probe has found it so in this run
	misses    int    // of that role since
	deposes   int    // since it was last found in another role than active
	undeposed string // why the latest Depose has failed
}

// A question is what a probe is about. An answer to an earlier one is asked again.
type question struct {
	change  uint64 // counts the changes of the instance
	survey  uint64
	follows uint64
	stray   bool
	sync    string
}

type call struct {
	question
	deposes bool
	told    model.Definition // see record.Probe
}

type (
	// probed is the end of a call; with pending, only that of its time.
	probed struct {
		watch    *watch
		result   app.Probe
		err      error
		pending  bool
		unleased bool // the member holds no lease, and is not just starting
		at       time.Time
		leaseEnd time.Time // when the member's latest lease ends
	}
	probeDue struct {
		watch *watch
		timer uint64
	}
	// probe calls Probe or Depose; probed follows.
	probe struct {
		watch   *watch
		name    model.Instance
		defined spec.Application
		site    app.Site
		within  time.Duration
		running bool // the instance has a value to ask
		deposes bool
	}
	probeAfter struct {
		probeDue
		pause time.Duration
	}
	// crash fails an instance, if it still is in that role.
	crash struct {
		instance model.Instance
		role     app.Role
		why      string
	}
)

func (probed) event()      {}
func (probeDue) event()    {}
func (probe) effect()      {}
func (probeAfter) effect() {}
func (crash) effect()      {}

func (e probe) String() string {
	if e.deposes {
		return "depose " + e.name.String()
	}
	return "probe " + e.name.String()
}

func (e probeAfter) String() string { return fmt.Sprintf("probe %v in %v", e.watch.of.name, e.pause) }
func (e crash) String() string      { return fmt.Sprintf("crash %v: %s", e.instance, e.why) }

// watchAll has this member probe what the specification wants it to, and nothing else.
func (a *agent) watchAll() {
	if a.phase != serving && a.phase != leaving {
		return
	}
	wanted := map[*instance]bool{}
	candidate := map[*spec.Rules]bool{}
	for _, unit := range a.spec.Units.All {
		if unit.Services == nil || len(unit.Services.Probed) == 0 {
			continue
		}
		if _, known := candidate[unit.Rules]; !known {
			candidate[unit.Rules] = slices.ContainsFunc(unit.Tiers, func(tier spec.Tier) bool { return slices.Contains(tier, a.self.Name) })
		}
		p := a.places[unit.Name]
		if p == nil && candidate[unit.Rules] {
			p = &place{unit: unit, defined: a.spec.Spec.Applications, order: store.Order{Order: &record.Order{Unit: unit.Name}}}
			if o, known := a.early[unit.Name]; known {
				p.order = o
				delete(a.early, unit.Name)
			}
			a.places[unit.Name] = p
			a.equip(p, unit.Run)
		}
		if p == nil || p.vacated {
			continue
		}
		a.equip(p, unit.Services.Probed)
		for _, i := range p.apps {
			if slices.Contains(unit.Services.Probed, i.name.App) && (candidate[unit.Rules] || i.alive) {
				wanted[i] = true
				a.watch(i, unit.Rules)
			}
		}
	}
	for _, i := range a.instances {
		if !wanted[i] {
			a.unwatch(i)
		}
	}
}

func (a *agent) watch(i *instance, rules *spec.Rules) {
	if i.watch == nil {
		i.watch = &watch{of: i}
	}
	w := i.watch
	changed := w.rules == nil || w.rules.Definition != rules.Definition
	w.rules, w.defined = rules, a.spec.Spec.Applications[i.name.App]
	if changed {
		w.question.change++
		a.review(w)
		a.begin(w, false)
	}
}

func (a *agent) unwatch(i *instance) {
	if w := i.watch; w != nil {
		w.ended, i.watch = true, nil
		a.repeat(i)
	}
}

// repeat says the latest of an instance again, with its present probe.
func (a *agent) repeat(i *instance) {
	r := record.Report{Instance: i.name}
	if i.slot.report != nil {
		r = *i.slot.report
	}
	r.Member = a.self
	a.say(i, &r)
}

// withProbe completes what is said of an instance. If that has changed since, the probe is stale, and another begins.
func (a *agent) withProbe(i *instance, r *record.Report) *record.Report {
	w := i.watch
	if w == nil {
		return r
	}
	if was := cmp.Or(i.slot.report, &record.Report{}); was.Phase != r.Phase || was.Role != r.Role || was.Epoch != r.Epoch {
		w.question.change++
		w.wasActive, w.misses = false, 0
		w.claims.droppedAt = time.Time{}
		if w.found != nil {
			stale := *w.found
			stale.Stale, w.found = true, &stale
		}
		if !passing(r.Phase) {
			a.pause(w, 0)
		}
	}
	if w.told = w.found; w.found == nil {
		return r
	}
	whole := *r
	whole.Probe, whole.Phase = w.found, cmp.Or(r.Phase, record.Idle)
	return &whole
}

// passing says whether a callback is about to end a phase.
func passing(p record.Phase) bool {
	return p == record.Starting || p == record.Quiescing || p == record.Stopping
}

// review probes at once if the order or the controller has changed what the leader needs to know.
func (a *agent) review(w *watch) {
	if w == nil {
		return
	}
	i := w.of
	s := serviceOf(i.place.order.Order)
	q := question{change: w.question.change, survey: s.Survey.Number, follows: i.follows, stray: slices.Contains(s.Strays, a.self)}
	if !slices.Contains(i.place.unit.Standby, i.name.App) { // something else has it follow
		q.follows = s.Runs
	}
	if i.place.holds {
		mark := s.Marks[i.name.App]
		q.sync = fmt.Sprint(mark.HasSync, mark.SyncNumber)
	}
	if q == w.question {
		return
	}
	if q.survey != w.question.survey {
		w.haste = firstHaste
	}
	w.question = q
	if r := i.slot.report; r == nil || !passing(r.Phase) {
		a.pause(w, 0)
	}
}

func serviceOf(o *record.Order) record.Service {
	if o == nil || o.Service == nil {
		return record.Service{}
	}
	return *o.Service
}

// pause has the next probe begin after a while, in place of any that was to. With no pause, it still sees all of this step.
func (a *agent) pause(w *watch, pause time.Duration) {
	if !w.calling {
		w.timer++
		a.do(probeAfter{probeDue{w, w.timer}, pause})
	}
}

func (a *agent) probeDue(ev probeDue) {
	if ev.timer == ev.watch.timer {
		a.begin(ev.watch, false)
	}
}

func (a *agent) begin(w *watch, deposes bool) {
	i := w.of
	if w.calling || w.ended || i.place.detached || a.phase != serving && a.phase != leaving {
		return
	}
	w.timer++
	w.calling, w.call = true, call{question: w.question, deposes: deposes}
	reloaded := app.Config(w.defined.Reloaded())
	if reloaded != "" {
		w.call.told = w.rules.Definition
	}
	o := i.place.order.Order
	e := probe{
		watch: w, name: i.name, defined: a.advised(w.defined), within: w.rules.Services.Probes[i.name.App].Timeout.Std(), deposes: deposes,
		site: app.Site{
			Instance: i.name.String(), Member: a.self.Name, Epoch: o.Epoch, Active: activeOf(o), Record: i.record(),
			Config: cmp.Or(reloaded, a.told(spec.Unit{Name: i.name.Unit, Rules: w.rules}, i)),
		},
	}
	if mark := serviceOf(o).Marks[i.name.App]; i.place.holds {
		e.site.Sync, e.site.HasSync = w.claims.binding(mark), mark.HasSync || w.claims.has
	}
	if r := i.slot.report; r != nil && i.alive {
		e.running = passing(r.Phase) || r.Phase == record.Running || r.Phase == record.Quiesced
	}
	if deposes {
		e.within = e.defined.StopWithin()
	}
	a.do(e)
}

func (a *agent) probed(ev probed) {
	w, i := ev.watch, ev.watch.of
	w.calling = ev.pending
	switch {
	case w.call.deposes && ev.pending:
	case w.call.deposes:
		a.deposed(w, ev.err)
	case w.ended:
	case w.call.change != w.question.change && !ev.pending:
		a.begin(w, false)
	default:
		a.take(w, ev)
		if a.isStray(i) || (ev.unleased && a.isUnleased(i)) {
			i.follows, w.question.follows = 0, 0
			a.begin(w, true)
		}
		pause := w.nextPause()
		if awaitsRenewal := !w.claims.droppedAt.IsZero() && !ev.unleased; awaitsRenewal { // commits stall meanwhile
			pause = min(pause, a.spec.Spec.Timing.Heartbeat.Std())
		}
		a.pause(w, pause)
	}
}

// nextPause is short while the leader waits for a standby to come further.
func (w *watch) nextPause() time.Duration {
	interval := w.rules.Services.Probes[w.of.name.App].Interval.Std()
	switch {
	case w.call.question != w.question:
		return 0
	case w.surveyed() && w.haste < interval && w.found.Role != app.FoundStopped:
		w.haste = max(w.haste, firstHaste) * 3 / 2
		return min(w.haste, interval)
	}
	return interval
}

// surveyed says whether the leader waits for each change. Of an active it wants one position, which a standby can reach.
func (w *watch) surveyed() bool {
	return serviceOf(w.of.place.order.Order).Survey.For != "" && !w.of.runsAs(app.Active)
}

func (i *instance) runsAs(role app.Role) bool {
	r := i.slot.report
	return i.alive && r != nil && r.Phase == record.Running && r.Role == role
}

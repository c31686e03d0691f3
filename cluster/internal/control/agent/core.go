package agent

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/crashloop"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// phase is where an agent is.
type phase int

const (
	serving  phase = iota // carries out orders
	leaving               // goes on with that until the units it is active for have moved
	stopping              // stops everything, takes no orders
	telling               // has stopped everything, and tells the last reports
	stopped               // has told them, or has given up stopping or telling
)

func (p phase) String() string {
	return [...]string{"serving", "leaving", "stopping", "telling", "stopped"}[p]
}

// tellPatience is how long an agent goes on telling once everything has stopped: nobody may be left to hear it.
// It is also the interval at which Config.Lingers is asked again.
const tellPatience = 500 * time.Millisecond

// agent carries out the orders that name this member, and keeps what it says in the dictionary up to date.
type agent struct {
	spec *store.Specification // that the dictionary has; nil: none, and there are no orders to carry out yet
	file *string              // see store.MemberRecord.File; nil: the member does not tell
	// fileIn is Config.FileIn.
	fileIn            func(*store.Specification) string
	formerEnd         crashloop.End   // see store.MemberRecord.FormerEnd
	formersEnded      []uint64        // see store.MemberRecord.Ended
	lapse             store.Lapse     // the latest
	joinedAt          uint64          // see store.MemberRecord.JoinedAt; zero until the member has caught up
	program           *record.Program // of this member
	self              model.Member
	phase             phase
	patience          time.Duration // of the stop
	drain             time.Duration // see Stop.Drain
	hasWaitedForDrain bool          // in the present phase

	places    map[model.Unit]*place
	instances []*instance // of all places, in the order in which they came up
	living    int         // how many of them have a controller
	acting    int         // how many of those are active, or have something left to hand over

	outbox outbox
	leave  slot
	own    *slot // what this member says of itself

	preflights bool                 // applications are checked before they start
	inspected  *store.Specification // the latest whose preflights have ended
	unadvised  map[model.Unit]bool  // whose orders wait for those

	hasRevision bool // Config.Revision is set

	condemned bool       // a condemn was given out
	lapsed    lease.Term // the latest that has ended

	early map[model.Unit]store.Order // orders for a later version of the specification
	news  bool                       // own is out of date
	asked int                        // how many instances have yet to answer the configuration that they were told
	odd   []string                   // changes that no controller should make, each once

	effects []effect // of the step under way
}

// A place is what an order has ever given this member to do for a unit.
type place struct {
	unit     spec.Unit
	defined  map[string]spec.Application // of the version that unit is from
	order    store.Order                 // the latest
	vacated  bool                        // the order was erased: what has a controller still is about to lose it
	apps     []*instance                 // in the order of the unit's applications, and then those that it had before
	epoch    uint64                      // the activation that was learned last
	term     lease.Term                  // and the lease term that was held then. A later lease does not revive it
	holds    bool                        // this member is the active, by the latest order
	inherits bool                        // the activation here came with a handover for one of its applications
	awaited  bool                        // an order waits for this member's report of having stopped
	renewing bool                        // what runs by a former definition is ending, and the order waits for that
	detached bool                        // the member stops, and has left it in maintenance
}

type instance struct {
	name  model.Instance
	place *place
	at    int           // in agent.instances
	goal  appctrl.Goal  // what its controller was told last
	told  bool          // it was told anything
	alive bool          // it has a controller
	quiet bool          // it said last that it acts no more, and has nothing left to hand over
	acts  bool          // it is counted in agent.acting
	steps int           // of its start under the goal that it has done
	try   uint64        // the attempt that waits until the others have done as many; zero: none does
	lag   time.Duration // of a standby, as it was told last

	has     app.Config       // the configuration by which it runs, as it said last
	asked   bool             // it is counted in agent.asked
	refuses bool             // to go on by the one that it was told: it has to start again for that
	runs    model.Definition // of the unit, by which it runs

	quiesced bool // its latest report says so

	unusedHandover uint64 // the epoch of an activation that came with a handover, until the instance runs
	offered        offer  // the handover in its latest report

	spent uint64 // up to this epoch its controllers have ended, and it is never active again
	slot  slot   // its report

	progress *progress // nil: its unit is not ordered, or its controller has reported nothing
	watch    *watch    // nil: it is not probed here
	notices  *notices  // nil: its controller was told none
	follows  uint64    // the epoch of the active that it follows, as it said last
}

func newAgent(self model.Member) *agent {
	return &agent{self: self, own: &slot{}, places: map[model.Unit]*place{}, early: map[model.Unit]store.Order{}}
}

func step(a *agent, ev event) (*agent, []effect) {
	a.effects = nil
	switch ev := ev.(type) {
	case learned:
		a.follow(ev.specification)
		for _, o := range ev.orders {
			a.obey(o)
			a.releaseConfirmed(a.places[o.Unit], o.Order)
			a.giveTurns(a.places[o.Unit])
		}
	case reported:
		i := a.instance(ev.report.Instance)
		i.has, i.refuses = ev.config, ev.refuses
		i.follows = ev.follows
		a.report(i, ev.report, ev.at)
		a.review(i.watch)
		a.reinform(i)
		a.pace(i, ev)
		i.noteProgress(ev)
		a.giveTurns(i.place)
		a.releaseConfirmed(i.place, i.place.order.Order)
	case probed:
		a.probed(ev)
	case inspected:
		a.takeFindings(ev)
	case Lapsed:
		a.lapse, a.news = store.Lapse(ev), a.spec != nil
	case FormersEnded:
		a.formersEnded, a.news = ev, a.spec != nil
	case MajorityGone:
		if a.phase == leaving {
			a.shutDown()
		}
	case Proven:
		a.takeProof(ev)
	case probeDue:
		a.probeDue(ev)
	case lagged:
		a.lagged(a.instance(ev.instance), ev.lag)
	case ended:
		a.ended(a.instance(ev.instance), ev.err)
	case lapsed:
		a.lapsed = max(a.lapsed, ev.term)
		for _, i := range a.instances {
			a.count(i)
			if i.alive {
				a.do(tellLapsed{i.name, ev.term})
			}
		}
	case renumbered:
		a.own.over, a.own = true, &slot{} // the leader erases what it has of a number that nobody has
		a.self, a.news = ev.self, a.spec != nil
		for _, i := range a.instances {
			if i.watch != nil {
				a.repeat(i)
			}
		}
	case undeclared:
		a.confess(ev)
	case caughtUp:
		a.joinedAt = ev.version
	case written:
		a.settle(ev.outcomes)
	case pauseOver:
		a.outbox.goOn(ev.key)
	case stop:
		if a.phase == serving {
			a.depart(ev)
		}
	case giveUp:
		a.giveUp(ev)
	}
	a.proceed()
	return a, a.effects
}

func (a *agent) do(e effect) { a.effects = append(a.effects, e) }

// proceed goes on to the phase whose time has come, and writes what there is to say.
func (a *agent) proceed() {
	if a.phase == leaving && a.acting == 0 {
		a.shutDown()
	}
	if a.phase == stopping && a.living == 0 {
		a.phase = telling
		a.own.over = true // nobody needs it any more
		a.do(hurry{telling, tellPatience})
	}
	if a.phase == stopped {
		return
	}
	if a.news && !a.outbox.busy && a.asked == 0 { // else not everything here runs by the specification
		a.describe()
	}
	if records := a.outbox.next(); len(records) > 0 {
		a.do(write{records, a.outbox.terms()})
	} else if a.phase == telling && a.outbox.idle() {
		a.finish()
	}
}

// instance returns one that has been given a controller.
func (a *agent) instance(name model.Instance) *instance {
	apps := a.places[name.Unit].apps
	return apps[slices.IndexFunc(apps, func(i *instance) bool { return i.name == name })]
}

// count keeps the number of instances that act, after something has changed of one of them.
func (a *agent) count(i *instance) {
	stranded := i.quiesced && i.place.term <= a.lapsed // without a lease, no leader may be left to name a successor
	if acts := i.alive && i.place.holds && !i.quiet && !stranded && !i.place.detached; acts != i.acts {
		i.acts = acts
		if acts {
			a.acting++
		} else {
			a.acting--
		}
	}
}

// report keeps what an instance said for the dictionary. One that is absent, as it shall be, needs no report unless somebody
// waits for it.
func (a *agent) report(i *instance, r record.Report, at time.Time) {
	i.quiet = r.Phase == record.Idle || r.Phase == record.Failed || r.Phase == record.Completed
	i.quiesced = r.Phase == record.Quiesced
	a.count(i)
	if r.Phase == record.Failed && !a.condemned && a.phase == serving && slices.Contains(i.place.unit.Vital, i.name.App) {
		a.condemned = true
		a.do(condemn{i.name, r.Err})
	}
	r.Member = a.self
	if r.Phase == record.Running && r.Role == app.Active && r.Epoch >= i.unusedHandover {
		i.unusedHandover = 0
	}
	var dropped int
	if i.offered, dropped = i.offered.after(r, i.place.order.Epoch); dropped > 0 && i.place.order.Kept == nil {
		a.do(dropHandover{i.name, dropped})
	}
	r.HandoverUnused = r.Phase.Over() && i.unusedHandover != 0 && r.Epoch == i.unusedHandover
	if r.Phase == record.Idle && i.goal.Want == appctrl.Absent && r.Err == "" && a.phase == serving && !i.place.awaited {
		a.withdraw(i)
		return
	}
	if i.goal.Want == appctrl.Active && r.Role == app.Active {
		r.Start = app.Start{Kind: i.goal.Kind, From: i.goal.From}.String()
		if r.Phase == record.Running {
			r.Since = at.Round(0).UTC()
		}
	}
	if r.Phase == record.Running && r.Role == app.Standby {
		r.Lag = i.lag
	}
	a.define(i, &r)
	a.say(i, &r)
}

// said says whether there is a report of an instance, beyond its probe.
func (i *instance) said() bool {
	return i.slot.report != nil && i.slot.report.Phase != record.Unreported
}

// withdraw takes the report of an instance back.
func (a *agent) withdraw(i *instance) {
	a.say(i, &record.Report{Member: a.self, Instance: i.name})
}

// ended forgets an instance's controller. One that crashed has left its role: that is a failure of the instance.
func (a *agent) ended(i *instance, err error) {
	i.alive = false
	a.living--
	a.count(i)
	a.awaitAnswer(i)
	goal, told := i.goal, i.told
	i.spent = max(i.spent, goal.Epoch)
	i.goal, i.told, i.notices, i.follows = appctrl.Goal{}, false, nil, 0
	i.progress = nil
	a.giveTurns(i.place)
	if i.place.vacated {
		a.leavePlace(i.place)
		return
	}
	if err != nil && told {
		a.report(i, record.Report{Instance: i.name, Phase: record.Failed, Epoch: goal.Epoch, Err: err.Error()}, time.Time{})
	}
	a.renewed(i.place)
}

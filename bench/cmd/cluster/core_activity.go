package main

import (
	"cmp"
	"slices"
)

// A spell is one time for which a unit was active on one process.
type spell struct {
	process int
	epoch   uint64
	began   int64
	ended   int64 // the last moment at which it was known to be active; 0 while nothing says that it has ended
	fault   int   // the fault that hit its process meanwhile, counted from 1; 0 for none
	lapsed  bool  // it ended with its lease
}

// A hosting is what is known of one process: one incarnation of a member.
type hosting struct {
	swept     int64 // all that had begun there and not ended was active at that moment
	instances int   // which run there, standbys too
	changed   int64 // when a sweep last found another number of them
	open      int   // spells that have begun there and not ended
	lapses    int   // leases that it has lost and regained
	ready     bool  // another process may be lost now
	lost      bool  // killed, paused or told to stop: what it hosts has to run elsewhere
	back      int64 // when it was started, or went on after a pause
}

// A fault is something that was done to a process.
type fault struct {
	cause   string
	process int
	at      int64
	whole   int64 // when all units were active elsewhere and had their standbys again; 0 if that was not waited for
}

// activity is all that the members have said, by unit. It is a value of facts: nothing here asks the cluster.
type activity struct {
	units     [][]spell
	processes []hosting
	faults    []fault
	gaps      []gap
	moves     int // how often a unit became active
}

func newActivity(units int) *activity { return &activity{units: make([][]spell, units)} }

// join adds a process and returns its number.
func (a *activity) join(at int64) int {
	a.processes = append(a.processes, hosting{back: at})
	return len(a.processes) - 1
}

// resume notes that a paused process goes on.
func (a *activity) resume(process int, at int64) {
	a.processes[process].lost, a.processes[process].back = false, at
}

// apply takes what a process says. It returns false for a record that says nothing of activity, or of a unit that does not
// exist.
func (a *activity) apply(process int, r record) bool {
	p := &a.processes[process]
	if (r.kind == began || r.kind == ended || r.kind == lapsed) && int(r.unit) >= len(a.units) {
		return false
	}
	switch r.kind {
	case swept:
		if p.instances != int(r.unit) {
			p.changed = r.at
		}
		p.swept, p.instances = r.at, int(r.unit)
	case ready:
		p.ready = true
	case leased:
		p.lapses = int(r.value) - 1
	case began:
		p.open++
		a.moves++
		a.units[r.unit] = append(a.units[r.unit], spell{process: process, epoch: r.value, began: r.at})
	case ended, lapsed:
		spells := a.units[r.unit]
		for i := len(spells) - 1; i >= 0; i-- {
			if s := &spells[i]; s.process == process && s.epoch == r.value {
				if s.ended == 0 {
					p.open--
					s.lapsed = r.kind == lapsed
				}
				s.ended = max(s.ended, r.at) // an order to stop is more exact than the sweep that noticed it first
				break
			}
		}
	default:
		return false
	}
	return true
}

// strike notes a fault: whatever the process hosts now is lost by it.
func (a *activity) strike(f fault) {
	a.faults = append(a.faults, f)
	a.processes[f.process].lost = true
	for _, spells := range a.units {
		for i := range spells {
			if s := &spells[i]; s.process == f.process && s.ended == 0 {
				s.fault = len(a.faults)
			}
		}
	}
}

// survived notes that a fault is over: it is not the cause of anything that ends on the process later.
func (a *activity) survived(process int) {
	for _, spells := range a.units {
		for i := range spells {
			if s := &spells[i]; s.process == process && s.ended == 0 {
				s.fault = 0
			}
		}
	}
}

// runs says whether so many units are active. It counts them only if the processes together say that they may be.
func (a *activity) runs(units int) bool {
	open := 0
	for _, p := range a.processes {
		if !p.lost {
			open += p.open
		}
	}
	return open >= units && a.running() >= units
}

// actives lists how many units are active on each process that no fault has taken.
func (a *activity) actives() []int {
	var n []int
	for _, p := range a.processes {
		if !p.lost {
			n = append(n, p.open)
		}
	}
	return n
}

// running counts the units that are active on a process that no fault has taken.
func (a *activity) running() int {
	n := 0
	for _, spells := range a.units {
		if slices.ContainsFunc(spells, func(s spell) bool { return s.ended == 0 && !a.processes[s.process].lost }) {
			n++
		}
	}
	return n
}

// whole says whether so many members are ready and host so many instances.
func (a *activity) whole(members, instances int) bool {
	for _, p := range a.processes {
		if !p.lost && p.ready {
			members--
			instances -= p.instances
		}
	}
	return members <= 0 && instances <= 0
}

// started returns when the last unit was active for the first time.
func (a *activity) started() int64 {
	last := int64(0)
	for _, spells := range a.units {
		if len(spells) > 0 {
			last = max(last, inOrder(spells)[0].began)
		}
	}
	return last
}

// settled returns when the number of instances last changed on a process that no fault has taken.
func (a *activity) settled() int64 {
	last := int64(0)
	for _, p := range a.processes {
		if !p.lost {
			last = max(last, p.changed)
		}
	}
	return last
}

// instances counts what all processes host.
func (a *activity) instances() int {
	n := 0
	for _, p := range a.processes {
		if !p.lost {
			n += p.instances
		}
	}
	return n
}

// An outage is the time for which nobody was active for one unit.
type outage struct {
	unit  int
	cause string
	since int64 // when what caused it happened: the fault, or the start of the member that took the unit back
	began int64 // the same moment or, if the unit was active for longer, when that ended
	over  int64 // when the successor began; 0 if there is none
}

// needless says that a unit stood still although its member was healthy and nobody took it over in order.
func (o outage) needless() bool { return o.cause == causeLease || o.cause == causeRestart }

// outages lists what each unit went through, in the order of units.
func (a *activity) outages() []outage {
	var all []outage
	for unit, spells := range a.units {
		spells = inOrder(spells)
		for i, s := range spells {
			if s.ended == 0 && !a.processes[s.process].lost && (s.fault == 0 || i+1 == len(spells)) {
				continue // it goes on; a fault that hit it was too short to end it
			}
			o := a.after(s, spells[i+1:])
			o.unit = unit
			all = append(all, o)
		}
	}
	return all
}

// after is the outage that follows a spell, given the later ones.
func (a *activity) after(s spell, later []spell) outage {
	o, hit := outage{cause: causeMove, since: s.ended, began: s.ended}, int64(0)
	if s.fault > 0 {
		f := a.faults[s.fault-1]
		hit = f.at
		o.cause, o.since, o.began = f.cause, hit, max(s.ended, hit)
	} else if s.lapsed {
		o.cause = causeLease
	}
	if len(later) == 0 {
		return o
	}
	next := later[0]
	if o.cause == causeMove && next.process == s.process {
		o.cause = causeRestart
	}
	// If the successor's member was not there when the spell was hit, the unit has waited for it, or was taken back by it.
	isExplained := o.needless() || o.cause == causeBlackout
	if back := a.processes[next.process].back; !isExplained && back > max(s.began, hit) && back <= next.began {
		o.cause, o.since, o.began = causeReturn, back, max(s.ended, back)
	}
	o.over = max(o.began, next.began)
	return o
}

// An overlap is a time for which two processes were active for one unit.
type overlap struct {
	unit          int
	first, second spell
	length        int64 // at least
}

// overlaps compares each spell with the one before it that lasted longest. It reports only what is certain: a spell counts
// up to the last moment at which its application found itself active, and the moment was read before it looked.
func (a *activity) overlaps() []overlap {
	var all []overlap
	for unit, spells := range a.units {
		var longest spell
		until := int64(0)
		for _, s := range inOrder(spells) {
			if until > s.began {
				all = append(all, overlap{unit: unit, first: longest, second: s, length: min(until, a.lastSeen(s)) - s.began})
			}
			if seen := a.lastSeen(s); seen > until {
				longest, until = s, seen
			}
		}
	}
	return all
}

func (a *activity) lastSeen(s spell) int64 {
	if s.ended != 0 {
		return s.ended
	}
	return max(s.began, a.processes[s.process].swept)
}

func inOrder(spells []spell) []spell {
	return slices.SortedStableFunc(slices.Values(spells), func(a, b spell) int { return cmp.Compare(a.began, b.began) })
}

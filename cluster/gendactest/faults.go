package gendactest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

var errCrash = errors.New("gendactest: told to crash")

// errNotYet means that a fault would destroy the state of the cluster now, or would show nothing. It is tried again.
var errNotYet = errors.New("the other members do not have all of the state")

// postponed is for how long such a fault is tried.
const postponed = 30 * time.Second

// strike does one fault, and plans its end.
func (r *run) strike(f fault) {
	if r.now() < r.calmUntil {
		r.plan(r.calmUntil, func() { r.strike(f) })
		return
	}
	r.follow()
	r.countVoters()
	if wishOf[f.what] != model.NothingAsked || mutations[f.what] != nil {
		r.operate(f)
		r.plan(r.now()+max(f.last, missEvery), r.supervise) // which starts a member that was added
		return
	}
	end, err := r.inflict(f)
	if errors.Is(err, errNotYet) && r.now() < r.opened+f.at+postponed {
		r.plan(r.now()+missEvery, func() { r.strike(f) })
		return
	}
	r.judge.count(f, err)
	if end != nil {
		r.lasting++
		r.plan(r.now()+f.last, func() {
			r.lasting--
			end()
		})
	}
}

// inflict begins a fault, and returns what ends it if it lasts.
func (r *run) inflict(f fault) (end func(), err error) {
	if own := r.ownFaults[f.what]; own != nil {
		return nil, own(r, f)
	}
	switch f.what {
	case "crash":
		s := r.place(f.on[0])
		if s == nil {
			return nil, fmt.Errorf("nobody is %s", f.on[0])
		}
		r.judge.crashes(s)
		r.causes.add(cause{kind: failed, member: s.member.Name(), group: s.name.Unit.String()}, 0)
		s.ctx.Fail(errCrash)
		return nil, nil
	case "clock":
		r.clocks[f.on[0]] = f.by.Seconds()
		r.judge.note("from its next start on, the clock of %s is %+.0f%% fast", f.on[0], f.by.Seconds())
		return nil, nil
	case diskTime:
		r.judge.note("each write to a disk takes up to %v", f.by)
		r.disks.longest.Store(int64(f.by))
		return nil, nil
	case powerCut:
		return r.cutAllPower(f)
	case upgrade, downgrade:
		return r.changeRelease(f)
	case "join":
		return nil, r.join(f.on[0])
	case crashRollout:
		return r.crashRollout(f.on[0])
	case forgetDiscovery:
		return r.forgetDiscovery(f.on[0])
	case splitThin:
		return r.splitThin()
	case "lose-zone":
		return r.loseZone(f.on[0])
	case "fail-stop":
		return nil, r.failStop(f)
	case "break-fence":
		r.judge.note("fences fail for %v", f.last)
		r.brokenFences.Add(1)
		return func() { r.brokenFences.Add(-1) }, nil
	}
	switch m := r.find(f.on[0]); {
	case m == nil:
		return nil, fmt.Errorf("nobody is %s", f.on[0])
	case m.dead.Load():
		return nil, fmt.Errorf("%s is down", m.Name())
	case f.what == cutThin:
		return r.cutThin(m.Name())
	case f.what == "depart" || f.what == "vanish":
		return nil, r.dismiss(m, f.what == "depart")
	case slices.Contains(restarts, f.what):
		return r.takeDown(f, m)
	default:
		if end, err = r.trouble(f, m); err == nil {
			for _, name := range append([]string{m.Name()}, f.on[1:]...) {
				r.causes.add(cause{kind: impaired, member: name}, f.last)
			}
		}
		return end, err
	}
}

// trouble begins a fault of a member.
func (r *run) trouble(f fault, m *Member) (end func(), err error) {
	name := m.Name()
	switch f.what {
	case "pause":
		r.judge.note("%s is paused", name)
		m.paused.Store(true)
		return func() {
			r.judge.note("%s goes on", name)
			m.paused.Store(false)
			r.net.resume(m)
		}, nil
	case "slow":
		r.judge.note("%s is held up now and then", name)
		m.slow.Add(1)
		return func() { m.slow.Add(-1) }, nil
	case "hide":
		r.judge.note("discovery forgets %s", name)
		return r.net.hide(name), nil
	case "slow-disk", "stall-disk":
		return r.troubleDisk(f, m)
	default:
		return r.troubleLinks(f, name)
	}
}

func (r *run) troubleDisk(f fault, m *Member) (end func(), err error) {
	switch {
	case m.drive == nil:
		return nil, fmt.Errorf("%s has no disk", m.Name())
	case f.what == "stall-disk":
		r.judge.note("the disk of %s stalls", m.Name())
		m.drive.stall(f.last)
		return func() { r.judge.note("the disk of %s goes on", m.Name()) }, nil
	default:
		r.judge.note("each write to the disk of %s takes %v longer", m.Name(), f.by)
		m.drive.slowDown(f.by)
		return func() { m.drive.slowDown(-f.by) }, nil
	}
}

func (r *run) troubleLinks(f fault, name string) (end func(), err error) {
	others := r.names
	if len(f.on) > 1 {
		if others = f.on[1:]; others[0] == name {
			return nil, fmt.Errorf("%s is at both ends", name)
		}
	}
	var in, out []way
	for _, other := range others {
		in, out = append(in, way{other, name}), append(out, way{name, other})
	}
	by, ways, begins, ends := condition{cuts: 1}, slices.Concat(in, out), "", "the links of "+name+" recover"
	switch other := others[0]; f.what {
	case "isolate":
		begins, ends = name+" is cut off from all others", name+" reaches the others again"
	case "cut":
		begins, ends = name+" and "+other+" lose each other", name+" and "+other+" reach each other again"
	case "mute":
		ways, begins, ends = out, other+" does not hear "+name, other+" hears "+name+" again"
	case "drop-in":
		by, ways, begins = condition{stalls: 1}, in, "packets to "+name+" are dropped"
	case "drop-out":
		by, ways, begins = condition{stalls: 1}, out, "packets from "+name+" are dropped"
	case "latency":
		by, begins = condition{delay: f.by}, fmt.Sprintf("the links of %s take %v longer each way", name, f.by)
	case "throttle":
		by, begins = condition{perKB: f.by}, fmt.Sprintf("the links of %s take %v longer for each kB", name, f.by)
	}
	r.judge.note("%s", begins)
	heal := r.net.impair(by, ways...)
	return func() {
		r.judge.note("%s", ends)
		heal()
	}, nil
}

// find returns the member that a script means: by its name, or by active:UNIT and standby:UNIT as the one that is so now. Nil: there is none.
func (r *run) find(who string) *Member {
	if m := r.members[who]; m != nil {
		return m
	}
	if who == theLeader {
		return r.leader()
	}
	if s := r.place(who); s != nil {
		return s.member
	}
	return nil
}

// place returns who is active, or stands by, for a unit now.
func (r *run) place(who string) *stay {
	role, unit, _ := strings.Cut(who, ":")
	for _, s := range r.judge.present() {
		if s.start.Role.String() == role && strings.HasPrefix(s.instance, r.unitNow(unit)+"/") && (role != app.Active.String() || s.ctx.Active()) {
			return s
		}
	}
	return nil
}

package gendactest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/spec"
)

// The fleet is the processes of open types that the script wants to run. The judges go by it, and not by the cluster's admissions.

const (
	firstFleet = 5 // processes of each open type at the start; one of a front end
	leastFleet = 3 // of a type, below which none leaves for good
	zoneLabel  = "zone"
)

// joiners are the names under which seeds start processes.
var joiners = []string{"joined1", "joined2", "joined3"}

// staffed returns a specification with a first fleet, unless it has one.
func staffed(s *spec.Spec) *spec.Spec { return staffedWith(s, nil) }

// staffedWith takes the numbers of processes of some types.
func staffedWith(s *spec.Spec, counts map[string]int) *spec.Spec {
	if len(s.OpenTypes()) == 0 || s.Declared() != s {
		return s
	}
	fleet := map[string]spec.Member{}
	var shared []string // the types that some server has together
	for _, types := range slices.Sorted(maps.Keys(counts)) {
		if strings.Contains(types, ",") {
			shared = append(shared, strings.Split(types, ",")...)
			for i := range counts[types] {
				fleet[fleetName(types, i)] = described(s, types, len(fleet))
			}
		}
	}
	for _, openType := range s.OpenTypes() {
		size := firstFleet
		if n, isGiven := counts[openType]; isGiven || slices.Contains(shared, openType) {
			size = n
		} else if openType == s.ServerType() {
			size = leastFleet
		} else if s.FrontEnd(openType) {
			size = 1
		}
		for i := range min(size, s.MemberTypes[openType].Limit()) {
			fleet[fleetName(openType, i)] = described(s, openType, i)
		}
	}
	return s.With(fleet)
}

func fleetName(types string, number int) string {
	return strings.ReplaceAll(types, ",", "-") + strconv.Itoa(number+1)
}

// described returns a member in one of three zones, which has room for all units. Its types are written as for --type.
func described(s *spec.Spec, types string, number int) spec.Member {
	all := strings.Split(types, ",")
	domain := string(rune('a' + number%3))
	m := spec.Member{Type: all[0], Labels: map[string]string{zoneLabel: domain}, Capacity: map[string]int{}}
	for _, further := range all[1:] {
		m.Labels[spec.TypeLabel(further)] = "true"
	}
	for _, g := range s.Groups {
		if g.Spread != "" {
			m.Labels[g.Spread] = domain
		}
		for dimension, amount := range g.Uses {
			m.Capacity[dimension] += amount * max(g.Copies, 1)
		}
	}
	return m
}

// fleetOf returns the admitted members of an effective specification.
func fleetOf(s *spec.Spec) map[string]spec.Member {
	fleet := maps.Clone(s.Members)
	maps.DeleteFunc(fleet, func(_ string, m spec.Member) bool { return !m.Admitted })
	return fleet
}

// zonesOf returns the members of each zone, by name.
func zonesOf(s *spec.Spec, names []string) map[string][]string {
	zones := map[string][]string{}
	for _, name := range names {
		if zone := s.Members[name].Labels[zoneLabel]; zone != "" {
			zones[zone] = append(zones[zone], name)
		}
	}
	return zones
}

// staff makes a version, with the fleet, the specification of the run.
func (r *run) staff(version *spec.Spec) {
	r.spec = version.With(r.fleet)
	r.units = r.spec.Units()
	r.judge.admit(r.spec)
	r.judge.beginEra()
}

// join starts a process under a new name.
func (r *run) join(name string) error {
	if r.machines[name] != nil {
		return fmt.Errorf("%s has been started before", name)
	}
	types := r.spec.OpenTypes()
	openType := types[max(0, slices.IndexFunc(types, func(t string) bool { return !r.spec.FrontEnd(t) && t != r.spec.ServerType() }))]
	if name == joiners[len(joiners)-1] {
		openType = cmp.Or(r.spec.ServerType(), openType)
	}
	if r.fleetSize(openType) >= r.spec.MemberTypes[openType].Limit() {
		return fmt.Errorf("type %s is full", openType)
	}
	r.fleet[name] = described(r.spec, openType, len(r.machines))
	r.reuseAddress(name)
	r.staff(r.spec)
	r.causes.add(cause{kind: resized}, 0)
	r.supervise()
	return nil
}

func (r *run) fleetSize(openType string) (n int) {
	for _, m := range r.fleet {
		if m.Type == openType {
			n++
		}
	}
	return n
}

// dismiss ends an admitted member for good, in order or not. Like a wipe, that waits until the others have all of the state.
func (r *run) dismiss(m *Member, inOrder bool) error {
	name := m.Name()
	switch self, admitted := r.fleet[name]; {
	case !admitted || r.machines[name].down > 0:
		return fmt.Errorf("%s is not in the fleet", name)
	case r.fleetSize(self.Type) <= leastFleet || r.spec.Voters() < 3:
		return errors.New("too few members would remain")
	case len(r.spec.Types(self)) > 1:
		return fmt.Errorf("%s runs the groups of a further type, and no seed starts a replacement", name)
	case !r.complete() || r.applying.Load() > 0:
		return errNotYet
	}
	why := cause{kind: down | sentAway, member: name}
	if inOrder {
		r.judge.note("%s is told to stop for good", name)
	} else {
		r.judge.note("%s is lost for good", name)
		why.kind = down
		m.die(poweredOff)
	}
	r.machines[name].down++
	r.machines[name].dismissed = true
	r.awaitDismissed(m, r.causes.open(why), r.now()+r.patience)
	return nil
}

// awaitDismissed takes a member out of the fleet when it has ended, and ends its cause when all votes are with living members again.
func (r *run) awaitDismissed(m *Member, over func(), by time.Duration) {
	box := r.machines[m.Name()]
	m.leave() // again, if it was held
	if m.dead.Load() && !box.retired {
		delete(r.fleet, m.Name())
		r.net.addresses.release(m.Name())
		box.retired = true
		r.staff(r.spec)
		r.follow()
	}
	switch {
	case box.retired && r.complete():
		over()
	case r.now() > by:
		r.judge.find("unsettled", "%v after %s was to go, it runs, or its vote is not replaced", r.patience, m.Name())
	default:
		r.plan(r.now()+missEvery, func() { r.awaitDismissed(m, over, by) })
	}
}

// loseZone switches all machines of a zone off, at a calm moment. If the votes can be spread so that a majority remains, the judges count
// that as the loss of one member.
func (r *run) loseZone(zone string) (end func(), err error) {
	calm := !r.causes.has(cause{kind: troubled | resized, from: r.now() - r.aftermath(), to: r.now()})
	if !calm || !r.complete() || r.applying.Load() > 0 {
		return nil, errNotYet
	}
	kind := down
	if bearsZone(r.spec) {
		kind |= zoned
	} else if r.inMemory {
		return nil, errors.New("the zone may have a majority, and the state is in memory")
	}
	r.judge.note("zone %s is lost", zone)
	var lost []*Member
	for _, name := range zonesOf(r.spec, slices.Sorted(maps.Keys(r.spec.Members)))[zone] {
		lost = append(lost, r.members[name])
	}
	return r.switchOff(lost, kind), nil
}

// bearsZone reports whether the voters can be chosen so that no zone has half of them.
func bearsZone(s *spec.Spec) bool {
	most, seats := (s.Voters()-1)/2, 0
	for _, names := range zonesOf(s, s.Candidates()) {
		seats += min(len(names), most)
	}
	return seats >= s.Voters()
}

// unstaffed compares the cluster's members with the fleet.
func (r *run) unstaffed(leader *Member) string {
	if len(r.spec.OpenTypes()) == 0 {
		return ""
	}
	var listed []string
	for _, m := range leader.core.Members() {
		listed = append(listed, m.Name)
	}
	if want := slices.Sorted(maps.Keys(r.spec.Members)); !slices.Equal(listed, want) {
		return fmt.Sprintf("the leader lists %q, and there are %q", listed, want)
	}
	if voters := leader.view().Voters; len(voters) != r.spec.Voters() {
		return fmt.Sprintf("%v vote, and %d members could", voters, r.spec.Voters())
	}
	return ""
}

// applicant describes a member of the fleet; nil for a named one.
func (r *run) applicant(name string) *assembly.Applicant {
	self, admitted := r.fleet[name]
	if !admitted {
		return nil
	}
	return &assembly.Applicant{Type: self.Type, Labels: self.Labels, Capacity: self.Capacity, Arbiter: &r.arbiter}
}

// announce shows the living processes to those of the fleet that are in no cluster yet, and to one that has just begun. The others hear
// nothing more of discovery, and have to do without.
func (r *run) announce(begun *Member) {
	view, living := member.View{Source: member.Connected}, (&Cluster{run: r}).Members()
	for _, m := range living {
		view.Members = append(view.Members, member.Member{Name: m.Name(), Addr: r.net.addresses.of(m.Name()), Incarnation: m.self.Incarnation, Health: member.Passing})
	}
	for _, m := range living {
		if _, admitted := r.fleet[m.Name()]; admitted && (m == begun || m.core.Joined() != nil) {
			shown := view
			if r.forgotten > 0 {
				shown.Members = slices.DeleteFunc(slices.Clone(view.Members), func(other member.Member) bool { return other.Name != m.Name() })
			}
			m.core.Discovered(shown)
		}
	}
}

// Petition implements assembly.Petitioner.
func (t transport) Petition(ctx context.Context, addr string, request []byte) ([]byte, error) {
	r := t.from.run
	to := r.net.addresses.holder(addr)
	if r.onPetition != nil {
		r.onPetition(t.from, to)
	}
	peer := r.net.reachable(t.from, to)
	if peer == nil {
		return nil, process.ErrNodeDown
	}
	return peer.core.Petitioned(ctx, t.from.Name(), request, func(string) bool { return true })
}

// An arbiter is the simulated member.Arbiter.
type arbiter struct {
	mu      sync.Mutex
	founder member.Member
}

func (a *arbiter) Claim(_ context.Context, self member.Member) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.founder != (member.Member{}) && a.founder != self {
		return member.ErrFounded
	}
	a.founder = self
	return nil
}

func (a *arbiter) Release(context.Context) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.founder = member.Member{}
	return nil
}

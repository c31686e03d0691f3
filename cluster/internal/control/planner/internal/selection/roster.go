package selection

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A Seat is one member, whichever of its processes is in contact.
type Seat struct {
	Name     string
	Index    int // in Roster.Seats
	Spec     spec.Member
	Stranger bool // an order names the member, and the specification does not

	Up      model.Member    // its latest process in contact; zero: none
	Listed  bool            // the leader knows a process of it, in whatever state
	Blocked bool            // a wish keeps all units from it
	Leaving bool            // Up is about to leave
	Program *record.Program // of Up; nil: it has not said yet
	Missing []string        // applications of the specification that Up cannot run
	Load    *Load           // of Up; nil without one
}

// Away reports whether the member is being emptied.
func (s *Seat) Away() bool { return s.Blocked || s.Leaving }

// lacks returns the first of the applications that the member cannot run.
func (s *Seat) lacks(run []string) (string, bool) {
	if len(s.Missing) == 0 {
		return "", false
	}
	for _, name := range run {
		if slices.Contains(s.Missing, name) {
			return name, true
		}
	}
	return "", false
}

// A Load is what one process holds by the orders that are accounted.
type Load struct {
	Actives  int
	Standbys int
	Awaited  int            // units for which room is being made here
	Together []int          // by seat: how many of the units that are active here stand by there
	Used     map[string]int // of the member's capacity

	actives, standbys map[*Pool]int // by group, for those that count
}

// StandsBy returns how many units of a counting group stand by here.
func (l *Load) StandsBy(p *Pool) int { return l.standbys[p] }

func (l *Load) has(p *Pool) bool { return l.actives[p]+l.standbys[p] > 0 }

// A Roster has the members of a cluster and what they hold.
type Roster struct {
	Seats   []Seat // in the order of their names, and then the strangers
	Named   int    // how many are no strangers
	States  map[model.Member]model.MemberState
	Leavers map[model.Member]bool
	Weights ranking.Weights // by seat: see Weigh

	index map[string]int
	loads map[model.Member]*Load
}

// NewRoster seats the members of a specification, and then the strangers. Nobody is in contact.
func NewRoster(members map[string]spec.Member, strangers []string) *Roster {
	r := &Roster{Named: len(members), Leavers: map[model.Member]bool{}, index: map[string]int{}, loads: map[model.Member]*Load{}}
	for i, name := range slices.Concat(slices.Sorted(maps.Keys(members)), strangers) {
		member, known := members[name]
		member.Witness = member.Witness || !known // like a witness, a stranger gets nothing
		r.Seats = append(r.Seats, Seat{Name: name, Index: i, Spec: member, Stranger: !known})
		r.index[name] = i
	}
	return r
}

// Seat returns the seat of a member; nil if it has none.
func (r *Roster) Seat(name string) *Seat {
	if i, known := r.index[name]; known {
		return &r.Seats[i]
	}
	return nil
}

// Up returns the latest process of a member that is in contact; zero if there is none.
func (r *Roster) Up(name string) model.Member {
	if s := r.Seat(name); s != nil {
		return s.Up
	}
	return model.Member{}
}

// Meet makes a process the one of a seat that is in contact. The zero Member means that none is.
func (r *Roster) Meet(s *Seat, up model.Member) {
	s.Up, s.Leaving, s.Load = up, r.Leavers[up], nil
	if up != (model.Member{}) {
		s.Load = r.LoadOf(up)
	}
}

func (r *Roster) inContact(member model.Member) bool { return r.States[member] == model.Up }

// LoadOf returns what a process holds.
func (r *Roster) LoadOf(member model.Member) *Load {
	l := r.loads[member]
	if l == nil {
		l = &Load{Together: make([]int, len(r.Seats)), Used: map[string]int{}, actives: map[*Pool]int{}, standbys: map[*Pool]int{}}
		r.loads[member] = l
	}
	return l
}

// RoomAwaited reports whether room is being made at a process.
func (r *Roster) RoomAwaited(member model.Member) bool {
	l := r.loads[member]
	return l != nil && l.Awaited > 0
}

// Prune forgets the processes that are not in States and hold nothing.
func (r *Roster) Prune() {
	maps.DeleteFunc(r.loads, func(member model.Member, l *Load) bool {
		_, listed := r.States[member]
		return !listed && l.Actives == 0 && l.Standbys == 0
	})
}

// Processes returns of how many processes the roster keeps a load.
func (r *Roster) Processes() int { return len(r.loads) }

// Account adds an order to what its members hold, or with sign -1 takes it away. It costs time in the members that the order names.
func (r *Roster) Account(p *Pool, o *record.Order, sign int) {
	active := o.Active
	if active == nil {
		active = o.Previous // it may act until it is known to have ended
	}
	if active != nil {
		r.accountActive(p, active.Member, sign)
	}
	restarts := active != nil && o.Target == active.Member // a restart takes no more room than it has
	if o.Target != (model.Member{}) && !restarts {
		r.accountActive(p, o.Target, sign)
	}
	if o.MoveTo != (model.Member{}) {
		r.accountActive(p, o.MoveTo, sign)
	}
	if AwaitsRoom(o) {
		r.LoadOf(o.Target).Awaited += sign
	}
	for _, member := range o.Standby {
		l := r.LoadOf(member)
		l.Standbys += sign
		if p.Counts {
			l.standbys[p] += sign
		}
		if s := r.Seat(member.Name); s != nil && active != nil {
			r.LoadOf(active.Member).Together[s.Index] += sign
		}
	}
}

func (r *Roster) accountActive(p *Pool, member model.Member, sign int) {
	l := r.LoadOf(member)
	l.Actives += sign
	for _, dimension := range p.dimensions {
		l.Used[dimension] += sign * p.Uses[dimension]
	}
	if p.Counts {
		l.actives[p] += sign
	}
}

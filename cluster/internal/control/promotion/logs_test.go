package promotion_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// An entry of a log is unique. One that begins a history may count from zero again.
type entry struct {
	id       int
	history  string
	position uint64
}

type log []entry

func (l log) includes(other log) bool {
	return len(other) <= len(l) && slices.Equal(l[:len(other)], other)
}

func (l log) probe(role app.Found) *record.Probe {
	if len(l) == 0 {
		return &record.Probe{Role: role, Empty: true}
	}
	end := l[len(l)-1]
	p := &record.Probe{Role: role, Database: l[0].history, History: end.history, Position: end.position, HasPosition: true}
	for i := len(l) - 2; i >= 0; i-- {
		if l[i].history != l[i+1].history {
			p.Forks = append(p.Forks, app.Point{History: l[i].history, Position: l[i].position})
		}
	}
	return p
}

// A site knows what each copy contains. The package sees only probes, and every name is on its list of followers.
type site struct {
	logs        map[string]log
	entries     int
	synchronous bool
	record      promotion.Record
	epoch       uint64
	report      *record.Probe // the latest of the active
	reported    log           // what the active had then
	owed        log           // what the cluster knows that a successor must have
}

var members = []string{"a1", "b1", "c1"}

func (s *site) append(member, history string, position uint64) {
	s.entries++
	s.logs[member] = append(slices.Clone(s.logs[member]), entry{s.entries, history, position})
}

func (s *site) active() promotion.Active {
	return promotion.Active{Member: s.record.Holder, Epoch: s.epoch, Probe: s.report}
}

// tell has the active report. Its floor is its report before, and all that has reached its synchronous standby is confirmed.
func (s *site) tell(t *rapid.T) {
	own, was := s.logs[s.record.Holder], s.report
	p := own.probe(app.FoundActive)
	p.Peak = record.Peak{Epoch: s.epoch, History: p.History, Position: p.Position}
	if was != nil && !s.synchronous {
		p.FloorEpoch, p.FloorHistory, p.Floor = s.epoch, was.History, was.Position
		s.owed = s.reported
	}
	if s.synchronous {
		p.HasSync, p.SyncNumber, p.Peak.Synced = true, uint64(s.entries)+s.record.Mark.SyncNumber, p.Position
		for _, member := range members {
			if member != s.record.Holder && slices.Equal(s.logs[member], own) {
				p.Sync = append(p.Sync, member)
			}
		}
		if p.Position > 0 {
			s.owed = own
		}
	}
	s.report, s.reported = p, own
	var observed bool
	if s.record.Mark, observed = promotion.Observe(s.record.Mark, s.active()); !observed {
		t.Fatalf("%+v is not taken for the unit's active", p)
	}
	s.record.Mark = promotion.Advance(s.record.Mark, s.active())
}

// fail ends the active, damages any copies, and promotes one that is eligible. Without one, the operator restores the active's.
func (s *site) fail(t *rapid.T) {
	holder, whole := s.record.Holder, s.logs[s.record.Holder]
	for _, member := range members {
		if rapid.IntRange(0, 2).Draw(t, "damaged") == 0 {
			s.logs[member] = s.logs[member][:rapid.IntRange(0, len(s.logs[member])).Draw(t, "kept")]
		}
	}
	var eligible []string
	for _, member := range members {
		l := s.logs[member]
		v := promotion.Judge(s.record, promotion.Copy{Member: member, Probe: l.probe(app.FoundStandby)}, promotion.Failover)
		switch {
		case v.Code == promotion.Eligible && (len(l) == 0 || !l.includes(s.owed)):
			t.Fatalf("%s is eligible with %v, and lacks part of %v: %+v", member, l, s.owed, s.record.Mark)
		case v.Code == promotion.Eligible:
			eligible = append(eligible, member)
		case slices.Equal(l, whole) && (!s.synchronous || member == holder):
			t.Fatalf("%s has all of %v, and is refused: %+v: %+v", member, l, v, s.record.Mark)
		}
	}
	if len(eligible) == 0 {
		s.logs[holder], eligible = whole, []string{holder}
	}
	next := rapid.SampledFrom(eligible).Draw(t, "next")
	s.record.Mark = promotion.Succeed(s.record.Mark, s.logs[next].probe(app.FoundStandby), promotion.Succession{})
	s.promote(t, next)
}

func (s *site) promote(t *rapid.T, member string) {
	var position uint64
	if l := s.logs[member]; len(l) > 0 && rapid.Bool().Draw(t, "counts on") {
		position = l[len(l)-1].position
	}
	s.epoch++
	s.record.Holder, s.report = member, nil
	s.append(member, fmt.Sprint("h", s.epoch), position)
	s.tell(t)
}

func TestAnEligibleCopyHasWhatIsOwedWhateverHappensToTheLogs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := &site{logs: map[string]log{}, synchronous: rapid.Bool().Draw(t, "synchronous"), record: promotion.Record{Followers: members, Replicated: true}}
		s.promote(t, "a1")
		t.Repeat(map[string]func(*rapid.T){
			"write": func(*rapid.T) {
				own := s.logs[s.record.Holder]
				s.append(s.record.Holder, own[len(own)-1].history, own[len(own)-1].position+1)
			},
			"follow": func(t *rapid.T) {
				member := rapid.SampledFrom(members).Draw(t, "member")
				if promotion.MayFollow(s.record.Mark, s.logs[member].probe(app.FoundStandby)).Code == promotion.Eligible {
					s.logs[member] = s.logs[s.record.Holder]
				}
			},
			"tell": s.tell,
			"fail": s.fail,
		})
	})
}

package agent

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

func TestAnActiveIsBoundToAMemberUntilItsRemovalIsStored(t *testing.T) {
	var c claims
	lists := []*record.Probe{{HasSync: true}, {HasSync: true, Sync: []string{"b1"}}, {HasSync: true}}
	for _, p := range lists {
		c.claim(p, record.Mark{})
	}
	for i, want := range [][]string{{"b1"}, {"b1"}, nil} { // the leader stores them one after the other
		stored := record.Mark{HasSync: true, Sync: lists[i].Sync, SyncNumber: lists[i].SyncNumber}
		if got := c.binding(stored); !slices.Equal(got, want) {
			t.Errorf("with list %d stored it is bound to %v, want %v", i, got, want)
		}
	}
}

func TestAnActiveReportsALostStandbyOnlyAfterARenewal(t *testing.T) {
	b1, c1, both := []string{"b1"}, []string{"c1"}, []string{"b1", "c1"}
	stored := record.Mark{HasSync: true, Sync: b1, SyncNumber: 1}
	for name, c := range map[string]struct {
		stored         record.Mark
		finds, want    []string
		isAsynchronous bool
		renewed        time.Duration // from when the lease counts, after the first finding
		wantSynced     uint64
	}{
		"no renewal":                 {stored: stored, want: b1, wantSynced: 5},
		"a renewal":                  {stored: stored, renewed: time.Millisecond, wantSynced: 9},
		"another standby":            {stored: stored, finds: c1, want: b1, wantSynced: 5},
		"a further standby":          {stored: stored, finds: both, want: both, wantSynced: 9},
		"a new activation":           {stored: record.Mark{HasSync: true}, wantSynced: 9},
		"another list is stored":     {stored: record.Mark{HasSync: true, Sync: c1, SyncNumber: 7}, wantSynced: 9},
		"the service waits for none": {stored: stored, isAsynchronous: true, wantSynced: 9},
	} {
		t.Run(name, func(t *testing.T) {
			p, at := newProbing(t, app.Active), time.Unix(100, 0)
			leaseEnd := at.Add(p.agent.spec.Spec.Timing.Lease.Std())
			result := app.Probe{Role: app.FoundActive, HasPosition: true, Position: 9, HasSync: true, Sync: b1, Synced: 5}
			p.answer(probed{result: result, at: at.Add(-time.Second)})
			p.tell(record.Service{Marks: map[string]record.Mark{"db": c.stored}})
			result.HasSync, result.Sync, result.Synced = !c.isAsynchronous, c.finds, 9
			p.answer(probed{result: result, at: at, leaseEnd: leaseEnd})
			if got := p.watch.found.Sync; c.renewed == 0 && !slices.Equal(got, c.want) {
				t.Errorf("the first probe names %v, want %v", got, c.want)
			}
			p.answer(probed{result: result, at: at.Add(time.Second), leaseEnd: leaseEnd.Add(c.renewed)})
			if got := p.watch.found; !slices.Equal(got.Sync, c.want) || got.Peak.Synced != c.wantSynced {
				t.Errorf("%v have %d, want %v and %d", got.Sync, got.Peak.Synced, c.want, c.wantSynced)
			}
		})
	}
}

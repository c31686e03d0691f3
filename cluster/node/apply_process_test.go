//go:build process

package node

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// changed is a changed copy of the specification that a member runs by.
func (c *cluster) changed(at string, change func(s *spec.Spec)) *spec.Spec {
	s := rig.Must(spec.ParseJSON(c.nodes[at].Specification().Spec.JSON()))
	change(s)
	return s
}

// apply makes a changed copy of the specification its next version. Members that start later start with it.
func (c *cluster) apply(at string, change func(s *spec.Spec)) admin.Applied {
	c.t.Helper()
	c.spec = c.changed(at, change)
	applied, err := c.nodes[at].Control().As("ann", "test").Apply(amply(c.t), c.spec, admin.ApplyOptions{StopRemoved: true})
	rig.Check(c.t, err)
	return applied
}

// sole is an application that notes when two are active at once, whichever groups they belong to.
type sole struct {
	app.Defaults
	member string
	all    *actives
}

type actives struct {
	mu     sync.Mutex
	member string
	faults []string
}

func (s *sole) Start(_ *app.Context, start app.Start) error {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	if start.Role == app.Active {
		if s.all.member != "" {
			s.all.faults = append(s.all.faults, s.member+" is active beside "+s.all.member)
		}
		s.all.member = s.member
	}
	return nil
}

func (s *sole) Stop(*app.Context) ([]byte, error) {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	if s.all.member == s.member {
		s.all.member = ""
	}
	return nil, nil
}

// TestAGroupIsRenamedWhileTheClusterRuns: the leader dies just after the change was stored. The next one stops the old group before the new
// one starts. Then the change is taken back.
func TestAGroupIsRenamedWhileTheClusterRuns(t *testing.T) {
	t.Parallel()
	c, all := newCluster(t), &actives{}
	c.apps = func(member string) app.Registry {
		return app.Registry{"switch": func() app.App { return &sole{member: member, all: all} }}
	}
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	rename := func(s *spec.Spec) { s.Groups[0].Name = "couple" }

	control := c.nodes["b1"].Control().As("ann", "a better name")
	foreseen, err := control.Apply(amply(t), c.changed("b1", rename), admin.ApplyOptions{DryRun: true})
	if err != nil || foreseen.Version.Number != 1 || len(foreseen.Changes) != 2 || foreseen.Changes[0].Like != "pair" || len(foreseen.Steps) == 0 {
		t.Fatalf("it would change %+v: %v", foreseen, err)
	}
	if _, err = control.Apply(amply(t), c.changed("b1", rename), admin.ApplyOptions{}); !errors.Is(err, admin.ErrStopsActive) || !strings.Contains(err.Error(), ": pair.") {
		t.Fatalf("a change that stops an active group: %v", err)
	}
	leader := c.nodes["b1"].Status().Leader
	at := map[string]string{"w1": "b1", "a1": "b1", "b1": "w1"}[leader]
	applied := c.apply(at, rename)
	c.kill(leader)
	all.mu.Lock()
	if all.member == leader { // its process is gone
		all.member = ""
	}
	all.mu.Unlock()
	c.start(leader)
	control = c.nodes[at].Control().As("ann", "back")
	if err := control.AwaitVersion(amply(t), applied.Version.Number); err != nil {
		t.Fatal(err)
	}
	if groups := c.nodes[at].Status().Groups; len(groups) != 1 || groups[0].Name != "couple" || groups[0].Phase != "running" {
		t.Errorf("the cluster has %+v", groups)
	}

	_, first, err := control.Version(amply(t), 1)
	if err != nil {
		t.Fatal(err)
	}
	back, err := control.Apply(amply(t), first, admin.ApplyOptions{Expect: 2, StopRemoved: true})
	if err != nil || back.Version.Number != 3 || back.Version.By != "ann" {
		t.Fatalf("back to version 1: %+v, %v", back, err)
	}
	if err := control.AwaitVersion(amply(t), 3); err != nil {
		t.Fatal(err)
	}
	if g, known := c.nodes[at].Status().Group("pair"); !known || g.Phase != "running" {
		t.Errorf("the pair is %+v", g)
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	if len(all.faults) > 0 {
		t.Errorf("%q", all.faults)
	}
}

// TestAChangeThatCannotBeIsRefused before anything is stored, with what to do.
func TestAChangeThatCannotBeIsRefused(t *testing.T) {
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	control := c.nodes["w1"].Control()
	for what, tt := range map[string]struct {
		change func(s *spec.Spec)
		expect uint64
		want   error
		says   string
	}{
		"nothing":               {change: func(*spec.Spec) {}},
		"made from another":     {change: func(s *spec.Spec) { s.Groups[0].Name = "couple" }, expect: 7, want: admin.ErrOtherVersion, says: "version 1,"},
		"another cluster":       {change: func(s *spec.Spec) { s.Cluster = "prod" }, want: admin.ErrFixed, says: "prod"},
		"an unheard-of program": {change: func(s *spec.Spec) { s.Applications["radio"] = spec.Application{} }, want: admin.ErrNoProgram, says: "radio"},
	} {
		applied, err := control.Apply(amply(t), c.changed("w1", tt.change), admin.ApplyOptions{Expect: tt.expect})
		if !errors.Is(err, tt.want) || tt.want != nil && !strings.Contains(err.Error(), tt.says) || applied.Version.Number != 1 {
			t.Errorf("%s: %+v, %v", what, applied, err)
		}
	}
	if _, _, err := control.Version(amply(t), 9); !errors.Is(err, admin.ErrUnknownVersion) {
		t.Errorf("back to version 9: %v", err)
	}
	versions, err := control.Versions(amply(t))
	if err != nil || len(versions) != 1 {
		t.Errorf("versions: %+v, %v", versions, err)
	}
}

// TestWhatIsForeseenHappens: any member says where the pair goes if its active dies, and what an unknown member or wish is. Then it dies.
func TestWhatIsForeseenHappens(t *testing.T) {
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	control := c.nodes["w1"].Control()
	seen, err := control.Foresee(amply(t), admin.Supposition{Killed: []string{"a1"}})
	if err != nil || len(seen.Moved) != 1 || seen.Moved[0].From.Name != "a1" || seen.Moved[0].To.Name != "b1" || !seen.Rest {
		t.Fatalf("foreseen: %+v, %v", seen, err)
	}
	if len(seen.Alarms) != 1 || seen.Alarms[0].Name != planner.RedundancyLost {
		t.Errorf("foreseen alarms: %+v", seen.Alarms)
	}
	if _, err := control.Foresee(amply(t), admin.Supposition{Lost: []string{"z9"}}); !errors.Is(err, admin.ErrUnknownMember) {
		t.Errorf("the loss of a member that there is not: %v", err)
	}
	if _, err := control.Foresee(amply(t), admin.Supposition{Wishes: []model.Wish{{What: model.Block}}}); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("a wish that would be refused: %v", err)
	}
	if seen, err := control.Foresee(amply(t), admin.Supposition{Wishes: []model.Wish{{What: model.Block, Member: "b1"}}}); err != nil || len(seen.Moved) > 0 {
		t.Errorf("foreseen of a block of the standby: %+v, %v", seen, err)
	}
	seen, err = control.Foresee(amply(t), admin.Supposition{Wishes: []model.Wish{{What: model.Block, Member: "a1", By: "ann"}}})
	if err != nil || len(seen.Moved) != 1 || !strings.Contains(seen.Moved[0].Cause, "ann") {
		t.Errorf("the cause of a move is who has asked for it: %+v, %v", seen.Moved, err)
	}
	saved := SavedView{At: time.Now(), Records: map[string][]byte{}}
	entries, _ := c.nodes["w1"].Dict().ToList(store.Reserved)
	for _, e := range entries {
		saved.Records[e.Key] = e.Value
	}
	c.kill("a1")
	c.eventually("b1 is active", func() bool {
		g, _ := c.nodes["w1"].Status().Group("pair")
		return g.Active == "b1" && g.Phase == "running"
	})
	then, err := saved.Foresee(admin.Supposition{Killed: []string{"a1"}})
	if err != nil || len(then.Moved) != 1 || then.Moved[0].To.Name != "b1" || !then.Rest {
		t.Errorf("foreseen by a view from before the death: %+v, %v", then, err)
	}
	delete(saved.Records, store.Reserved+"specification")
	if _, err := saved.Foresee(admin.Supposition{}); !errors.Is(err, admin.ErrBadRequest) {
		t.Errorf("of records without a specification: %v", err)
	}
}

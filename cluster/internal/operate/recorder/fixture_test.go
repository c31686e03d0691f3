package recorder

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"
	"go.uber.org/goleak"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/telemetry"
	"github.com/gendac/gendac/gdict"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const onePair = "[{name: pair, run: [x]}]"

// A fixture is the recorder of a1, which leads b1 and has lost w1.
type fixture struct {
	*Recorder
	t                  *testing.T
	reader             *metric.ManualReader
	lease              lease.Lease
	spec               atomic.Pointer[store.Specification]
	found              atomic.Pointer[member.View]
	held               sync.Map // roles.State by unit
	observer           entityhost.Observer
	hangs, follows     atomic.Bool
	looks, clocksAsked atomic.Int64
}

func specification(t testing.TB, groups string) *store.Specification {
	t.Helper()
	s, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {}, b1: {}, w1: {}}\napplications: {x: {}}\ngroups: " + groups))
	if err != nil {
		t.Fatal(err)
	}
	return &store.Specification{Spec: s, Units: s.Units()}
}

// inFixture runs a test in virtual time.
func inFixture(t *testing.T, cfg telemetry.Config, groups string, test func(*testing.T, *fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f, dict, logger := &fixture{t: t, reader: metric.NewManualReader()}, gdict.New(), slog.New(slog.DiscardHandler)
		f.spec.Store(specification(t, groups))
		f.found.Store(&member.View{Source: member.Connected})
		cfg.MeterProvider = metric.NewMeterProvider(metric.WithReader(f.reader))
		records := store.Open(dict, logger)
		defer records.Close()
		var err error
		if f.Recorder, err = New(cfg, f.spec.Load().Spec, "a1", logger); err != nil {
			t.Fatal(err)
		}
		err = f.Start(Sources{
			Group: f, Dict: dict, Records: records, Specification: f.spec.Load, Discovery: f.found.Load,
			Published: func() error { return f.found.Load().Err },
			Roles:     roles.NewSource(f.look, func() []model.Unit { return nil }),
			Links:     func() remoting.Stats { return remoting.Stats{Stale: 3, Refused: 4} }, Severity: func(string) string { return "warning" },
			Entities: func() []entityhost.GroupStats {
				return []entityhost.GroupStats{{Group: "pair", Live: 5, Queued: 6, Overdue: 7, IDsLast: time.Hour}}
			},
			ObserveEntities: func(o entityhost.Observer) func() {
				f.observer = o
				return func() {}
			},
			Alarms: func(context.Context) (map[planner.AlarmKind]int, error) {
				return map[planner.AlarmKind]int{{Group: "g200", Name: "held"}: 2, {Group: "g201", Name: "held"}: 3}, nil
			},
			Clock: func(context.Context, string) (time.Duration, time.Duration, bool) {
				f.clocksAsked.Add(1)
				return -3 * time.Second, time.Second, true
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		test(t, f)
	})
}

func (f *fixture) look(unit model.Unit) roles.State {
	f.looks.Add(1)
	state, _ := f.held.Load(unit)
	return state.(roles.State)
}

func (f *fixture) hold(state roles.State) {
	f.held.Store(state.Unit, state)
	f.from.Roles.Touch(state.Unit)
}

func (f *fixture) Lease() *lease.Lease { return &f.lease }

func (f *fixture) View() genleader.View {
	all := []genleader.Member{genleader.Member(a1), genleader.Member(b1), {Name: "w1"}}
	if f.follows.Load() {
		return genleader.View{Phase: genleader.Following, Term: 8, Leader: all[1], Voters: all}
	}
	return genleader.View{Phase: genleader.Leading, Term: 7, Leader: all[0], Voters: all, Members: []genleader.MemberStatus{
		{Member: all[0], State: genleader.Up}, {Member: all[1], State: genleader.Up}, {Member: all[2], State: genleader.Dead},
	}}
}

func (f *fixture) Inspect(ctx context.Context) (genleader.Inspection, error) {
	if f.hangs.Load() {
		<-ctx.Done()
		return genleader.Inspection{}, ctx.Err()
	}
	peer := genleader.Peer{Member: genleader.Member(b1), Linked: true, Match: 60, Progress: genleader.Replicating}
	return genleader.Inspection{View: f.View(), Commit: 100, Peers: []genleader.Peer{peer}}, nil
}

// series are values by the name of the metric and the values of its own labels. A histogram has its sum.
type series map[string]float64

func (s series) put(name string, labels attribute.Set, value float64) {
	for _, label := range labels.ToSlice() {
		if label.Key != "cluster" && label.Key != "member" {
			name += " " + label.Value.AsString()
		}
	}
	s[strings.TrimPrefix(name, prefix)] = value
}

func putPoints[N int64 | float64](s series, name string, points []metricdata.DataPoint[N]) {
	for _, p := range points {
		s.put(name, p.Attributes, float64(p.Value))
	}
}

// shows scrapes, and wants some series. It returns all.
func (f *fixture) shows(want series) series {
	f.t.Helper()
	synctest.Wait()
	var all metricdata.ResourceMetrics
	if err := f.reader.Collect(f.t.Context(), &all); err != nil {
		f.t.Fatal(err)
	}
	got := series{}
	for _, m := range all.ScopeMetrics[0].Metrics {
		switch data := m.Data.(type) {
		case metricdata.Gauge[float64]:
			putPoints(got, m.Name, data.DataPoints)
		case metricdata.Sum[float64]:
			putPoints(got, m.Name, data.DataPoints)
		case metricdata.Sum[int64]:
			putPoints(got, m.Name, data.DataPoints)
		case metricdata.Histogram[float64]:
			for _, p := range data.DataPoints {
				got.put(m.Name, p.Attributes, p.Sum)
			}
		}
	}
	for name, value := range want {
		if is, there := got[name]; !there || is != value {
			f.t.Errorf("%s is %v (there: %t), want %v", name, is, there, value)
		}
	}
	return got
}

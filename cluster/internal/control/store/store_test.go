package store

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"reflect"
	"strings"
	"testing"

	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	a1 = model.Member{Name: "a1", Incarnation: 1}
	b1 = model.Member{Name: "b1", Incarnation: 7}
)

func unit(text string) (u model.Unit) {
	if err := u.UnmarshalText([]byte(text)); err != nil {
		panic(err)
	}
	return u
}

func open(t *testing.T, options ...gdict.Option) (*gdict.Dict, *Cache) {
	t.Helper()
	dict := gdicttest.Start(t, options...).Dict()
	cache := Open(dict, slog.New(slog.DiscardHandler))
	t.Cleanup(cache.Close)
	return dict, cache
}

func written(t *testing.T, w Writer, records ...Record) []Outcome {
	t.Helper()
	outcomes := Write(t.Context(), w, records)
	for i, o := range outcomes {
		if o.Err != nil {
			t.Fatalf("%v: %v", records[i], o.Err)
		}
	}
	return outcomes
}

// TestWhatIsWrittenIsInTheCache, whole, and gone when it was taken back.
func TestWhatIsWrittenIsInTheCache(t *testing.T) {
	dict, cache := open(t)
	feed := cache.Feed(Everything, func() {})
	order := &record.Order{Unit: unit("billing/3"), Epoch: 2, Active: &record.Activation{Member: a1, Epoch: 2, Apps: []string{"bill"}}, Standby: []model.Member{b1}}
	report := &record.Report{Member: a1, Instance: model.Instance{Unit: order.Unit, App: "bill"}, Phase: record.Running, Role: app.Active, Epoch: 2}
	self := MemberRecord{Member: b1, Digest: "5ca1ab1e", Version: 3}
	membership := Membership{Members: []record.MemberStatus{{Member: a1, State: model.Up}}, Alarms: []model.Alarm{{Unit: order.Unit, Name: "x", Why: "y"}}}
	rev := written(t, dict, OrderRecord(order, Order{}), ReportRecord(report), SelfRecord(self), LeavingRecord(a1), MembershipRecord(membership, 0))[0].Rev
	cache.CatchUp()
	got := feed.Take()
	want := View{
		Orders: map[model.Unit]Order{order.Unit: {Order: order, Rev: rev, Term: got.Orders[0].Term}}, Reports: []*record.Report{report},
		Members: map[model.Member]MemberRecord{b1: self}, Membership: membership,
	}
	if v := cache.View(); !reflect.DeepEqual(v, want) {
		t.Errorf("the cache has %+v, want %+v", v, want)
	}
	if v := cache.View(unit("till"), order.Unit); !reflect.DeepEqual(v, want) {
		t.Errorf("of its unit the cache has %+v, want %+v", v, want)
	}
	want.Orders, want.Reports = map[model.Unit]Order{}, nil
	if v := cache.View(unit("till")); !reflect.DeepEqual(v, want) {
		t.Errorf("of another unit the cache has %+v, want %+v", v, want)
	}
	if !reflect.DeepEqual(got.Reports, []*record.Report{report}) || got.Leaving[0] != (Leaving{a1, true}) || got.Membership.Rev != rev || !reflect.DeepEqual(got.Members[0], self) {
		t.Errorf("the feed has %+v", got)
	}
	written(t, dict, append(Forget(a1), Record{Key: orderKey(order.Unit)}, SelfRecord(MemberRecord{Member: b1}))...)
	cache.CatchUp()
	if v := cache.View(); len(v.Orders)+len(v.Reports)+len(v.Members) > 0 {
		t.Errorf("all was taken back, and the cache has %+v", v)
	}
	got = feed.Take()
	if o := got.Orders[0]; !o.Erased || o.Unit != order.Unit || o.Epoch != 0 || OrderRecord(order, o).Rev != 0 {
		t.Errorf("the order that was erased is %+v", o)
	}
	if r := got.Reports[0]; r.Phase != record.Unreported || r.Member != a1 || r.Instance != report.Instance {
		t.Errorf("the report that was taken back is %+v", r)
	}
	if got.Leaving[0] != (Leaving{a1, false}) || got.Members[0].Digest != "" || got.Members[0].Member != b1 {
		t.Errorf("taken back: %+v", got)
	}
}

// TestAFeedAddsUpToTheCache, whenever it begins and however often it is taken from.
func TestAFeedAddsUpToTheCache(t *testing.T) {
	dict, cache := open(t)
	rapid.Check(t, func(t *rapid.T) {
		feeds, seen := []*Feed{}, []*Cache{}
		collect := func(i int) {
			changes := feeds[i].Take()
			seen[i].apply(&changes)
		}
		for range rapid.IntRange(1, 20).Draw(t, "steps") {
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				feeds = append(feeds, cache.Feed(Everything, func() {}))
				seen = append(seen, &Cache{
					orders: map[model.Unit]Order{}, reports: map[model.Unit][]*record.Report{},
					members: map[model.Member]MemberRecord{}, leaving: map[model.Member]bool{},
				})
			case 1:
				if len(feeds) > 0 {
					collect(rapid.IntRange(0, len(feeds)-1).Draw(t, "feed"))
				}
			default:
				r := record.Report{Member: a1, Instance: model.Instance{Unit: unit("g"), App: fmt.Sprint(rapid.IntRange(0, 5).Draw(t, "app"))}, Epoch: rapid.Uint64().Draw(t, "epoch")}
				r.Phase = rapid.SampledFrom([]record.Phase{record.Unreported, record.Running}).Draw(t, "phase")
				if o := Write(context.Background(), dict, []Record{ReportRecord(&r)})[0]; o.Err != nil {
					t.Fatal(o.Err)
				}
			}
		}
		cache.CatchUp()
		for i, f := range feeds {
			collect(i)
			if !reflect.DeepEqual(seen[i].reports, cache.reports) {
				t.Fatalf("feed %d has shown %v, the cache has %v", i, seen[i].reports, cache.reports)
			}
			f.Close()
		}
	})
}

// TestAFeedRingsOnce for all that waits, and not for what its reader does not want.
func TestAFeedRingsOnce(t *testing.T) {
	dict, cache := open(t)
	all, orders := 0, 0
	everything := cache.Feed(Everything, func() { all++ })
	only := cache.Feed(OnlyOrders, func() { orders++ })
	report := ReportRecord(&record.Report{Member: a1, Instance: model.Instance{Unit: unit("g"), App: "x"}, Phase: record.Running})
	for range 2 {
		written(t, dict, report)
		cache.CatchUp()
	}
	if all != 1 || orders != 0 {
		t.Errorf("%d and %d rings", all, orders)
	}
	everything.Take()
	written(t, dict, report, OrderRecord(&record.Order{Unit: unit("g"), Epoch: 1}, Order{}))
	cache.CatchUp()
	if changes := only.Take(); all != 2 || orders != 1 || len(changes.Orders) != 1 || len(changes.Reports) != 0 {
		t.Errorf("%d and %d rings, and %+v", all, orders, changes)
	}
}

// TestAnOrderThatHasChangedIsNotErased: a leader may take a unit for stopped that has begun again since.
func TestAnOrderThatHasChangedIsNotErased(t *testing.T) {
	dict, cache := open(t)
	active := &record.Order{Unit: unit("g"), Epoch: 1}
	first := written(t, dict, OrderRecord(active, Order{}))[0].Rev
	again := written(t, dict, OrderRecord(active, Order{Rev: first}))[0].Rev
	erased := OrderRecord(&record.Order{Unit: unit("g")}, Order{Rev: first})
	other := Record{Key: "other", Value: "1"}
	outcomes := Write(t.Context(), dict, []Record{erased, other})
	if cache.CatchUp(); !errors.Is(outcomes[0].Err, gdict.ErrConflict) || outcomes[1].Err != nil || len(cache.View().Orders) != 1 {
		t.Fatalf("%+v, and the orders are %+v", outcomes, cache.View().Orders)
	}
	erased.Rev = again
	written(t, dict, erased)
	if cache.CatchUp(); len(cache.View().Orders) != 0 {
		t.Errorf("the orders are %+v", cache.View().Orders)
	}
}

// TestARecordThatIsRefusedDoesNotKeepTheOthersOut: one is too large, one was changed by somebody else.
func TestARecordThatIsRefusedDoesNotKeepTheOthersOut(t *testing.T) {
	dict, _ := open(t, gdict.MaxValue(400))
	first := OrderRecord(&record.Order{Unit: unit("first"), Epoch: 1}, Order{})
	written(t, dict, first)
	large := Record{Key: "large", Value: strings.Repeat("x", 401)}
	outcomes := Write(t.Context(), dict, []Record{{Key: "a", Value: "1"}, large, first, {Key: "b", Value: "2"}})
	if outcomes[0].Err != nil || outcomes[3].Err != nil || outcomes[0].Rev != outcomes[3].Rev {
		t.Errorf("the others: %+v", outcomes)
	}
	if !outcomes[1].Refused() || !strings.Contains(outcomes[1].Err.Error(), "large") {
		t.Errorf("the one that is too large: %+v", outcomes[1])
	}
	if outcomes[2].Refused() || !errors.Is(outcomes[2].Err, gdict.ErrConflict) {
		t.Errorf("the one that was changed: %+v", outcomes[2])
	}
	if _, stored := dict.Find("b"); !stored {
		t.Error("b is not there")
	}
}

// TestManyRefusalsDoNotTakeForEver: the rest is told to come again.
func TestManyRefusalsDoNotTakeForEver(t *testing.T) {
	dict, _ := open(t, gdict.MaxValue(10))
	records := make([]Record, 2*maxRefused)
	for i := range records {
		records[i] = Record{Key: fmt.Sprintf("k%02d", i), Value: strings.Repeat("x", 11)}
	}
	outcomes := Write(t.Context(), dict, records)
	if !outcomes[maxRefused-1].Refused() || !errors.Is(outcomes[maxRefused].Err, ErrManyRefused) {
		t.Errorf("%v, then %v", outcomes[maxRefused-1].Err, outcomes[maxRefused].Err)
	}
}

// TestALeaderThatTakesLessAtOnceGetsLess: its limits are those of another version.
func TestALeaderThatTakesLessAtOnceGetsLess(t *testing.T) {
	dict, _ := open(t, gdict.MaxOps(3))
	records := make([]Record, 20)
	for i := range records {
		records[i] = Record{Key: fmt.Sprintf("k%02d", i), Value: "x"}
	}
	written(t, dict, records...)
	if entries, _ := dict.ToList("k"); len(entries) != len(records) {
		t.Errorf("%d entries", len(entries))
	}
}

// TestTheLongestNamesFitIntoTheKeys: what the check of a specification lets pass fits into a key of the dictionary.
func TestTheLongestNamesFitIntoTheKeys(t *testing.T) {
	name := longestName(t)
	member, u := model.Member{Name: name, Incarnation: math.MaxUint64}, model.Unit{Group: name, Copy: "4294967296"}
	for _, key := range []string{reportKey(member, model.Instance{Unit: u, App: name}), orderKey(u), leavingKey(member), memberKey(member)} {
		if len(key) > gdict.DefaultMaxKey {
			t.Errorf("a key of %d bytes, at most %d are allowed", len(key), gdict.DefaultMaxKey)
		}
	}
}

// longestName is the longest one that the check of a specification accepts.
func longestName(t *testing.T) string {
	t.Helper()
	longest := ""
	for n := 1; n <= 2000; n++ {
		name := strings.Repeat("n", n)
		s := &spec.Spec{
			Cluster: name, Members: map[string]spec.Member{name: {}}, Applications: map[string]spec.Application{name: {}},
			Groups: []spec.Group{{Name: name, On: []spec.Tier{{name}}, Run: []string{name}}},
		}
		if s.Validate() == nil {
			longest = name
		}
	}
	if len(longest) < 100 {
		t.Fatalf("the longest name has %d bytes", len(longest))
	}
	return longest
}

// TestWhatIsPublishedOfManyUnitsFitsIntoItsRecord: ten thousand alarms, each of them long.
func TestWhatIsPublishedOfManyUnitsFitsIntoItsRecord(t *testing.T) {
	var m Membership
	for i := range 50 {
		m.Members = append(m.Members, record.MemberStatus{Member: model.Member{Name: fmt.Sprintf("m%d", i), Incarnation: 1}, State: model.Up})
	}
	for i := range 10_000 {
		m.Alarms = append(m.Alarms, model.Alarm{Unit: model.Unit{Group: strings.Repeat("g", 400)}, Name: "no-candidate", Why: fmt.Sprint(i, strings.Repeat("\x01", 10_000))})
	}
	if r := MembershipRecord(m, 0); len(r.Value) >= gdict.DefaultMaxValue {
		t.Errorf("a record of %d bytes", len(r.Value))
	}
	if b := m.bounded(); len(b.Alarms)+b.More != len(m.Alarms) || b.Alarms[0].Why[:1] != "0" {
		t.Errorf("%d alarms and %d more, of %d", len(b.Alarms), b.More, len(m.Alarms))
	}
}

// FuzzReportKeys: what is read from a key is written as that key again.
func FuzzReportKeys(f *testing.F) {
	for _, key := range []string{"a1/1/pair/switch", "a1/1/billing/3/bill", "a1/1/", "a1/1", "a1/x/g/a", "//g/a", "a1/1/g/1/2/a"} {
		f.Add(reportKeys + key)
	}
	f.Fuzz(func(t *testing.T, key string) {
		key = reportKeys + strings.TrimPrefix(key, reportKeys)
		if member, instance, err := reported(key); err == nil && reportKey(member, instance) != key {
			t.Errorf("%q is read as %v and %v", key, member, instance)
		}
	})
}

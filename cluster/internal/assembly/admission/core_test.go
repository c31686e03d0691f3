package admission_test

import (
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func process(name string, incarnation uint64, addr, openType string) store.Admission {
	return store.Admission{Member: model.Member{Name: name, Incarnation: incarnation}, Addr: addr, Type: openType}
}

// shop has admitted w1 and w2 as workers, which fills that type, and b1 of a type that is open no more.
func shop(t *testing.T) *store.Specification {
	t.Helper()
	declared, err := spec.Parse([]byte(`
cluster: shop
member_types: {worker: {open: true, max: 2, forget_after: 10s}, web: {open: true}}
applications: {till: {}}
groups:
  - {name: plain, run: [till]}
  - {name: pinned, each_member: [till]}
  - {name: manual, run: [till], failover: manual}
  - {name: delayed, run: [till], failover_delay: 1h}
  - {name: fenced, run: [till], fence: [off], fence_required: true}
`))
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.NewSpecification(declared)
	if err != nil {
		t.Fatal(err)
	}
	return s.With(store.Admissions{ByName: map[string]store.Admission{
		"w1": process("w1", 5, "h:1", "worker"), "w2": process("w2", 5, "h:2", "worker"), "b1": process("b1", 5, "h:3", "batch"),
	}})
}

func TestWhoIsAdmitted(t *testing.T) {
	s, up := shop(t), admission.Presence{State: model.Up}
	for name, c := range map[string]struct {
		asked  store.Admission
		holder admission.Presence
		want   admission.Code
	}{
		"a new name":                     {process("f1", 1, "h:9", "web"), admission.Presence{}, admission.Admitted},
		"beyond max":                     {process("w3", 1, "h:9", "worker"), admission.Presence{}, admission.Full},
		"a closed type":                  {process("b1", 5, "h:3", "batch"), up, admission.Invalid},
		"no address":                     {process("f1", 1, ":9", "web"), admission.Presence{}, admission.Invalid},
		"the same process again":         {process("w1", 5, "h:1", "worker"), up, admission.Admitted},
		"a restart in place":             {process("w1", 6, "h:1", "worker"), up, admission.Admitted},
		"a late request of the former":   {process("w1", 4, "h:1", "worker"), up, admission.Taken},
		"a namesake":                     {process("w1", 6, "h:9", "worker"), up, admission.Taken},
		"itself at a new address":        {process("w1", 6, "h:9", "worker"), admission.Presence{State: model.Up, Process: 6}, admission.Admitted},
		"a namesake of that one":         {process("w1", 7, "h:8", "worker"), admission.Presence{State: model.Up, Process: 6}, admission.Taken},
		"a namesake of one that joins":   {process("w1", 6, "h:9", "worker"), admission.Presence{LostFor: time.Second}, admission.Taken},
		"the successor of a silent one":  {process("w1", 6, "h:9", "worker"), admission.Presence{State: model.Suspect, LostFor: 2 * time.Second}, admission.Admitted},
		"the successor of a dead one":    {process("w1", 6, "h:9", "worker"), admission.Presence{State: model.Dead}, admission.Admitted},
		"another type under a dead name": {process("w1", 6, "h:1", "web"), admission.Presence{State: model.Dead}, admission.Taken},
	} {
		if got := admission.Judge(s, c.asked, c.holder); got.Code != c.want || (got.Reason == "") != (c.want == admission.Admitted) {
			t.Errorf("%s: %+v, want %s", name, got, c.want)
		}
	}
}

func TestWhenAnAdmissionExpires(t *testing.T) {
	s := shop(t)
	for _, c := range []struct {
		name     string
		presence admission.Presence
		want     bool
	}{
		{"w1", admission.Presence{State: model.Left, Leased: true}, true},
		{"w1", admission.Presence{State: model.Dead, LostFor: 9 * time.Second}, false},
		{"w1", admission.Presence{State: model.Suspect, LostFor: 10 * time.Second}, true},
		{"w1", admission.Presence{State: model.Suspect, LostFor: time.Hour, Leased: true}, false},
		{"b1", admission.Presence{State: model.Up}, false},
		{"b1", admission.Presence{State: model.Suspect, Votes: true}, false},
		{"b1", admission.Presence{State: model.Suspect}, true},
	} {
		if got := admission.Expired(s, s.Admissions.ByName[c.name], c.presence); got != c.want {
			t.Errorf("%s, %+v: %v", c.name, c.presence, got)
		}
	}
}

func TestAMemberThatThePlanWaitsForIsNeeded(t *testing.T) {
	s, w1 := shop(t), model.Member{Name: "w1", Incarnation: 5}
	holds := func(group string, released bool) store.View {
		order := &record.Order{Previous: &record.Activation{Member: w1, Released: released}}
		return store.View{Orders: map[model.Unit]store.Order{{Group: group}: {Order: order}}}
	}
	for name, c := range map[string]struct {
		records    store.View
		lost, left bool
	}{
		"a plain unit":     {records: holds("plain", false)},
		"a pinned unit":    {records: holds("pinned", false)},
		"a command":        {records: holds("manual", false), lost: true},
		"a delay":          {records: holds("delayed", false), lost: true},
		"a fence":          {records: holds("fenced", false), lost: true},
		"a released fence": {records: holds("fenced", true)},
		"a failed stop":    {records: store.View{Reports: []*record.Report{{Member: w1, StopFailed: true}}}, lost: true, left: true},
		"a mass failure":   {records: store.View{Membership: store.Membership{Alarms: []model.Alarm{{Name: model.AlarmMassFailure}}}}, lost: true},
	} {
		lost, left := admission.Needed(s, "w1", model.Suspect, &c.records), admission.Needed(s, "w1", model.Left, &c.records)
		if lost != c.lost || left != c.left {
			t.Errorf("%s: it is needed if lost: %v, and if it has left: %v", name, lost, left)
		}
	}
}

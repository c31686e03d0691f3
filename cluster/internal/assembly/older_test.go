package assembly

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// recordsOfReleases has one member for each name, which begins with its release.
func recordsOfReleases(incarnation uint64, names ...string) *store.View {
	features := map[string][]string{"0.7": {feature.GroupSurvey}, "0.8": {feature.GroupSurvey}, "now": feature.Known()}
	records := &store.View{Members: map[model.Member]store.MemberRecord{}}
	for _, name := range names {
		m := model.Member{Name: name, Incarnation: incarnation}
		records.Membership.Members = append(records.Membership.Members, record.MemberStatus{Member: m, State: model.Up})
		if name != "starting" {
			records.Members[m] = store.MemberRecord{Program: &record.Program{Features: features[name[:3]]}}
		}
	}
	return records
}

func TestMembersOlderThan08AreNamed(t *testing.T) {
	var o olderPeers
	linked := true
	check := func(step string, records *store.View, tellsTime func(string) (bool, error), wantAsked, wantNamed string) {
		t.Helper()
		var asked, named []string
		o.review(records, func(model.Member) bool { return linked }, func(name string) (bool, error) {
			asked = append(asked, name)
			return tellsTime(name)
		})
		for _, a := range o.alarms() {
			named = append(named, strings.Fields(a.Text)[1])
			if a.Severity != admin.Critical || !strings.Contains(a.Text, "older than 0.8") {
				t.Errorf("%s: %+v", step, a)
			}
		}
		if slices.Sort(asked); strings.Join(asked, " ") != wantAsked || strings.Join(named, " ") != wantNamed {
			t.Errorf("%s: it asks %v and names %v, want %q and %q", step, asked, named, wantAsked, wantNamed)
		}
	}
	all := []string{"0.2", "0.7", "0.8", "now", "starting"}
	silent := func(string) (bool, error) { return false, errors.New("no answer") }
	truly := func(name string) (bool, error) { return name == "0.8", nil }
	check("without answers", recordsOfReleases(1, all...), silent, "0.7 0.8", "0.2")
	check("with answers", recordsOfReleases(1, all...), truly, "0.7 0.8", "0.2 0.7")
	check("later", recordsOfReleases(1, all...), silent, "", "0.2 0.7")
	check("after an upgrade to 0.8", recordsOfReleases(2, "0.7"), func(string) (bool, error) { return true, nil }, "0.7", "")
	linked = false
	check("when only their records are left", recordsOfReleases(2, all...), truly, "", "")
}

func TestMembersThatNeverAnswerHideNoOlderOne(t *testing.T) {
	var names []string
	for i := range 2 * surveyedAtOnce {
		names = append(names, fmt.Sprint("0.8-", i))
	}
	records := recordsOfReleases(1, append(names, "0.7")...)
	var o olderPeers
	for round := 0; len(o.alarms()) == 0; round++ {
		asked := 0
		o.review(records, func(model.Member) bool { return true }, func(name string) (bool, error) {
			if asked++; name != "0.7" {
				return false, errors.New("no answer")
			}
			return false, nil
		})
		if asked > surveyedAtOnce || round == 200 {
			t.Fatalf("round %d asks %d members", round, asked)
		}
	}
}

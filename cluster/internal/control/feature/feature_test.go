package feature

import (
	"context"
	"encoding"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func parsed(t *testing.T, more string) *spec.Spec {
	t.Helper()
	s, err := spec.Parse([]byte(`
cluster: c
members: {a: {}, b: {}, c: {}}
applications:
  db: {command: [db], check: {connect: "127.0.0.1:1"}, stop: {signal: INT}, on_stop: [x], vip: {address: 192.0.2.1/24}, config: {any: {key: 1}}}
groups: [{name: g, run: [db], standby: 1, fence: [x]}]
` + more))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A default that Validate writes into a new field would make every old file unusable during an upgrade.
func TestAnOldSpecificationNeedsNoFeature(t *testing.T) {
	was := parsed(t, "")
	if used := slices.Concat(OfSpec(was), OfWish(model.Wish{What: model.Drain, Member: "a", At: time.Unix(1, 0)})); len(used) > 0 {
		t.Errorf("it uses %v", used)
	}
}

func TestNewFieldsAreFoundAtAnyDepth(t *testing.T) {
	type check struct {
		Get  string `json:"get"`
		Deep *int   `json:"deep,omitempty"`
	}
	type application struct {
		Check  *check   `json:"check"`
		Unused []string `json:"unused,omitempty"`
		Local  int      `json:"-"`
	}
	later := struct {
		Applications map[string]application `json:"applications"`
	}{map[string]application{"db": {Check: &check{Get: "x", Deep: new(0)}, Unused: []string{}, Local: 1}, "other": {}}}
	has, uses := set{}, set{}
	has.addType("", reflect.TypeOf(later))
	uses.addValue("", reflect.ValueOf(later))
	if got := fmt.Sprint(has.features(), uses.features()); got != "[applications.check.deep applications.unused] [applications.check.deep]" {
		t.Errorf("declared and used: %s", got)
	}
}

// Older members reject a whole record for one value that they do not know, and values are not features.
func TestStoredEnumerationsAreClosed(t *testing.T) {
	for _, next := range []encoding.TextMarshaler{record.Completed + 1, model.Left + 1, model.Withdrawn + 1, app.Kind(4), app.Role(2)} {
		if name, err := next.MarshalText(); err == nil {
			t.Errorf("%T has the new value %s: add a field instead", next, name)
		}
	}
	files, _ := filepath.Glob("../../../spec/*.go")
	var values []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`\w +(?:Failover|Restart|OnFailure) += "(\w+)"`).FindAllSubmatch(text, -1) {
			values = append(values, string(m[1]))
		}
	}
	slices.Sort(values)
	if got := strings.Join(values, " "); got != "fast manual move permanent safe stop_member temporary transient" {
		t.Errorf("failover, restart and on_failure have the values %s: add a field instead", got)
	}
}

func announcement(name string, incarnation uint64, features ...string) store.MemberRecord {
	return store.MemberRecord{Member: model.Member{Name: name, Incarnation: incarnation}, Digest: "d", Program: &record.Program{Features: features}}
}

func TestGapsFollowAMemberThroughItsRestarts(t *testing.T) {
	s, v := parsed(t, ""), store.View{}
	for _, step := range []struct {
		what   string
		listed uint64
		said   []store.MemberRecord
		want   string
	}{
		{"never seen", 0, nil, "[]"},
		{"joining", 1, nil, "[a has not announced x]"},
		{"old", 1, []store.MemberRecord{announcement("a", 1)}, "[a does not know x]"},
		{"old and forgotten", 0, nil, "[a does not know x]"},
		{"upgraded", 1, []store.MemberRecord{announcement("a", 1), announcement("a", 2, "x", "y")}, "[]"},
		{"stopped", 2, nil, "[]"},
		{"downgraded", 3, []store.MemberRecord{announcement("a", 2, "x"), announcement("a", 3)}, "[a does not know x]"},
		{"stopped beside a stale record", 3, []store.MemberRecord{announcement("a", 2, "x")}, "[a does not know x]"},
	} {
		v.Membership.Members = []record.MemberStatus{{Member: model.Member{Name: "a", Incarnation: step.listed}}}
		v.Members = map[model.Member]store.MemberRecord{}
		for _, r := range append(step.said, announcement("removed", 1)) {
			v.Members[r.Member] = r
		}
		if got := fmt.Sprint(Gaps(s, &v, []string{"x"})); got != step.want {
			t.Errorf("%s: %s, want %s", step.what, got, step.want)
		}
		v.Membership.Features = Remember(s, &v)
	}
}

func TestRequireWaitsForAnAnnouncement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dict := gdicttest.Start(t).Dict()
		cache := store.Open(dict, slog.New(slog.DiscardHandler))
		defer cache.Close()
		s, err := store.NewSpecification(parsed(t, ""))
		if err != nil {
			t.Fatal(err)
		}
		a := announcement("a", 1, "x")
		listed := store.Membership{Members: []record.MemberStatus{{Member: a.Member, State: model.Up}}}
		store.Write(t.Context(), dict, append(s.Next(nil, "", "", time.Now()), store.MembershipRecord(listed, 0)))
		if err := Require(t.Context(), cache, "x"); !errors.Is(err, ErrUnsupported) {
			t.Errorf("without an announcement: %v", err)
		}
		time.AfterFunc(time.Second, func() { store.Write(context.Background(), dict, []store.Record{store.SelfRecord(a)}) })
		if err := Require(t.Context(), cache, "x"); err != nil {
			t.Error(err)
		}
		if err := Require(t.Context(), cache, "x", "y"); !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "a does not know y") {
			t.Errorf("an unknown feature: %v", err)
		}
	})
}

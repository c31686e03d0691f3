package fitness

import (
	"errors"
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

func TestWhenAReplicaIsReady(t *testing.T) {
	a, b := genleader.Member{Name: "a"}, genleader.Member{Name: "b"}
	errSilent := errors.New("no answer")
	for name, c := range map[string]struct {
		change func(*Replica)
		want   Code
	}{
		"a voter":                  {func(*Replica) {}, Ready},
		"outside":                  {func(r *Replica) { r.View.Phase = genleader.Gathering }, NotJoined},
		"cut off":                  {func(r *Replica) { r.ReadErr = errSilent }, Behind},
		"a seat is free":           {func(r *Replica) { r.Self = b }, AwaitsVote},
		"its former process votes": {func(r *Replica) { r.Self.Incarnation++ }, AwaitsVote},
		"no seat is free":          {func(r *Replica) { r.Self, r.MaxVoters = b, 1 }, Ready},
		"no candidate":             {func(r *Replica) { r.Self.Name = "c" }, Ready},
		"the voters change":        {func(r *Replica) { r.View.Changing = true }, VotersChange},
	} {
		r := Replica{Self: a, View: genleader.View{Phase: genleader.Following, Voters: []genleader.Member{a}}, Candidates: []string{"a", "b"}, MaxVoters: 3}
		c.change(&r)
		if got := JudgeReplica(r); got.Code != c.want || (got.Err == nil) != (c.want == Ready) || errors.Is(got.Err, errSilent) != (c.want == Behind) {
			t.Errorf("%s: %v, want the code %v", name, got, c.want)
		}
	}
}

func TestAThinMemberIsReadyOnceAServerVotes(t *testing.T) {
	s := &store.Specification{Spec: &spec.Spec{
		MemberTypes: map[string]spec.MemberType{"worker": {Thin: true}},
		Members:     map[string]spec.Member{"w": {Type: "worker", Admitted: true}, "s": {Type: "server", Admitted: true}},
	}}
	voters := []genleader.Member{{Name: "w"}, {Name: "s"}}
	if before, after := JudgeThin(s, voters[:1], "worker"), JudgeThin(s, voters, "worker"); before.Code != AwaitsServers || after.Code != Ready {
		t.Errorf("without a server: %v; with one: %v", before, after)
	}
}

func TestAServerIsNotReadyBeforeItKnowsOfItsOwnAdmission(t *testing.T) {
	file, err := spec.Parse([]byte("{cluster: c, member_types: {server: {open: true, votes: true}}, applications: {a: {}}, groups: [{name: a, run: [a]}]}"))
	if err != nil {
		t.Fatal(err)
	}
	server := spec.Member{Type: "server"}
	view := genleader.View{Phase: genleader.Following, Voters: []genleader.Member{{Name: "a"}}, Learners: []genleader.Member{{Name: "b"}}}
	for _, known := range []map[string]spec.Member{{}, {"a": server, "b": server}, {"a": server, "b": server, "c": server}} {
		if got := JudgeReplica(Replica{Self: genleader.Member{Name: "c"}, View: view, Follows: file.With(known), IsNewcomer: true}); got.Code != AwaitsVote {
			t.Errorf("with %d admissions: %v", len(known), got)
		}
	}
}

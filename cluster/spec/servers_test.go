package spec

import (
	"fmt"
	"testing"
)

func TestServersVoteOnceThereAreAny(t *testing.T) {
	const file = "cluster: shop\nmember_types: {server: {open: true, votes: true}, worker: {open: true}}\napplications: {a: {}}\ngroups: [{name: g, types: [worker], run: [a]}]\n"
	worker, server := Member{Type: "worker"}, Member{Type: "server"}
	for _, c := range []struct {
		named    string
		admitted map[string]Member
		want     string
	}{
		{"", map[string]Member{"w1": worker}, "[w1] 1"},
		{"", map[string]Member{"w1": worker, "s1": server, "s2": server}, "[s1 s2] 1"},
		{"members: {a1: {}, b1: {}}", map[string]Member{"w1": worker}, "[a1 b1] 2"},
		{"members: {a1: {}, b1: {type: server}}", map[string]Member{"s1": server, "s2": server}, "[b1 s1 s2] 3"},
	} {
		s, err := Parse([]byte(file + c.named))
		if err != nil {
			t.Fatal(err)
		}
		if s = s.With(c.admitted); fmt.Sprint(s.Candidates(), s.Voters()) != c.want {
			t.Errorf("%s with %v: %d of %v vote, want %s", c.named, c.admitted, s.Voters(), s.Candidates(), c.want)
		}
	}
	if _, err := Parse([]byte("cluster: shop\nmember_types: {a: {open: true, votes: true}, b: {open: true, votes: true}}")); fmt.Sprint(err) == "<nil>" {
		t.Error("two types vote")
	}
}

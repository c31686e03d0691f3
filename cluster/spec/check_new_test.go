package spec_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func withApplication(t *testing.T, application, group string) *spec.Spec {
	t.Helper()
	s, err := spec.Parse([]byte("{cluster: c, members: {a: {}, b: {}, c: {}}, applications: {x: {" + application + "}}, groups: [{name: g, " + group + "}]}"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestANewSpecificationMayNotRiskTwoActivesOrCommits(t *testing.T) {
	const container, moves = "command: [docker, run, x]", "run: [x]"
	const lowered = "postgres: {directory: /db, password_file: /pw, settings: {synchronous_commit: local}"
	harmless := withApplication(t, "command: [x]", moves)
	for _, c := range []struct{ application, group, want string }{
		{container, moves, `applications.x.command: "docker run": its service outlives it`},
		{container + ", stop: {command: [docker, stop, x]}", moves, "outlives"},
		{container + ", promote: [p], demote: [d]", moves, "outlives"},
		{container + ", on_stop: [docker, rm, -f, x]", moves, "<nil>"},
		{container + ", probe: {command: [p]}", moves, "<nil>"},
		{container, "each_member: [x]", "<nil>"},
		{container, "on: [a], run: [x]", "<nil>"},
		{"command: [kubectl, proxy]", moves, "<nil>"},
		{"command: [docker, logs, -f, x]", moves, "<nil>"},
		{lowered + "}", moves, "write synchronous: false"},
		{lowered + ", synchronous: false}", moves, "<nil>"},
	} {
		s := withApplication(t, c.application, c.group)
		for _, former := range []*spec.Spec{nil, harmless} {
			if got := fmt.Sprint(s.CheckNew(former)); !strings.Contains(got, c.want) {
				t.Errorf("%s in %s: got %s, want %s", c.application, c.group, got, c.want)
			}
		}
		stored, err := spec.ParseJSON(s.JSON())
		if err != nil || withApplication(t, c.application+", restarts: 9", c.group).CheckNew(stored) != nil {
			t.Errorf("%s: once it is stored, it does not open (%v), or holds up another change", c.application, err)
		}
	}
}

func TestPostgresIsSynchronousUnlessAFileOrAStoredSpecificationSaysOtherwise(t *testing.T) {
	file := func(field string) *spec.Spec {
		return withApplication(t, "postgres: {directory: /db, password_file: /pw"+field+"}", "pair: {active: [x]}")
	}
	unsaid, off := file(""), file(", synchronous: false")
	if !unsaid.Applications["x"].Postgres.IsSynchronous() || unsaid.Digest() != file(", synchronous: true").Digest() {
		t.Errorf("by default: %s", unsaid.JSON())
	}
	of08 := strings.Replace(string(off.JSON()), `,"synchronous":false`, "", 1)
	stored, err := spec.ParseJSON([]byte(of08))
	if err != nil || stored.Validate() != nil || string(stored.JSON()) != of08 || stored.Applications["x"].Postgres.IsSynchronous() {
		t.Fatalf("stored by 0.8: %v: %s", err, stored.JSON())
	}
	if got := fmt.Sprint(spec.Compare(stored, unsaid)); !strings.Contains(got, `"synchronous":true`) {
		t.Errorf("the difference is %s", got)
	}
	was, is := stored.Units().Groups()[0], off.Units().Groups()[0]
	told := func(s *spec.Spec) string { return fmt.Sprint(s.Applications["x"].Expanded().Env) }
	if was.Definition != is.Definition || was.Launch != is.Launch || told(stored) != told(off) || was.StartsAs(unsaid.Units().Groups()[0]) {
		t.Error("a restart must follow if the server becomes synchronous, and only then")
	}
	text, _ := stored.YAML()
	if again, err := spec.Parse(text); err != nil || again.Digest() != off.Digest() {
		t.Errorf("its YAML means something else: %v:\n%s", err, text)
	}
}

package program

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/spec"
)

type add struct {
	entity.Returns[int]
	N int
}

func counters(group string) *entity.Kind {
	return entity.Of(group, entity.OnCall(func(_ *entity.Entity, sum *int, a add) (int, error) {
		*sum += a.N
		return *sum, nil
	}))
}

func (p Program) try(t *testing.T, args ...string) (status int, stdout, stderr string) {
	var out, errs bytes.Buffer
	status = p.run(t.Context(), "tally", args, &out, &errs)
	return status, out.String(), errs.String()
}

// A change of this text is a new version for every cluster that runs without a file.
func TestTheDerivedSpecificationIsFrozen(t *testing.T) {
	const want = `cluster: staging
member_types:
  server: {open: true, votes: true}
  worker: {open: true, thin: true}
applications:
  "2024": {}
  mailer: {}
  "null": {}
groups:
  - {name: "2024", copies: 32, run: ["2024"]}
  - {name: mailer, run: [mailer]}
  - {name: "null", copies: 32, run: ["null"]}
`
	p := Program{Cluster: "tally", Entities: []*entity.Kind{counters("null"), counters("2024")}, Apps: app.Registry{"mailer": nil}}
	status, text, stderr := p.try(t, "--print-spec", "--cluster", "staging")
	if _, err := spec.Parse([]byte(text)); status != 0 || text != want+lenientLine || err != nil {
		t.Errorf("%d, %v, %s\n%s", status, err, stderr, text)
	}
}

func TestMistakesAreOneLineAndStartNothing(t *testing.T) {
	home := t.TempDir()
	t.Setenv("STATE_DIRECTORY", filepath.Join(home, "state"))
	file := func(name, members string) string {
		path := filepath.Join(home, name)
		text := "cluster: tally\n" + members + "\napplications: {sums: {}}\ngroups: [{name: sums, copies: 2, run: [sums]}]"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	named, two := file("named", `members: {a1: {addr: "127.0.0.1:1"}}`), file("two", "member_types: {a: {open: true}, b: {open: true}}")
	p := Program{Cluster: "tally", Entities: []*entity.Kind{counters("sums")}}
	for args, want := range map[string]string{
		"node":                              `takes no argument "node"; see tally --help`,
		"--tpye worker":                     "unknown flag: --tpye; see tally --help",
		"--type web":                        `"web"`,
		"--discovery etcd":                  `--discovery "etcd": want consul, local or static`,
		"--discovery local --bind :1":       "leave out --bind",
		"--discovery local -f " + named:     "has named members; give --name",
		"-f " + named:                       `"name" not set`,
		"-f " + named + " --name b1":        `--name "b1": not a member`,
		"-f " + two:                         "give --type, one of a, b",
		"-f " + home + "/none":              "no such file",
		"--print-spec -f " + two:            "give one of the two",
		"--cluster a/b":                     "derived from the program",
		"--cluster a/b --print-spec":        "derived from the program",
		"--name a1 --log-level loud":        `--log-level "loud"`,
		"--name a1 --memory --data " + home: "give one of the two",
		"--name a1 --join nowhere":          `--join "nowhere"`,
		"--name a1 --cluster x -f " + named: `the specification is of cluster "tally"`,
		"--consul 127.0.0.1:1":              "--consul needs --discovery consul",
		"--consul-token-file " + two:        "--consul-token-file needs --discovery consul",
	} {
		status, _, stderr := p.try(t, strings.Fields(args)...)
		if status != 2 || !strings.Contains(stderr, want) || strings.Count(stderr, "\n") != 1 || strings.HasPrefix(stderr, "tally: node:") {
			t.Errorf("%s: %d %q, want %q", args, status, stderr, want)
		}
	}
	if _, err := os.Stat(filepath.Join(home, "state")); err == nil {
		t.Error("a state directory was made")
	}
}

func TestMistakesInTheProgramPanic(t *testing.T) {
	withFlag := func(name string) func() {
		own := flag.NewFlagSet("", flag.ContinueOnError)
		own.Bool(name, false, "")
		return func() { Program{}.command("tally", own) }
	}
	for want, mistake := range map[string]func(){
		`flag "data"`:        withFlag("data"),
		`flag "f"`:           withFlag("f"),
		"Groups[0] is empty": func() { withGroups(Group{}).Registry() },
		`are named "b"`:      func() { withGroups(Pair("b", idle), Pool("b", 1, 0, idle)).Registry() },
		`"c" runs nil`:       func() { Pair[func() app.App]("c", nil) },
		`Pool("d", 0, 1,`:    func() { Pool("d", 0, 1, idle) },
		`Pool("d", 1, -1,`:   func() { Pool("d", 1, -1, idle) },
		"Entities[0] is nil": func() { Program{Entities: []*entity.Kind{nil}}.Registry() },
		`are named "a"`:      func() { Program{Entities: []*entity.Kind{counters("a")}, Apps: app.Registry{"a": nil}}.Registry() },
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("%s, wanted %q", got, want)
				}
			}()
			mistake()
		}()
	}
}

func TestWhatADerivedSpecificationMayReplace(t *testing.T) {
	former := Program{Entities: []*entity.Kind{counters("sums")}, Apps: app.Registry{"mailer": nil}}
	text := string(former.derived("tally"))
	next := Program{Entities: []*entity.Kind{counters("sums"), counters("more")}, Apps: former.Apps}
	for _, c := range []struct {
		current string
		next    Program
		want    string
	}{
		{text, next, "<nil>"},
		{text, Program{Entities: next.Entities}, "lacks the group mailer"},
		{text, Program{Entities: next.Entities[1:], Apps: former.Apps}, "lacks the group sums"},
		{strings.Replace(text, "32", "8", 1), next, "not derived"},
		{strings.Replace(text, "thin: true", "max: 7", 1), next, "not derived"},
		{text + "timing: {settle: 9s}", next, "not derived"},
	} {
		current, err := spec.Parse([]byte(c.current))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(c.next.mayReplace(current)); !strings.Contains(got, c.want) {
			t.Errorf("%s, want %q, over\n%s", got, c.want, c.current)
		}
	}
}

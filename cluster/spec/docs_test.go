package spec_test

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/gendac/gendac/cluster/spec"
)

func reference(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/reference/spec.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// fences returns what stands between the marks of the page's blocks of one kind.
func fences(page, kind string) (blocks []string) {
	for _, m := range regexp.MustCompile("(?s)```"+kind+"\n(.*?)```").FindAllStringSubmatch(page, -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

// TestTheReferenceIsTrue holds docs/reference/spec.md to what there is: its examples are valid and raise no warning, short forms become
// what it says, each default of the timing is named, and every test that it names exists.
func TestTheReferenceIsTrue(t *testing.T) {
	text := reference(t)
	var short []string
	whole := 0
	for _, example := range fences(text, "yaml") {
		if strings.HasPrefix(example, "- ") {
			short = append(short, example)
			continue
		}
		whole++
		s, err := spec.Parse([]byte(example))
		if err != nil {
			t.Errorf("%v in\n%s", err, example)
		} else if warnings := s.Lint(); len(warnings) > 0 {
			t.Errorf("%q about\n%s", warnings, example)
		}
	}
	if whole != 3 || len(short) < 14 || len(short)%2 != 0 {
		t.Errorf("%d whole examples, want 3; %d groups, want pairs of a short form and what it becomes", whole, len(short))
	}
	for pair := range slices.Chunk(short, 2) {
		if got := expanded(t, text, pair[0]); got != pair[len(pair)-1] {
			t.Errorf("%s becomes\n%s\nnot\n%s", pair[0], got, pair[len(pair)-1])
		}
	}
	d := spec.DefaultTiming()
	for field, value := range map[string]spec.Duration{
		"heartbeat": d.Heartbeat, "election": d.Election, "lease": d.Lease, "clock_margin": d.ClockMargin, "settle": d.Settle,
	} {
		if row := "| `" + field + "` | " + value.String() + " |"; !strings.Contains(text, row) {
			t.Errorf("no row %s", row)
		}
	}
	tests := regexp.MustCompile("`([a-z]+(?:_[a-z]+){2,}|Test[A-Za-z]+)`").FindAllStringSubmatch(text, -1)
	if len(tests) < 20 {
		t.Errorf("only %d claims name a test", len(tests))
	}
	for _, test := range tests {
		if field := strings.Contains(text, "\n| "+test[0]+" |"); !field && !testExists(t, test[1]) {
			t.Errorf("there is no test %s", test[1])
		}
	}
}

// expanded returns the general form of a group beside the members and applications of the page's first example.
func expanded(t *testing.T, page, group string) string {
	t.Helper()
	rest, _, _ := strings.Cut(fences(page, "yaml")[0], "groups:\n")
	s, err := spec.Parse([]byte(rest + "groups:\n" + group))
	if err != nil {
		t.Errorf("%v in\n%s", err, group)
		return ""
	}
	if warnings := s.Lint(); slices.ContainsFunc(warnings, func(w string) bool { return strings.HasPrefix(w, "groups:") }) {
		t.Errorf("%q about\n%s", warnings, group)
	}
	_, groups, _ := strings.Cut(written(t, s), "\ngroups:\n")
	return groups
}

// sections are the parts of the page that explain a type, and where the first example has a value of it.
var sections = []struct {
	title string
	is    reflect.Type
	at    []string
}{
	{"Top level", reflect.TypeFor[spec.Spec](), nil},
	{"`timing`", reflect.TypeFor[spec.Timing](), []string{"timing"}},
	{"`electorate`", reflect.TypeFor[spec.Electorate](), []string{"electorate"}},
	{"`members`", reflect.TypeFor[spec.Member](), []string{"members", "m1"}},
	{"`member_types`", reflect.TypeFor[spec.MemberType](), []string{"member_types", "worker"}},
	{"`applications`", reflect.TypeFor[spec.Application](), []string{"applications", "printer"}},
	{"`groups`", reflect.TypeFor[spec.Group](), []string{"groups", ""}},
}

// TestEveryFieldIsExplained: each field has a row with an example that is accepted, and an error that is given as it stands in invalidValues.
func TestEveryFieldIsExplained(t *testing.T) {
	text := reference(t)
	for _, section := range sections {
		_, part, _ := strings.Cut(text, "\n## "+section.title+"\n")
		part, _, _ = strings.Cut(part, "\n## ")
		rows := map[string]string{}
		for _, row := range regexp.MustCompile("(?m)^\\| `([a-z_.]+)` \\|.*\\| `([^|]*)` \\|$").FindAllStringSubmatch(part, -1) {
			rows[row[1]] = row[2]
			if err := parseWith(t, text, section.at, row[2]); err != nil {
				t.Errorf("%s: %s: %v", section.title, row[2], err)
			}
		}
		refused := invalidValues[section.title]
		for _, m := range regexp.MustCompile("(?m)^(\\S.*)\n    (.*)$").FindAllStringSubmatch(refused, -1) {
			if err := parseWith(t, text, section.at, m[1]); err == nil || err.Error() != "spec: "+m[2] {
				t.Errorf("%s: %s: got %v, not %s", section.title, m[1], err, m[2])
			}
		}
		for _, name := range fieldsOf(section.is) {
			if rows[name] == "" {
				t.Errorf("%s: no row with an example for %s", section.title, name)
			}
			if key := name[strings.LastIndex(name, ".")+1:]; !regexp.MustCompile(`(?m)^(\S.*\b)?` + key + `: .*\n    \S`).MatchString(refused) {
				t.Errorf("%s: invalidValues has no error for %s", section.title, name)
			}
		}
	}
}

// fieldsOf returns the names that a type has in YAML, those of a part as part.name.
func fieldsOf(of reflect.Type) (names []string) {
	for i := range of.NumField() {
		name, _, _ := strings.Cut(of.Field(i).Tag.Get("yaml"), ",")
		if name == "-" {
			continue
		}
		names = append(names, name)
		if part := of.Field(i).Type; part.Kind() == reflect.Pointer && part.Elem().Kind() == reflect.Struct {
			for _, inner := range fieldsOf(part.Elem()) {
				names = append(names, name+"."+inner)
			}
		}
	}
	return names
}

// parseWith puts fields into the page's first example, at the place that is named, and returns the error without its line.
func parseWith(t *testing.T, page string, at []string, fields string) error {
	t.Helper()
	var root, more map[string]any
	if err := errors.Join(yaml.Unmarshal([]byte(fences(page, "yaml")[0]), &root), yaml.Unmarshal([]byte("{"+fields+"}"), &more)); err != nil {
		t.Fatalf("%s: %v", fields, err)
	}
	place := root
	for _, name := range at {
		switch inner := place[name].(type) {
		case map[string]any:
			place = inner
		case []any:
			place = inner[0].(map[string]any)
		case nil:
			if name != "" {
				place[name] = map[string]any{}
				place = place[name].(map[string]any)
			}
		}
	}
	for name, value := range more {
		place[name] = value
	}
	text, err := yaml.Dump(root)
	if err != nil {
		t.Fatal(err)
	}
	_, err = spec.Parse(text)
	if e, ok := errors.AsType[*spec.Error](err); ok {
		e.Line = 0
	}
	return err
}

func testExists(t *testing.T, name string) bool {
	t.Helper()
	for _, dir := range []string{".", "../internal/control/planner", "../internal/control/agent", "../node", "../internal/assembly", "../internal/control/leader", "../gendactest", "../gendactest/internal/platform", "../internal/control/pacing", "../cmd/gendac", "../../actors/appctrl", "../../actors/plumbing/health", "../../actors/osproc"} {
		for _, transcripts := range []string{"testdata", "testdata/leader", "testdata/agent"} {
			if _, err := os.Stat(filepath.Join(dir, transcripts, name+".txt")); err == nil {
				return true
			}
		}
		paths, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			code, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(string(code), "func "+name+"(") {
				return true
			}
		}
	}
	return false
}

// TestTheGuidesSpecificationsAreRight: a reader may paste it.
func TestTheGuidesSpecificationsAreRight(t *testing.T) {
	daemon, err := os.ReadFile("../../docs/services/daemon.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := fences(string(daemon), "yaml")
	if len(blocks) != 1 {
		t.Fatalf("%d specifications, want 1", len(blocks))
	}
	for _, block := range blocks {
		s, err := spec.Parse([]byte(block))
		if err != nil {
			t.Fatal(err)
		}
		if warnings := s.Lint(); len(warnings) > 0 {
			t.Errorf("warnings: %q", warnings)
		}
	}
}

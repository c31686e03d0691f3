package gendactest

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
)

// FuzzParseScript: whatever is read can be written, and is read again as the same.
func FuzzParseScript(f *testing.F) {
	f.Add("seed 17\n2.5s kill m1 for 4s # dead\n\n0s clock m2 by -2s\n9s cut m1 m3 for 2s")
	f.Add("seed 1\n1s slow-disk active:till for 3s by 70ms\n1s crash standby:till")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := parseScript(text)
		if err != nil {
			return
		}
		if again, err := parseScript(s.String()); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%q became %q, %v", s, again, err)
		}
	})
}

func TestDrawnScriptsCanBeRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := draw(rapid.Uint64().Draw(t, "seed"), 30*time.Second, 3*time.Second, []string{"m1", "m2", "m3"}, []string{"till", "crew/2"})
		if again, err := parseScript(s.String()); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%q became %q, %v", s, again, err)
		}
	})
}

func TestDrawnOperationsCanBeReplayed(t *testing.T) {
	for _, site := range sites {
		what := parse(t, site)
		scripts, err := defaults([]Option{Operations(), Seeds(50)}).scripts(what, services())
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range scripts {
			if again, err := defaults([]Option{Replay(s.String())}).scripts(what, services()); err != nil || !reflect.DeepEqual(again[0], s) {
				t.Fatalf("%q became %q, %v", s, again, err)
			}
		}
	}
}

func TestBadScripts(t *testing.T) {
	for text, want := range map[string]string{
		"1s kill m1 for 2s":               `no line "seed NUMBER"`,
		"seed 1\n1s kill m1":              `line 2 of the script: "1s kill m1": kill needs 1 names, for TIME`,
		"seed 1\n1s explode m1 for 2s":    "no such fault",
		"seed 1\n-1s kill m1 for 2s":      "a time is from 0",
		"seed 1\n1s kill m1 for 2s by 3s": "and no more",
		"seed 1\n1s":                      "want TIME FAULT MEMBER",
		"seed x":                          "invalid syntax",
	} {
		if _, err := parseScript(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestAScriptNamesWhatThereIs(t *testing.T) {
	what := parse(t, pair)
	for line, fits := range map[string]bool{
		"1s kill m1 for 1s": true, "1s kill active:till for 1s": true, "1s mute active:till m2 for 1s": true, "1s switchover till": true, "1s crash standby:till": true,
		"1s kill m9 for 1s": false, "1s kill active:safe for 1s": false, "1s cut m1 active:till for 1s": false, "1s switchover m1": false, "1s crash m1": false,
		"1s clock active:till by 1s": false,
	} {
		s, err := parseScript("seed 1\n" + line)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.fits(what); (err == nil) != fits {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// TestShrinkLeavesWhatIsNeeded: a run fails if it has certain faults, and none of them can go.
func TestShrinkLeavesWhatIsNeeded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(0, 12).Draw(t, "faults")
		needed := rapid.SliceOfNDistinct(rapid.IntRange(0, 12), 0, 3, rapid.ID).Draw(t, "needed")
		needed = slices.DeleteFunc(needed, func(i int) bool { return i >= n })
		var all []fault
		for i := range n {
			all = append(all, fault{at: time.Duration(i)})
		}
		left := shrink(all, func(some []fault) bool {
			return !slices.ContainsFunc(needed, func(i int) bool {
				return !slices.ContainsFunc(some, func(f fault) bool { return f.at == time.Duration(i) })
			})
		})
		if len(left) != len(needed) {
			t.Errorf("%v is left of %d, and %v is needed", left, n, needed)
		}
	})
}

package spec_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

func TestAnchorsAndMergesMeanWhatIsWrittenOut(t *testing.T) {
	short, err := spec.Parse([]byte(`
x-slow: &slow {stop_timeout: 1d, start_timeout: 9s}
x-web: &web {<<: *slow, command: [web], start_timeout: 7s}
x-name: &first a
cluster: demo
members: {*first : {witness: False}, b: {}, w: {witness: TRUE}}
applications:
  one: *web
  two: {command: [two], <<: [*slow, *web], config: {x-kept: &all [a, b], "<<": 1}}
groups: [{name: g, on: *all, run: [one, two]}]`))
	if err != nil {
		t.Fatal(err)
	}
	long, err := spec.Parse([]byte(`
cluster: demo
members: {a: {}, b: {}, w: {witness: true}}
applications:
  one: {command: [web], stop_timeout: 24h, start_timeout: 7s}
  two: {command: [two], stop_timeout: 24h, start_timeout: 9s, config: {x-kept: [a, b], "<<": 1}}
groups: [{name: g, on: [a, b], run: [one, two]}]`))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := short.JSON(), long.JSON(); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAliasesExpandWithinABound(t *testing.T) {
	for _, level := range []string{"[%s]", "{<<: [%s]}"} {
		text := "x-0: &n0 {}\n"
		for i := range 12 {
			text += fmt.Sprintf("x-%d: &n%[1]d "+level+"\n", i+1, strings.Repeat(fmt.Sprintf("*n%d,", i), 10))
		}
		_, err := spec.Parse([]byte(text + "applications: {a: {config: {k: *n12}}}"))
		if got := fmt.Sprint(err); !strings.Contains(got, "applications.a.config.k") || !strings.Contains(got, "more than 16 MiB") {
			t.Errorf("%s: %v", level, err)
		}
	}
}

func TestADurationMayHaveDays(t *testing.T) {
	for text, hours := range map[string]time.Duration{"1d": 24, "1.5d": 36, "2d12h": 60, "d": 0, "1d0": 0, "1d-1h": 0, "1h1d": 0, "999999d": 0, "99999d2000000h": 0} {
		var d spec.Duration
		if err := d.UnmarshalText([]byte(text)); d.Std() != hours*time.Hour || (err != nil) != (hours == 0) {
			t.Errorf("%s: %v, %v; want %d hours", text, d, err, hours)
		}
	}
}

func TestANumberThatLosesDigitsIsWarnedOf(t *testing.T) {
	for value, read := range map[string]string{
		"01234": "668", "+4930": "4930", "1.10": "1.1", "123456789012345678901234": "1.2345678901234569e+23",
		`"01234"`: "", "0": "", "0.50": "", "1.0": "", "0x1F": "", "1234567890123456789": "",
	} {
		var want []string
		if read != "" {
			want = []string{"applications.a.config.zip: " + value + " is read as the number " + read + ": quote it to keep it as text (line 2)"}
		}
		if got := spec.LintYAML([]byte("applications:\n  a: {config: {zip: " + value + "}}")); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", value, got, want)
		}
	}
}

package spec_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/spec"
)

const twoMembers = "cluster: demo\nmembers: {a: {}, b: {}}\n"

func TestOtherSpellingsMeanTheSame(t *testing.T) {
	const file = "cluster: demo\nmembers: {a: {witness: %s}, w: {witness: %s}}\napplications: {d: {command: [d], stop_timeout: %s, limits: {memory: %s}}}\n%s"
	want, err := spec.Parse(fmt.Appendf(nil, file, "false", "true", "2m30s", "512MiB", ""))
	if err != nil {
		t.Fatal(err)
	}
	for _, typed := range [][]any{{"no", "yes", "2min30sec", "512M", "---\n"}, {"Off", "ON", "2.5min", "524288K", "---\n# the end\n---"}} {
		got, err := spec.Parse(fmt.Appendf(nil, file, typed...))
		if err != nil || !slices.Equal(got.JSON(), want.JSON()) {
			t.Errorf("%q: %v, %+v", typed, err, got)
		}
	}
	if err := new(spec.Duration).UnmarshalText([]byte("2mins")); err == nil {
		t.Error("2mins is accepted")
	}
}

func TestWhatWasProbablyNotMeantIsWarnedOf(t *testing.T) {
	for text, want := range map[string]string{
		"groups: [{name: g, members: [], pair: {active: [d]}}]": "groups[0].members: is empty, which means all members: name the candidates, or leave the field out (line 3)",
		"groups:\n- name: g\n  on:\n  run: [d]":                 "groups[0].on: is empty, which means all members: name the candidates, or leave the field out (line 5)",
		"applications: {d: {command: [d], env: {PORT:8080}}}":   `applications.d.env: "PORT:8080" is a key without a value: you probably mean "PORT: 8080" (line 3)`,
		"applications: {d: {config: {to: {limit=5}}}}":          `applications.d.config.to: "limit=5" is a key without a value: you probably mean "limit: 5" (line 3)`,
		`applications: {d: {command: ["/bin/sleep 100"]}}`:      `applications.d.command: "/bin/sleep 100" is taken for the name of one program: you probably mean [/bin/sleep, 100] (line 3)`,
		"groups: [{name: g, fence: [off now]}]":                 `groups[0].fence: "off now" is taken for the name of one program: you probably mean [off, now] (line 3)`,
		"applications:\n  d:\n    command:\n":                   "applications.d.command: is empty, so no program runs: write [PATH, ARGUMENT], or leave the field out (line 5)",
		"applications: {d: {vip: {address: 10.0.0.255/24}}}":    "applications.d.vip.address: 10.0.0.255 is the broadcast address of 10.0.0.0/24: choose the address of a host (line 3)",
		"applications: {d: {vip: {address: 10.0.0.64/26}}}":     "applications.d.vip.address: 10.0.0.64 is the address of the network itself: choose the address of a host (line 3)",

		"applications: {d: {vip: {address: 10.0.0.255/23}}}":                          "",
		"applications: {d: {vip: {address: 10.0.0.255}}}":                             "",
		"applications: {d: {command: null, config: {command: [a b], 'a:b': null}}}":   "",
		"applications: {d: {command: [sh, -c, 'sleep 1'], env: {URL: 'http://a:1'}}}": "",
	} {
		if got := strings.Join(spec.LintYAML([]byte(twoMembers+text)), "\n"); got != want {
			t.Errorf("%s:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestAFalseSpaceIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"cluster: demo\nmembers:\n\ta: {}\n":            "line 3 has a tab in its indentation",
		"cluster: demo\nmembers:\n  a: {}\n\tb: {}\n":   "line 4 has a tab in its indentation",
		"cluster:\u00a0demo\nmembers: {a: {}}\n":        "line 1 has a no-break space (U+00A0)",
		"cluster: demo\nmembers:\n\u00a0\u00a0a: {}\n":  "line 3 has a no-break space (U+00A0)",
		"cluster: demo\nmembers: {a: {},\u00a0b: {}}\n": "line 2 has a no-break space (U+00A0)",
		"cluster: demo\nmembers: {a: {},\u3000b: {}}\n": "line 2 has an unusual space (U+3000)",
	} {
		if _, err := spec.Parse([]byte(text)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestALargeTextIsRefusedInBoundedMemory(t *testing.T) {
	const config = twoMembers + "applications: {d: {config: {k: "
	longKeys := strings.Repeat("{"+strings.Repeat("k", 1000)+": ", 90)
	for want, text := range map[string]string{
		"more than 16 MiB":            config + "[" + strings.Repeat("1,", 10<<20) + "]}}}",
		"more than 1000000 values":    config + "[" + strings.Repeat("1,", 4<<20) + "]}}}",
		"nested more than 100 deep":   config + strings.Repeat("[", 9990) + strings.Repeat("]", 9990) + "}}}",
		"many values under long keys": config + longKeys + "[" + strings.Repeat("1,", 20_000) + "]" + strings.Repeat("}", 93),
	} {
		input := []byte(text)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := spec.Parse(input)
		runtime.ReadMemStats(&after)
		if mib := (after.TotalAlloc - before.TotalAlloc) >> 20; !strings.Contains(fmt.Sprint(err), want) || mib > 400 {
			t.Errorf("%.200v, %d MiB; want %s", err, mib, want)
		}
	}
}

func TestAHundredThousandGroupsAreWithinTheLimits(t *testing.T) {
	long.Test(t)
	if testing.Short() {
		return // one goroutine, and slow under the race detector
	}
	text := []byte(twoMembers + "applications: {d: {}}\ngroups:\n")
	for i := range 100_000 {
		text = fmt.Appendf(text, "- {name: g%d, run: [d], standby: 1}\n", i)
	}
	if _, err := spec.Parse(text); err != nil {
		t.Error(err)
	}
}

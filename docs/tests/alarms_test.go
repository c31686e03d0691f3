package tests

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
)

var (
	alarmRow      = regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| (\\w+) \\| .+ \\| .+ \\|$")
	alarmConstant = regexp.MustCompile(`(?m)^\tAlarm\w+ += "([a-z-]+)"`)
	// An alarm with a name and a severity of its own, or whose name is a literal.
	undeclaredAlarm = regexp.MustCompile(`Severity: +(\w+\.)?(Critical|Warning|Notice),\s+Name:|Alarm\{[^}]*Name: +"|\braise\("`)
	alarmSelector   = regexp.MustCompile(`gendac_alarm\{[^}]*\bname(=|=~|!~)"([^"]+)"([^}]*)\}`)
)

// TestEveryAlarmIsDocumented with its severity, and the page names no other.
func TestEveryAlarmIsDocumented(t *testing.T) {
	declared := map[string]string{}
	for _, kind := range model.AlarmKinds() {
		declared[kind.Name] = kind.Severity
	}
	for _, row := range alarmRow.FindAllStringSubmatch(readFile(t, "operate/alarms.md"), -1) {
		if name, severity := row[1], row[2]; declared[name] != severity {
			t.Errorf("%s: alarms.md says %s, the code %q", name, severity, declared[name])
		}
		delete(declared, row[1])
	}
	for name, severity := range declared {
		t.Errorf("alarms.md has no row for %q (%s)", name, severity)
	}
}

func TestEveryAlarmIsDeclaredOnce(t *testing.T) {
	long.Test(t)
	var named []string
	for _, m := range alarmConstant.FindAllStringSubmatch(readFile(t, "../cluster/model/alarm.go"), -1) {
		named = append(named, m[1])
	}
	slices.Sort(named)
	if declared := alarmNames(func(model.AlarmKind) bool { return true }); !slices.Equal(named, declared) {
		t.Errorf("the names are\n%v, and the table has\n%v", named, declared)
	}
	forEachSource(t, func(path, text string) {
		product := strings.HasPrefix(path, "../cluster/") && strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if found := undeclaredAlarm.FindString(text); product && found != "" {
			t.Errorf("%s has %q: declare the alarm in cluster/model/alarm.go", path, found)
		}
	})
}

// A selector of several names stands for the units that are down, or for all alarms without a rule of their own.
func TestAlertsAndDashboardFollowTheTableOfAlarms(t *testing.T) {
	down := alarmNames(func(k model.AlarmKind) bool { return k.UnitDown })
	withRule := alarmNames(func(k model.AlarmKind) bool { return k.UnitDown || k.Name == model.AlarmRedundancyLost })
	for file, selectors := range map[string]int{"observability/alerts.yml": 4, "observability/dashboard.json": 1} {
		found := alarmSelector.FindAllStringSubmatch(strings.ReplaceAll(readFile(t, file), `\"`, `"`), -1)
		if len(found) != selectors {
			t.Errorf("%s selects alarms by name %d times, not %d", file, len(found), selectors)
		}
		for _, m := range found {
			if m[1] == "=" && m[2] == model.AlarmCrashLoop { // it bridges the scrapes that find no leader
				continue
			}
			want := map[string][]string{"=": {model.AlarmRedundancyLost}, "=~": down, "!~": withRule}[m[1]]
			if got := slices.Sorted(strings.SplitSeq(m[2], "|")); !slices.Equal(got, want) {
				t.Errorf("%s: %s must name %s", file, m[0], strings.Join(want, "|"))
			}
			if m[1] == "=~" && !strings.Contains(m[3], `running!="true"`) {
				t.Errorf("%s: %s counts units that run", file, m[0])
			}
		}
	}
}

func alarmNames(has func(model.AlarmKind) bool) (names []string) {
	for _, kind := range model.AlarmKinds() {
		if has(kind) {
			names = append(names, kind.Name)
		}
	}
	slices.Sort(names)
	return names
}

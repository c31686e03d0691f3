package docs

import (
	"regexp"
	"strings"
	"testing"
)

var (
	alarmRow       = regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| (\\w+) \\| .+ \\| .+ \\|$")
	stringConstant = regexp.MustCompile(`([A-Z]\w*) += "([a-z-]+)"`)
	advisedAlarm   = regexp.MustCompile(`(?m)^\t\w+\.(\w+): +\{admin\.(Critical|Warning|Notice),`)
	literalAlarm   = regexp.MustCompile(`Severity: +(?:admin\.)?(Critical|Warning|Notice),\s+Name: +(?:admin\.)?([^,]+),`)
	passedAlarm    = regexp.MustCompile(`(?m)^\t\t(?:raise\(|\{)"([a-z-]+)", `)
)

// TestEveryAlarmIsDocumented with its severity, and the page names no other.
func TestEveryAlarmIsDocumented(t *testing.T) {
	raised := namedAlarms(t)
	if len(raised) < 30 {
		t.Fatalf("only %d alarms were found in the code", len(raised))
	}
	for _, row := range alarmRow.FindAllStringSubmatch(readFile(t, "alarms.md"), -1) {
		if name, severity := row[1], row[2]; !strings.EqualFold(raised[name], severity) {
			t.Errorf("%s: alarms.md says %s, the code %q", name, severity, raised[name])
		}
		delete(raised, row[1])
	}
	for name, severity := range raised {
		t.Errorf("alarms.md has no row for %q (%s)", name, severity)
	}
}

// namedAlarms returns severities by name, from the table of the leader's alarms and from the literals of admin.Alarm.
func namedAlarms(t *testing.T) map[string]string {
	t.Helper()
	sources, constants, raised := map[string]string{}, map[string]string{}, map[string]string{}
	forEachSource(t, func(path, text string) {
		if strings.HasPrefix(path, "../cluster/") && strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go") && strings.Contains(strings.ToLower(text), "alarm") {
			sources[path] = text
			for _, m := range stringConstant.FindAllStringSubmatch(text, -1) {
				constants[m[1]] = m[2]
			}
		}
	})
	for path, text := range sources {
		for _, m := range advisedAlarm.FindAllStringSubmatch(text, -1) {
			raised[constants[m[1]]] = m[2]
		}
		for _, m := range literalAlarm.FindAllStringSubmatch(text, -1) {
			switch severity, name := m[1], m[2]; {
			case name[0] == '"':
				raised[strings.Trim(name, `"`)] = severity
			case constants[name] != "":
				raised[constants[name]] = severity
			case passedAlarm.MatchString(text): // a variable, set by calls or a table in the same file
				for _, passed := range passedAlarm.FindAllStringSubmatch(text, -1) {
					raised[passed[1]] = severity
				}
			default:
				t.Errorf("%s: cannot tell which alarm %s is", path, name)
			}
		}
	}
	return raised
}

//go:build process

package main

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

const shipped = "../../../docs/observability/"

func prometheusTool(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	return exec.Command(rig.Tool(t, name, "prometheus"), args...)
}

func TestPromtoolPassesEveryAlertRule(t *testing.T) {
	if out, err := prometheusTool(t, "promtool", "test", "rules", shipped+"alerts_test.yml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	rules := regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(rig.Read(t, shipped, "alerts.yml"), -1)
	if len(rules) != 17 {
		t.Errorf("%d rules, and the documents say 17", len(rules))
	}
	for _, rule := range rules {
		if !strings.Contains(rig.Read(t, shipped, "alerts_test.yml"), `alertname="`+rule[1]+`"`) || !strings.Contains(rig.Read(t, shipped, "../operate/observability.md"), rule[1]) {
			t.Errorf("%s lacks a test, or its row in observability.md", rule[1])
		}
	}
}

// A prometheus is the address of a real one. It has the shipped rules, which fire without their waits.
type prometheus string

func startPrometheus(t *testing.T, targets []string) prometheus {
	t.Helper()
	rules := write(t, regexp.MustCompile(`(?m)^ +for: .*\n`).ReplaceAllString(rig.Read(t, shipped, "alerts.yml"), ""))
	config := write(t, fmt.Sprintf(`
global: {scrape_interval: 500ms, evaluation_interval: 250ms}
rule_files: [%q]
scrape_configs: [{job_name: gendac, honor_labels: true, static_configs: [{targets: ["%s"]}]}]
`, rules, strings.Join(targets, `", "`)))
	addr := rig.Addr(t)
	cmd := prometheusTool(t, "prometheus", "--config.file", config, "--storage.tsdb.path", t.TempDir(), "--web.listen-address", addr, "--log.level", "warn")
	server := rig.Start(t, cmd)
	t.Cleanup(func() {
		if server.Kill(); strings.Contains(server.Log.String(), "template") {
			t.Error("prometheus complains of a template")
		}
	})
	return prometheus(addr)
}

// query returns the values that a label has in the result, sorted, each once.
func (p prometheus) query(expr, label string) (values []string, err error) {
	body, err := rig.Get("http://"+string(p)+"/api/v1/query?query="+url.QueryEscape(expr), 30*time.Second)
	if err != nil {
		return nil, err
	}
	var answer struct {
		Data struct {
			Result []struct{ Metric map[string]string }
		}
	}
	err = json.Unmarshal([]byte(body), &answer)
	for _, series := range answer.Data.Result {
		values = append(values, series.Metric[label])
	}
	slices.Sort(values)
	return slices.Compact(values), err
}

// finds waits until a query has a result.
func (p prometheus) finds(t *testing.T, expr string) {
	t.Helper()
	ample.Await(t, "a result of "+expr, func() (any, bool) {
		found, err := p.query(expr, "")
		return err, len(found) > 0
	})
}

// fires waits until exactly these alerts fire, apart from those that a busy machine causes.
func (p prometheus) fires(t *testing.T, want string) {
	t.Helper()
	ample.Await(t, "the alerts "+want, func() (any, bool) {
		names, err := p.query(`ALERTS{alertstate="firing", alertname!~"GendacLeaseMarginLow|GendacSlowFsync|GendacFlapping"}`, "alertname")
		return []any{names, err}, err == nil && strings.ReplaceAll(strings.Join(names, " "), "Gendac", "") == want
	})
}

// fillsDashboard waits until each query of the dashboard has a result.
func (p prometheus) fillsDashboard(t *testing.T) {
	t.Helper()
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal([]byte(rig.Read(t, shipped, "dashboard.json")), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("no panels (%v)", err)
	}
	variables := strings.NewReplacer("$cluster", "demo", "$__rate_interval", "10m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			p.finds(t, "last_over_time(("+variables.Replace(target.Expr)+")[5m:250ms])")
		}
	}
}

//go:build process

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

const shipped = "../../../docs/observability/"

func prometheusTool(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	if _, err := exec.LookPath(name); err != nil && os.Getenv("CI") != "true" {
		t.Skipf("%v; on Debian: apt-get install prometheus", err)
	}
	return exec.Command(name, args...)
}

func readShipped(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(shipped + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestPromtoolPassesEveryAlertRule(t *testing.T) {
	if out, err := prometheusTool(t, "promtool", "test", "rules", shipped+"alerts_test.yml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	rules := regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(readShipped(t, "alerts.yml"), -1)
	if len(rules) != 17 {
		t.Errorf("%d rules, and the documents say 17", len(rules))
	}
	for _, rule := range rules {
		if !strings.Contains(readShipped(t, "alerts_test.yml"), `alertname="`+rule[1]+`"`) || !strings.Contains(readShipped(t, "../observability.md"), rule[1]) {
			t.Errorf("%s lacks a test, or its row in observability.md", rule[1])
		}
	}
}

// until calls wrong until it returns nothing.
func until(t *testing.T, wrong func() string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if what := wrong(); what == "" {
			return
		} else if time.Now().After(deadline) {
			t.Fatal(what)
		}
	}
}

func download(address string) ([]byte, error) {
	answer, err := (&http.Client{Timeout: 30 * time.Second}).Get(address)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", answer.Status, body)
	}
	return body, err
}

// A prometheus is the address of a real one. It has the shipped rules, which fire without their waits.
type prometheus string

func startPrometheus(t *testing.T, targets []string) prometheus {
	t.Helper()
	rules := write(t, regexp.MustCompile(`(?m)^ +for: .*\n`).ReplaceAllString(readShipped(t, "alerts.yml"), ""))
	config := write(t, fmt.Sprintf(`
global: {scrape_interval: 500ms, evaluation_interval: 250ms}
rule_files: [%q]
scrape_configs: [{job_name: gendac, honor_labels: true, static_configs: [{targets: ["%s"]}]}]
`, rules, strings.Join(targets, `", "`)))
	addr := closed(t)
	cmd := prometheusTool(t, "prometheus", "--config.file", config, "--storage.tsdb.path", t.TempDir(), "--web.listen-address", addr, "--log.level", "warn")
	var log bytes.Buffer
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() || strings.Contains(log.String(), "template") {
			t.Errorf("prometheus:\n%s", &log)
		}
	})
	return prometheus(addr)
}

// query returns the values that a label has in the result, sorted, each once.
func (p prometheus) query(expr, label string) (values []string, err error) {
	body, err := download("http://" + string(p) + "/api/v1/query?query=" + url.QueryEscape(expr))
	if err != nil {
		return nil, err
	}
	var answer struct {
		Data struct {
			Result []struct{ Metric map[string]string }
		}
	}
	err = json.Unmarshal(body, &answer)
	for _, series := range answer.Data.Result {
		values = append(values, series.Metric[label])
	}
	slices.Sort(values)
	return slices.Compact(values), err
}

// finds waits until a query has a result.
func (p prometheus) finds(t *testing.T, expr string) {
	t.Helper()
	until(t, func() string {
		if found, err := p.query(expr, ""); len(found) == 0 {
			return fmt.Sprintf("no result of %s (%v)", expr, err)
		}
		return ""
	})
}

// fires waits until exactly these alerts fire, apart from those that a busy machine causes.
func (p prometheus) fires(t *testing.T, want string) {
	t.Helper()
	until(t, func() string {
		names, err := p.query(`ALERTS{alertstate="firing", alertname!~"GendacLeaseMarginLow|GendacSlowFsync|GendacFlapping"}`, "alertname")
		if got := strings.ReplaceAll(strings.Join(names, " "), "Gendac", ""); err != nil || got != want {
			return fmt.Sprintf("alerts %q, want %q (%v)", got, want, err)
		}
		return ""
	})
}

// fillsDashboard waits until each query of the dashboard has a result.
func (p prometheus) fillsDashboard(t *testing.T) {
	t.Helper()
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal([]byte(readShipped(t, "dashboard.json")), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("no panels (%v)", err)
	}
	variables := strings.NewReplacer("$cluster", "demo", "$__rate_interval", "10m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			p.finds(t, "last_over_time(("+variables.Replace(target.Expr)+")[5m:250ms])")
		}
	}
}

//go:build process

package node

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/telemetry/export"
	"github.com/gendac/gendac/gdict"
)

// One member raises every kind while the dictionary is full. Another shows each, and its metrics fire the shipped rules.
func TestEveryKindOfAlarmReachesStatusPageMetricAndAlert(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	exporter, err := export.Start(export.Config{Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = exporter.Close(context.Background()) }()
	for _, name := range []string{"a1", "b1", "w1"} {
		cfg := c.config(name)
		cfg.Admin, cfg.MaxDictionary = "127.0.0.1:0", leastDictionary
		if name == "w1" {
			cfg.Telemetry = exporter.Providers()
		}
		if c.nodes[name], err = Start(cfg); err != nil {
			t.Fatal(err)
		}
	}
	c.eventually("the pair is complete", c.settled("w1", "a1", "b1"))
	var full error
	for i := 0; full == nil; i++ {
		_, full = c.nodes["b1"].Dict().Store(amply(t), fmt.Sprint(i), make([]byte, gdict.DefaultMaxValue))
	}
	var isOver atomic.Bool
	textOf := func(kind model.AlarmKind) string { return kind.Name + ": raised for a test" }
	c.nodes["a1"].AddAlarms(func() (alarms []admin.Alarm) {
		for _, kind := range model.AlarmKinds() {
			if !isOver.Load() {
				alarms = append(alarms, admin.Alarm{Name: kind.Name, Unit: "pair", Text: textOf(kind)}.Declared())
			}
		}
		return alarms
	})
	w1 := c.nodes["w1"]
	isShown := func() bool { return strings.Contains(strings.Join(w1.Status().Alarms, "\n"), "raised for a test") }
	c.eventually("w1 hears of them", isShown)

	status, page := w1.Status().Alarms, rig.Must(rig.Get("http://"+w1.Admin()+admin.UIPath+"?alarms=all", 30*time.Second))
	metrics := rig.Must(rig.Get("http://"+exporter.Addr()+"/metrics", 30*time.Second))
	var scraped []string
	for _, kind := range model.AlarmKinds() {
		text := textOf(kind) + " (on a1)"
		series := regexp.MustCompile(`gendac_alarm\{[^}]*group="pair"[^}]*name="` + kind.Name + `"[^}]*severity="` + kind.Severity + `"[^}]*\}`).FindString(metrics)
		if !slices.Contains(status, text) || !strings.Contains(page, text) || series == "" {
			t.Errorf("%s: in the status: %t, on the page: %t, as a metric: %q", kind.Name, slices.Contains(status, text), strings.Contains(page, text), series)
		}
		scraped = append(scraped, series)
	}
	if strings.Contains(page, "No alarm needs you") {
		t.Error("the page says that no alarm needs anybody")
	}
	firesShippedRules(t, scraped)

	isOver.Store(true)
	c.eventually("they end on w1", func() bool { return !isShown() })
}

// firesShippedRules has promtool judge one series for each kind of alarm, alone: it fires an alert of its severity, unless it is a notice.
func firesShippedRules(t *testing.T, series []string) {
	t.Helper()
	promtool, rules := rig.Tool(t, "promtool", "prometheus"), rig.Must(filepath.Abs("../../docs/observability/alerts.yml"))
	text := fmt.Sprintf("rule_files: [%q]\ntests:\n", rules)
	for i, kind := range model.AlarmKinds() {
		want := fmt.Sprintf(`[{value: 1, labels: '{severity="%s"}'}]`, kind.Severity)
		if kind.Severity == model.Notice {
			want = "[]"
		}
		text += fmt.Sprintf(`  - name: %s
    interval: 1m
    input_series: [{series: '%s', values: 1x6}]
    promql_expr_test: [{eval_time: 6m, expr: 'count by (severity) (ALERTS{alertstate="firing"})', exp_samples: %s}]
`, kind.Name, series[i], want)
	}
	rig.Run(t, promtool, "test", "rules", rig.Write(t, t.TempDir(), "kinds.yml", text, 0o600))
}

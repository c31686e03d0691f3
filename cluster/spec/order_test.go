package spec_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const stackParts = `
cluster: c
members: {a: {}, b: {}, c: {}}
applications:
  fs: {ocf: heartbeat:Filesystem, stop_timeout: 30s}
  addr: {ocf: heartbeat:IPaddr2, check: {interval: 10s, timeout: 20s}}
  web: {systemd: nginx}
  hook: {command: [d], on_lost: [release], stop_timeout: 7s}
  lax: {command: [d], on_stop: [release], on_stop_failure: continue}
  held: {on_stop_failure: hold, stop_timeout: 9s}
  code: {stop_timeout: 2s}
  plain: {command: [d]}
  probed: {command: [d], probe: {command: [state]}}
  ip: {vip: {address: 192.0.2.1}}
  cache: {redis: {directory: /var/lib/cache, password_file: /etc/cache}}
groups: [{name: g, %s}]
`

func stackOf(t *testing.T, group string) (*spec.Spec, *spec.Rules) {
	t.Helper()
	s, err := spec.Parse(fmt.Appendf(nil, stackParts, group))
	if err != nil {
		t.Fatal(err)
	}
	return s, s.Units().All[0].Rules
}

func TestOnlyWhatOutlivesAKillHasAReleaseTime(t *testing.T) {
	for group, want := range map[string]string{
		"run: [plain, ip, cache, code, lax]":          "0s",
		"run: [plain, ip, code], ordered: true":       "0s",
		"run: [hook]":                                 "7s",
		"run: [probed]":                               "1s",
		"run: [held]":                                 "9s",
		"run: [web]":                                  "20s",
		"run: [fs, web, hook]":                        "30s",
		"run: [fs, web, hook], ordered: true":         "58s",
		"run: [plain, hook, code, ip], ordered: true": "10s",
	} {
		s, rules := stackOf(t, group)
		if got := rules.Release(func(name string) spec.Application { return s.Applications[name] }); got.String() != want {
			t.Errorf("%s: %v, want %s", group, got, want)
		}
	}
}

func TestTheOrderIsPartOfAnOrderedDefinition(t *testing.T) {
	of := func(group string) model.Definition {
		_, rules := stackOf(t, group)
		return rules.Definition
	}
	unordered, ordered := of("run: [fs, ip]"), of("run: [fs, ip], ordered: true")
	if unordered != of("run: [ip, fs], ordered: false") || ordered == unordered || ordered == of("run: [ip, fs], ordered: true") {
		t.Error("a change of the order must restart an ordered unit, and no other")
	}
}

func TestAStackThatSaysNothingOfItsOrderIsAWarning(t *testing.T) {
	for _, c := range []struct {
		group, text string
		warns       bool
	}{
		{"run: [fs, web]", "say ordered: true", true},
		{"run: [fs, web], ordered: false", "say ordered: true", false},
		{"run: [fs, plain]", "say ordered: true", false},
		{"run: [fs], fence: [off, '${host}']", "${host} is not replaced", true},
		{"run: [fs], fence: [off, '${member}']", "is not replaced", false},
	} {
		s, _ := stackOf(t, c.group)
		if got := strings.Join(s.Lint(), "\n"); strings.Contains(got, c.text) != c.warns {
			t.Errorf("%s:\n%s", c.group, got)
		}
	}
}

func TestAnAgentsAdviceOnlyLengthensDefaults(t *testing.T) {
	s, _ := stackOf(t, "run: [fs]")
	fs := s.Applications["fs"]
	got := fs.ExpandedWith(model.Timeouts{Start: time.Minute, Stop: time.Minute, Monitor: 40 * time.Second})
	if text := fmt.Sprint(got.StartTimeout.Std(), got.StopTimeout.Std(), got.Check.Timeout.Std()); text != "1m0s 30s 40s" {
		t.Errorf("start, stop and monitor have %s", text)
	}
	if fmt.Sprint(got.Env) != fmt.Sprint(fs.Expanded().Env) || fs.Advised(model.Timeouts{Start: time.Second}).StartTimeout != fs.StartTimeout {
		t.Error("advice has changed the environment, or shortened a timeout")
	}
}

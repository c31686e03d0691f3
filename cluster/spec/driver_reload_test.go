package spec_test

import (
	"maps"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

func TestOnlySettingsThatPostgresCannotReloadNeedANewStart(t *testing.T) {
	parse := func(fields string) (*spec.Rules, spec.Application) {
		s, err := spec.Parse([]byte("cluster: c\nmembers: {a: {}, b: {}}\ngroups: [{name: db, members: [a, b], pair: {active: [db]}}]\n" +
			"applications: {db: {postgres: {directory: /db, password_file: /pw, " + fields + "}}}"))
		if err != nil {
			t.Fatal(err)
		}
		return s.Units().All[0].Rules, s.Applications["db"]
	}
	rules, before := parse("settings: {work_mem: 4MB, shared_buffers: 1GB}")
	for fields, reloads := range map[string]bool{
		"settings: {work_mem: 8MB, shared_buffers: 1GB}":               true,
		"settings: {shared_buffers: 1GB}, hba: [host all all all md5]": true,
		"settings: {work_mem: 4MB, shared_buffers: 2GB}":               false,
		"settings: {work_mem: 4MB, shared_buffers: 1GB}, port: 5433":   false,
	} {
		next, after := parse(fields)
		adopted := maps.Equal(before.Expanded().LaunchEnv(), after.Expanded().LaunchEnv())
		told := before.Reloaded() != after.Reloaded()
		if next.StartsAs(rules) != reloads || adopted != reloads || told != reloads {
			t.Errorf("%s: goes on %v, is adopted %v, is told %v; want %v", fields, next.StartsAs(rules), adopted, told, reloads)
		}
		if next.Definition.Starts() == rules.Definition.Starts() {
			t.Errorf("%s: an earlier release would not see the change", fields)
		}
	}
}

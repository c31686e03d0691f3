//go:build process && linux

package main

import (
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/gendac/gendac/bench/rig"
)

// awaitActive waits until the group of the manifests runs on a member whose name matches, and returns that name.
func awaitActive(asked *space, name string) string {
	asked.t.Helper()
	return asked.await(`(?m)^events +(`+name+`) .* running `, "gendac", "status")
}

func TestTheComposeFileRunsAndAGuardOutlivesItsMember(t *testing.T) {
	t.Parallel()
	var file struct {
		Services map[string]struct {
			Image            string
			Command, Volumes []string
			Healthcheck      struct{ Test []string }
		}
	}
	rig.Check(t, yaml.Unmarshal(built(t)["compose/compose.yaml"], &file))
	members := map[string]*space{}
	for name, s := range file.Services {
		mount := strings.Split(s.Volumes[0], ":")
		files := artifacts{mount[1]: slices.Concat(built(t)[path.Join("compose", mount[0])], []byte(longLease))}
		env := secretOf(t, "compose/compose.yaml", `GENDAC_SECRET: \$`)
		members[name] = container{image: s.Image, args: s.Command, env: env, files: files}.unpack(t, hostsFile(1, "a1", "b1", "w1"))()
	}
	for name, s := range file.Services {
		members[name].await("ready", s.Healthcheck.Test[1:]...)
	}
	members["w1"].await("done", "gendac", "move", "events", "a1")
	awaitActive(members["w1"], "a1")

	_, err := output("", nil, "sh", "-c", fmt.Sprintf(`kill -KILL $(grep -ls '^PPid:.%d$' /proc/[0-9]*/status | cut -d/ -f3)`, members["a1"].first.Process.Pid))
	rig.Check(t, err)
	awaitActive(members["w1"], "b1")
	if status := members["a1"].first.Exit(patience.Within); status != 128+9 {
		t.Errorf("the container of a killed member has the exit status %d", status)
	}

	_, err = members["w1"].exec(slices.Concat(entrypoints["gendac-witness"], file.Services["b1"].Command[1:])...)
	if err == nil || !strings.Contains(err.Error(), `"b1" is no witness`) {
		t.Errorf("the witness image as b1: %v", err)
	}
}

func TestTheCommandLineOfTheNomadJobMakesACluster(t *testing.T) {
	t.Parallel()
	field := func(pattern string) string {
		match := regexp.MustCompile(pattern).FindSubmatch(built(t)["nomad/gendac.nomad.hcl"])
		if match == nil {
			t.Fatalf("the job has no %s", pattern)
		}
		return string(match[1])
	}
	var last *space
	for _, name := range []string{"a1", "b1", "w1"} {
		c := container{image: field(`default = "(.*)"`), files: artifacts{field(`destination = "(local.*)"`): built(t)["nomad/"+field(`file\("(.*)"\)`)]}}
		rig.Check(t, json.Unmarshal([]byte(strings.NewReplacer("${meta.gendac_member}", name, "${NOMAD_PORT_admin}", "0").Replace(field(`args += concat\((.*\])`))), &c.args))
		c.env = secretOf(t, "nomad/gendac.nomad.hcl", inNomad)
		last = c.unpack(t, hostsFile(2, "a1.example.net", "b1.example.net", "w1.example.net"))()
	}
	awaitActive(last, "a1|b1")
}

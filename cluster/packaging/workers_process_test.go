//go:build process && linux

package main

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// replacesItsFounder runs two containers of an open type, and stops the first. These containers have no Consul, so --bootstrap and --join take
// its place.
func replacesItsFounder(t *testing.T, network int, worker func(name, ip string) container) {
	t.Helper()
	var workers []*space
	for i, how := range []string{"--bootstrap", "--join=" + address(network, 0) + ":7100"} {
		c := worker(fmt.Sprintf("w%d", i), address(network, i))
		c.args = slices.Concat(c.args, []string{"--discovery=static", how})
		workers = append(workers, c.unpack(t, "")())
		workers[i].await("ready", "gendac", "ready")
	}
	awaitActive(workers[1], "w0|w1")
	must(t, workers[0].first.Process.Signal(syscall.SIGTERM))
	if status := workers[0].exit(); status != 0 {
		t.Errorf("exit status %d after SIGTERM", status)
	}
	awaitActive(workers[1], "w1")
}

func TestThePodsOfTheDeploymentAreAdmitted(t *testing.T) {
	t.Parallel()
	o, err := decode(string(built(t)["kubernetes/deployment.yaml"]))
	must(t, err)
	template := o.workers.Spec.Template.Spec.Containers[0]
	replacesItsFounder(t, 8, func(name, ip string) container {
		fields := map[string]string{"metadata.name": name, "status.podIP": ip, "status.hostIP": ip, "spec.nodeName": "node-" + name}
		args := strings.Join(template.Args, "\n")
		for _, v := range template.Env {
			args = strings.ReplaceAll(args, "$("+v.Name+")", fields[v.ValueFrom.FieldRef.FieldPath])
		}
		files := artifacts{template.VolumeMounts[0].MountPath + "/cluster.yaml": []byte(o.config.Data["cluster.yaml"])}
		return container{image: template.Image, args: strings.Split(args, "\n"), files: files}
	})
}

func TestTheAllocationsOfTheNomadJobAreAdmitted(t *testing.T) {
	t.Parallel()
	field := func(pattern string) string {
		match := regexp.MustCompile(pattern).FindSubmatch(built(t)["nomad/workers.nomad.hcl"])
		if match == nil {
			t.Fatalf("the job has no %s", pattern)
		}
		return string(match[1])
	}
	replacesItsFounder(t, 9, func(name, ip string) container {
		c := container{image: field(`default = "(.*)"`), files: artifacts{field(`destination = "(local.*)"`): built(t)["nomad/"+field(`file\("(.*)"\)`)]}}
		values := strings.NewReplacer(
			"${NOMAD_SHORT_ALLOC_ID}", name, "${NOMAD_ADDR_members}", ip+":7100", "${node.unique.id}", name, "${NOMAD_PORT_admin}", "0",
			"/alloc/data", "/var/lib/gendac", // which Nomad mounts
		)
		must(t, json.Unmarshal([]byte(values.Replace(field(`args += (.*)`))), &c.args))
		return c
	})
}

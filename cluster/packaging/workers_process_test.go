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

	"github.com/gendac/gendac/bench/rig"
)

// replacesItsWorker runs a server and a worker, and replaces the worker by one of another revision. These containers have no Consul, so
// gendac bootstrap and --join take its place.
func replacesItsWorker(t *testing.T, network int, containerOf func(openType, name, ip string) container) {
	t.Helper()
	start := func(i int, openType string, flags ...string) *space {
		c := containerOf(openType, fmt.Sprintf("w%d", i), address(network, i))
		c.args = slices.Concat(c.args, []string{"--discovery=static"}, flags)
		s := c.unpack(t, "")()
		if openType == "server" {
			s.await("has founded the cluster", "gendac", "bootstrap")
		}
		s.await("ready", "gendac", "ready", "--proven")
		return s
	}
	server, join := start(0, "server"), "--join="+address(network, 0)+":7100"
	old := start(1, "worker", join)
	awaitActive(server, "w1")
	start(2, "worker", join)
	awaitActive(server, "w2") // by its trial
	old.first.Signal(syscall.SIGTERM)
	if status := old.first.Exit(patience.Within); status != 0 {
		t.Errorf("exit status %d after SIGTERM", status)
	}
	awaitActive(server, "w2")
}

func TestThePodsOfTheDeploymentAreAdmitted(t *testing.T) {
	t.Parallel()
	o, err := decode(string(built(t)["kubernetes/deployment.yaml"]))
	rig.Check(t, err)
	replacesItsWorker(t, 8, func(openType, name, ip string) container {
		template := o.workers.Spec.Template.Spec.Containers[0]
		if openType == "server" {
			template = o.set.Spec.Template.Spec.Containers[0]
		}
		fields := map[string]string{
			"metadata.name": name, "status.podIP": ip, "status.hostIP": ip, "spec.nodeName": "node-" + name, "metadata.labels['pod-template-hash']": name,
		}
		args := strings.Join(template.Args, "\n")
		for _, v := range template.Env {
			if from := v.ValueFrom.FieldRef; from != nil {
				args = strings.ReplaceAll(args, "$("+v.Name+")", fields[from.FieldPath])
			}
		}
		files := artifacts{template.VolumeMounts[0].MountPath + "/cluster.yaml": []byte(o.config.Data["cluster.yaml"])}
		return container{image: template.Image, args: strings.Split(args, "\n"), env: secretOf(t, "kubernetes/deployment.yaml", inKubernetes), files: files}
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
	replacesItsWorker(t, 9, func(openType, name, ip string) container {
		c := container{image: field(`default = "(.*)"`), files: artifacts{field(`destination = "(local.*)"`): built(t)["nomad/"+field(`file\("(.*)"\)`)]}}
		values := strings.NewReplacer(
			"${NOMAD_SHORT_ALLOC_ID}", name, "${NOMAD_ADDR_members}", ip+":7100", "${node.unique.id}", name, "${NOMAD_PORT_admin}", "0", "${var.image}", name,
			"/alloc/data", "/var/lib/gendac", // which Nomad mounts
			"${NOMAD_SECRETS_DIR}", "/local",
		)
		c.files["local/consul-token"], c.env = []byte("anonymous"), secretOf(t, "nomad/workers.nomad.hcl", inNomad)
		rig.Check(t, json.Unmarshal([]byte(values.Replace(field(`args += concat\((.*"--type", "`+openType+`".*\])`))), &c.args))
		return c
	})
}

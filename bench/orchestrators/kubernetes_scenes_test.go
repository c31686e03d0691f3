//go:build orchestrators && linux

package orchestrators

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// manifests has the names in each file of cluster/packaging/kubernetes, and the entry point of its image.
var manifests = map[string]struct{ voters, workers, program string }{
	"gendac.yaml":     {"gendac", "", "gendac"},
	"deployment.yaml": {"gendac-servers", "gendac-workers", "gendac"},
	"program.yaml":    {"bank-servers", "bank-workers", "accounts"},
}

func TestKubernetes(t *testing.T) {
	dir, err := filepath.Abs("../../cluster/packaging/kubernetes")
	must(t, err)
	files, err := os.ReadDir(dir)
	must(t, err)
	t.Chdir(t.TempDir())
	shared := startKubernetes(t)
	startConsul(t)
	for _, file := range files {
		t.Run(file.Name(), func(t *testing.T) {
			m, isKnown := manifests[file.Name()]
			if !isKnown {
				t.Fatal("the table of manifests lacks this file")
			}
			k := &controlPlane{t, shared.client}
			k.create(strings.ReplaceAll(read(t, filepath.Join(dir, file.Name())), "#tls ", ""))
			if m.workers == "" {
				policyOpensThePorts(t, k, m.voters)
				deadMemberLosesItsLabel(t, k)
			} else {
				policyOpensThePorts(t, k, m.workers)
				podsPassTheirProbes(t, k, m.voters, m.workers, m.program)
				unprovenPodStallsTheRollout(t, k, m.workers)
			}
			rolloutKeepsTheMajority(t, k, m.voters)
		})
	}
}

type pod struct {
	Metadata struct{ Name, UID string }
	Spec     struct {
		Containers []struct {
			Args           []string
			Ports          []struct{ Name string }
			ReadinessProbe struct{ Exec struct{ Command []string } }
		}
	}
}

// pods waits until so many pods have a value of the label "app".
func (k *controlPlane) pods(app string, count int) []pod {
	var list struct{ Items []pod }
	await(k.t, fmt.Sprintf("^%d$", count), func() string {
		k.do("GET", core+"pods?labelSelector=app%3D"+app, "", &list)
		return fmt.Sprint(len(list.Items))
	})
	return list.Items
}

// restartWith marks some pods of a workload as ready, does what "kubectl rollout restart" does, and wants those pods to stay.
func (k *controlPlane) restartWith(workload string, ready []pod, settled string) {
	for _, p := range ready {
		k.do("PATCH", core+"pods/"+p.Metadata.Name+"/status",
			`{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}}`, nil)
	}
	k.await(fmt.Sprintf(`"availableReplicas":%d`, len(ready)), workload)
	k.do("PATCH", workload, `{"spec": {"template": {"metadata": {"annotations": {"kubectl.kubernetes.io/restartedAt": "now"}}}}}`, nil)
	k.await(settled, workload)
	for _, p := range ready {
		if !strings.Contains(k.try("GET", core+"pods/"+p.Metadata.Name, ""), p.Metadata.UID) {
			k.t.Errorf("%s was replaced while another pod was not ready", p.Metadata.Name)
		}
	}
}

func rolloutKeepsTheMajority(t *testing.T, k *controlPlane, name string) {
	t.Helper()
	k.restartWith(apps+"statefulsets/"+name, k.pods(name, 3)[1:], `"observedGeneration":2`)
	k.do("DELETE", core+"pods/"+name+"-0", "", nil)
	k.await("restartedAt", core+"pods/"+name+"-0")
}

func unprovenPodStallsTheRollout(t *testing.T, k *controlPlane, name string) {
	k.restartWith(apps+"deployments/"+name, k.pods(name, 3), `"updatedReplicas":1`)
	if probe := k.pods(name, 4)[0].Spec.Containers[0].ReadinessProbe.Exec.Command; !slices.Contains(probe, "--proven") {
		t.Errorf("the probe %v passes without a trial", probe)
	}
}

// policyOpensThePorts only reads the policy, since no network plugin enforces it here.
func policyOpensThePorts(t *testing.T, k *controlPlane, name string) {
	var policy struct {
		Spec struct {
			Ingress []struct {
				Ports []struct{ Port any }
				From  []any
			}
		}
	}
	k.do("GET", "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies/"+name, "", &policy)
	isPublic := map[any]bool{}
	for _, rule := range policy.Spec.Ingress {
		for _, p := range rule.Ports {
			isPublic[p.Port] = len(rule.From) == 0
		}
	}
	for _, port := range k.pods(name, 3)[0].Spec.Containers[0].Ports {
		if isPublic[port.Name] == (port.Name == "members") {
			t.Errorf("the port %s is open to all: %t", port.Name, isPublic[port.Name])
		}
	}
}

// podsPassTheirProbes runs the command line of each pod, and wants all units on workers.
func podsPassTheirProbes(t *testing.T, k *controlPlane, servers, workers, program string) {
	var config struct{ Data map[string]string }
	k.do("GET", core+"configmaps/"+workers, "", &config)
	write(t, "cluster.yaml", config.Data["cluster.yaml"])
	run(t, "gendac", "init", workers, "-f", "cluster.yaml")
	pods := append(k.pods(servers, 3), k.pods(workers, 3)...)
	for i, p := range pods {
		name := p.Metadata.Name
		kubelet := strings.NewReplacer(
			"$(POD_NAME)", name, "$(POD_IP)", fmt.Sprint("127.0.2.1", i), "$(NODE_NAME)", fmt.Sprint("node", i), "$(HOST_IP)", "127.0.0.1",
			"$(REVISION)", "first", "/etc/gendac/", "", "/etc/gendac-tls", workers+"/types/"+[]string{"server", "worker"}[i/3])
		args := strings.Fields(kubelet.Replace(strings.Join(p.Spec.Containers[0].Args, " ")))
		must(t, os.Mkdir(name, 0o700))
		serve(t, append([]string{"unshare", "--mount", "sh", "-c", `mount --bind "$0" /run && exec "$@" --data /run/state`, name, program}, args...)...)
	}
	adminOf := func(p pod) string { return "--admin=unix:" + p.Metadata.Name + "/gendac/admin.sock" }
	for _, p := range pods {
		await(t, ": ready", output(append(p.Spec.Containers[0].ReadinessProbe.Exec.Command, adminOf(p))...))
	}
	status := output("gendac", "status", "-o", "json", adminOf(pods[0]))
	await(t, sixAreUp, status)
	await(t, `"phase": ?"running"`, status)
	await(t, `(?s)("type": ?"server",[^}]*"active": ?0,.*){3}`, status)
}

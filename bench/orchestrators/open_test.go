//go:build orchestrators && linux

package orchestrators

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// startConsul runs an agent that keeps everything in memory.
func startConsul(t *testing.T) {
	serve(t, "consul", "agent", "-dev", "-hcl=disable_update_check=true")
	await(t, "alive", output("consul", "members"))
}

// output returns what a command prints, whether it succeeds or not.
func output(argv ...string) func() string {
	return func() string {
		out, _ := exec.Command(argv[0], argv[1:]...).CombinedOutput()
		return string(out)
	}
}

const sixAreUp = `(?s)("state": ?"up".*){6}`

func TestKubernetesDeployment(t *testing.T) {
	manifests := read(t, "../../cluster/packaging/kubernetes/deployment.yaml")
	t.Chdir(t.TempDir())
	k := startKubernetes(t)
	k.create(manifests)
	const deployment = "/apis/apps/v1/namespaces/default/deployments/gendac-workers"
	k.await(`"updatedReplicas":3`, deployment)
	var config struct{ Data map[string]string }
	k.do("GET", core+"configmaps/gendac-workers", "", &config)
	write(t, "cluster.yaml", config.Data["cluster.yaml"])
	var pods struct {
		Items []struct {
			Metadata struct{ Name string }
			Spec     struct{ Containers []struct{ Args []string } }
		}
	}
	k.await(`"updatedReplicas":3`, "/apis/apps/v1/namespaces/default/statefulsets/gendac-servers")
	k.do("GET", core+"pods", "", &pods)
	startConsul(t)
	for i, pod := range pods.Items {
		name := pod.Metadata.Name
		kubelet := strings.NewReplacer(
			"$(POD_NAME)", name, "$(POD_IP)", fmt.Sprint("127.0.2.1", i), "$(NODE_NAME)", fmt.Sprint("node", i), "$(HOST_IP)", "127.0.0.1",
			"$(REVISION)", "first", "/etc/gendac/", "")
		args := strings.Fields(kubelet.Replace(strings.Join(pod.Spec.Containers[0].Args, " ")))
		must(t, os.Mkdir(name, 0o700))
		serve(t, append([]string{"unshare", "--mount", "sh", "-c", `mount --bind "$0" /run && exec gendac "$@" --data /run/state`, name}, args...)...)
	}
	status := output("gendac", "status", "-o", "json", "--admin", "unix:"+pods.Items[0].Metadata.Name+"/gendac/admin.sock")
	await(t, sixAreUp, status)
	await(t, `"phase": ?"running"`, status)
}

func TestNomadWorkers(t *testing.T) {
	dir := nomadDir(t)
	job := read(t, "../../cluster/packaging/nomad/workers.nomad.hcl")
	job = strings.NewReplacer(`"/local/`, `"local/`, "/alloc/data", "${NOMAD_ALLOC_DIR}/data", "/run/gendac/admin", dir+"/${NOMAD_SHORT_ALLOC_ID}").Replace(job)
	// The three servers share the one client.
	job = strings.NewReplacer("distinct_hosts = true", "distinct_hosts = false", "server-${node.unique.id}", "server-${NOMAD_ALLOC_INDEX}",
		`"/var/lib/gendac", `, `"`+dir+`/server-${NOMAD_ALLOC_INDEX}", `).Replace(job)
	job = withoutDocker(job, dir)
	specification := read(t, "../../cluster/packaging/nomad/workers.yaml")
	t.Chdir(dir)
	write(t, "workers.yaml", specification)
	startConsul(t)
	startNomad(t, dir, 0, "a1")
	deployments := nomadGet[[]struct {
		JobVersion int
		Status     string
	}]("job/gendac-workers/deployments")
	for version, args := range []string{``, `"--log-format=json",`} { // the second replaces every member
		write(t, "job.hcl", strings.ReplaceAll(job, `["node",`, `["node",`+args))
		run(t, "nomad", "job", "run", "-address=http://127.0.0.1:4646", "-detach", "job.hcl")
		if got := await(t, fmt.Sprintf(`\{%d (successful|failed)\}`, version), deployments); got != "successful" {
			t.Fatalf("deployment %d is %s", version, got)
		}
	}
	await(t, sixAreUp, output("sh", "-c", `for s in *.sock; do gendac status -o json --admin "unix:$s" && break; done`))
}

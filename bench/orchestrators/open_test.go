//go:build orchestrators && linux

package orchestrators

import (
	"os/exec"
	"strings"
	"testing"
	"time"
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

func TestNomadWorkers(t *testing.T) {
	dir := nomadDir(t)
	job := read(t, "../../cluster/packaging/nomad/workers.nomad.hcl")
	job = strings.NewReplacer(`"/local/`, `"local/`, "=/secrets/", "=secrets/", "/alloc/data", "${NOMAD_ALLOC_DIR}/data", "/run/gendac/admin", dir+"/${NOMAD_SHORT_ALLOC_ID}").Replace(job)
	job = strings.ReplaceAll(job, `"/var/lib/gendac", `, `"`+dir+`/state-${meta.gendac_member}", `)
	job = strings.ReplaceAll(withoutDocker(job, dir), "${meta.gendac_member}/admin.sock", "${NOMAD_SHORT_ALLOC_ID}.sock")
	specification := read(t, "../../cluster/packaging/nomad/workers.yaml")
	enterNomadDir(t, dir)
	write(t, "workers.yaml", specification)
	startConsul(t)
	agents := startNomad(t, dir)
	run(t, "gendac", "init", "demo", "-f", "workers.yaml")
	for _, openType := range []string{"server", "worker"} {
		from := "=@demo/types/" + openType
		run(t, "nomad", "var", "put", "-address=http://127.0.0.1:4646", "nomad/jobs/gendac-workers/"+openType, "cert"+from+"/cert.pem", "key"+from+"/key.pem", "ca"+from+"/ca.pem")
	}
	t.Setenv("NOMAD_VAR_tls", "true")
	write(t, "job.hcl", job)
	putSecret(t, "gendac-workers") // the certificates take its place
	run(t, "nomad", "job", "run", "job.hcl")
	awaitSecret(t, "--type", 6)
	nomadJob{name: "gendac-workers", text: job, voters: `--type server `, sockets: "*.sock", members: 6, agents: agents}.play(t)
	tokenChangesWithoutARestart(t)
	await(t, sixAreUp, output("sh", "-c", `for s in *.sock; do gendac status -o json --admin "unix:$s" && break; done`))
}

func tokenChangesWithoutARestart(t *testing.T) {
	run(t, "nomad", "var", "put", "-force", "-address=http://127.0.0.1:4646", "nomad/jobs/gendac-workers", "consul_token=rotated")
	await(t, `(?s)(rotated.*){6}`, output("sh", "-c", "cat */alloc/*/gendac/secrets/consul-token"))
	time.Sleep(6 * time.Second) // Nomad puts a restart off by up to 5 s
	events := nomadGet[[]struct {
		TaskStates map[string]struct{ Events []struct{ Type string } }
	}]("job/gendac-workers/allocations")()
	if !strings.Contains(events, "Started") || strings.Contains(events, "Restart Signaled") {
		t.Errorf("after a change of the token: %s", events)
	}
}

//go:build orchestrators && linux

package orchestrators

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
)

// The agents run without privileges, and look for no cloud, Consul, Vault or container engine.
const nomadAgent = `
name = "%[1]s"
data_dir = "%[3]s/%[1]s"
bind_addr = "127.0.0.%[2]d"
disable_update_check = true
advertise { http = "127.0.0.%[2]d", rpc = "127.0.0.%[2]d", serf = "127.0.0.%[2]d" }
consul { auto_advertise = false, server_auto_join = false, client_auto_join = false }
server { enabled = %[4]t, bootstrap_expect = 1 }
plugin "raw_exec" { config { enabled = true } }
client {
  enabled = %[5]t
  servers = ["127.0.0.1"]
  network_interface = "lo"
  cpu_total_compute = 2000
  meta { gendac_member = "%[1]s" }
  host_volume "gendac" { path = "%[3]s" }
  options {
    "driver.allowlist" = "raw_exec"
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
  }
}`

// nomadGet returns an answer of Nomad's API as text, with the fields that T has.
func nomadGet[T any](path string) func() string {
	return func() string {
		answer, err := http.Get("http://127.0.0.1:4646/v1/" + path)
		if err != nil {
			return err.Error()
		}
		defer answer.Body.Close()
		var value T
		if err := json.NewDecoder(answer.Body).Decode(&value); err != nil {
			return err.Error()
		}
		return fmt.Sprint(value)
	}
}

// withoutDocker makes the job run gendac from the PATH, with its files in dir, and shortens its deadlines.
func withoutDocker(job, dir string) string {
	for pattern, with := range map[string]string{
		`"docker"`:                  `"raw_exec"`,
		`image += var\..*`:          `command = "gendac"`,
		`network_mode.*`:            ``,
		`(?s)volume_mount \{.*?\}`:  `env { GENDAC_ADMIN = "unix:/run/gendac/admin.sock" }`,
		`"/local/cluster.yaml"`:     `"local/cluster.yaml", "--data", "` + dir + `/state-$${meta.gendac_member}"`,
		`stagger += ".*"`:           `stagger = "30s"`,
		`healthy_deadline += ".*"`:  `healthy_deadline = "60s"`,
		`progress_deadline += ".*"`: `progress_deadline = "65s"`,
	} {
		job = regexp.MustCompile(pattern).ReplaceAllString(job, with)
	}
	return strings.ReplaceAll(job, "/run/gendac/admin.sock", dir+"/${meta.gendac_member}/admin.sock")
}

const nobody = 65534

func nomadDir(t *testing.T) string {
	dir, err := os.MkdirTemp("", "nomad") // the test's own directory is closed to other users
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) }) // members write there until the namespace ends
	must(t, os.Chown(dir, nobody, nobody))
	return dir
}

var openSourceNomad = regexp.MustCompile(`^Nomad v1\.[4-6]\.`)

// startNomad runs a server and three clients, and returns the agents of the clients by name.
func startNomad(t *testing.T, dir string) map[string]*os.Process {
	if version := output("nomad", "version")(); !openSourceNomad.MatchString(version) {
		t.Fatalf("want Nomad 1.4 to 1.6, since later releases are not open source: %s", version)
	}
	write(t, "server.hcl", fmt.Sprintf(nomadAgent, "server", 1, dir, true, false))
	startAgent(t, "server")
	await(t, `^\[\]$`, nomadGet[[]struct{}]("nodes"))
	agents := map[string]*os.Process{}
	for i, name := range nomadClients {
		write(t, name+".hcl", fmt.Sprintf(nomadAgent, name, i+2, dir, false, true))
		agents[name] = startAgent(t, name)
	}
	await(t, `(\{ready\} ?){3}`, nomadGet[[]struct{ Status string }]("nodes"))
	return agents
}

var nomadClients = []string{"a1", "b1", "w1"}

func startAgent(t *testing.T, name string) *os.Process {
	return serve(t, "setpriv", fmt.Sprint("--reuid=", nobody), fmt.Sprint("--regid=", nobody), "--clear-groups", "nomad", "agent", "-config", name+".hcl")
}

// TestNomad starts and updates the system job.
func TestNomad(t *testing.T) { startSystemJob(t).play(t) }

func startSystemJob(t *testing.T) nomadJob {
	dir := nomadDir(t)
	job := withoutDocker(read(t, "../../cluster/packaging/nomad/gendac.nomad.hcl"), dir)
	specification := read(t, "../../cluster/packaging/nomad/cluster.yaml")
	enterNomadDir(t, dir)
	for i, name := range nomadClients {
		specification = strings.Replace(specification, name+".example.net", fmt.Sprint("127.0.0.", i+2), 1)
	}
	agents := startNomad(t, dir)
	write(t, "cluster.yaml", specification)
	write(t, "job.hcl", job)
	putSecret(t, "gendac")
	run(t, "nomad", "job", "run", "-detach", "job.hcl")
	awaitSecret(t, "--name", 3)
	return nomadJob{name: "gendac", text: job, voters: `--name (a1|b1|w1) `, sockets: "*/admin.sock", members: 3, agents: agents}
}

const nomadSecret = "bJ3/5tQ+0Yw7mGf1cR8zXk2LhV9dPa4s"

func putSecret(t *testing.T, job string) {
	run(t, "nomad", "var", "put", "-address=http://127.0.0.1:4646", "nomad/jobs/"+job, "secret="+nomadSecret)
}

// awaitSecret waits until the members that have a flag have the secret.
func awaitSecret(t *testing.T, flag string, members int) {
	environments := output("sh", "-c", `for m in $(pgrep -f '^[^ ]*gendac node .*`+flag+`'); do tr '\0' '\n' </proc/$m/environ | grep ^GENDAC_SECRET; done`)
	await(t, fmt.Sprintf(`^(GENDAC_SECRET=%s\n){%d}$`, regexp.QuoteMeta(nomadSecret), members), environments)
}

//go:build process && linux

package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
)

const (
	ourSecret  = "Zq8vN1cTt4eKp0LwYx7hRb2mAs9dUf3G"
	nextSecret = "mB5/oJ2+nV8sXe1qLt6yHc0wKd4rPa7Z"
	withOurs   = "GENDAC_SECRET=" + ourSecret
	withNext   = "GENDAC_SECRET=" + nextSecret
	asNobody   = "setpriv --reuid=65534 --regid=65534 --clear-groups"
)

// A street has machines with networks of their own, and one directory that every user can write to.
type street struct {
	t       *testing.T
	network *netnstest.Network
	dir     string
}

var streetWait = rig.Patience{Within: time.Minute, Every: 100 * time.Millisecond}

func newStreet(t *testing.T, machines ...string) street {
	t.Helper()
	t.Parallel()
	s := street{t, rig.Network(t, machines...), rig.Must(os.MkdirTemp("", "street"))}
	t.Cleanup(func() { _ = os.RemoveAll(s.dir) })
	rig.Check(t, os.Chmod(s.dir, 0o777))
	rig.Run(t, "cp", binary, filepath.Join(s.dir, "gendac"))
	return s
}

func (s street) command(machine, line string) *exec.Cmd {
	argv := s.network.Command(machine, "sh", "-c", "exec env "+line)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + s.dir + ":" + os.Getenv("PATH"), "GENDAC_CGROUP=off"}
	return cmd
}

// node starts a member, with a directory and a socket that are named like it.
func (s street) node(machine, prefix, name, flags string) *rig.Process {
	return rig.Start(s.t, s.command(machine, fmt.Sprintf("%s gendac node --name %s --data %[2]s --admin unix:%[2]s.sock %s", prefix, name, flags)))
}

// answers waits until a command line prints something, whatever its exit status.
func (s street) answers(machine, line, want string) string {
	s.t.Helper()
	return streetWait.Matches(s.t, want, func() (string, error) {
		out, _ := s.command(machine, line).CombinedOutput()
		return string(out), nil
	})
}

func (s street) logs(p *rig.Process, want string) {
	s.t.Helper()
	streetWait.Matches(s.t, want, func() (string, error) { return p.Log.String(), nil })
}

// refused waits for the end of a member that has made no data directory.
func (s street) refused(p *rig.Process, name, want string) {
	s.t.Helper()
	status := p.Exit(time.Minute)
	if _, err := os.Stat(filepath.Join(s.dir, name)); status == 0 || err == nil || !strings.Contains(p.Log.String(), want) {
		s.t.Errorf("%s has ended with %d, and its directory: %v; want %q in\n%s", name, status, err, want, p.Log.String())
	}
}

const openCluster = `
cluster: bank
member_types: {server: {open: true, votes: true}, worker: {open: true}}
applications: {teller: {command: [sh, -c, 'env > teller.env; exec sleep 1000'], env_from: ["GENDAC_*"]}}
groups: [{name: teller, types: [server], run: [teller]}]
`

// found starts the only server of openCluster, and stores a balance.
func (s street) found(machine, prefix, flags string) *rig.Process {
	s.t.Helper()
	rig.Write(s.t, s.dir, "cluster.yaml", openCluster, 0o644)
	server := s.node(machine, prefix, "s1", "-f cluster.yaml --type server "+flags)
	s.answers(machine, "gendac bootstrap --admin unix:s1.sock", "has founded")
	s.answers(machine, "gendac status --admin unix:s1.sock", `teller +s1 .* running`)
	rig.Output(s.t, s.command(machine, "gendac dict put balance 4711 --admin unix:s1.sock"))
	return server
}

func TestOnlyTheSecretOpensAClusterToAnotherMachine(t *testing.T) {
	s := newStreet(t, "server", "other")
	port, own := s.network.Addr("server"), " --bind "+s.network.Addr("other")
	host, _, _ := strings.Cut(port, ":")
	rig.Write(t, s.dir, "cluster.yaml", openCluster, 0o644)
	s.refused(s.node("server", "", "open", "-f cluster.yaml --type server --bind "+port), "open", "head -c 24 /dev/urandom | base64")
	server := s.found("server", withOurs, fmt.Sprintf("--bind %s --admin-also %s:7400 --metrics %[2]s:9464", port, host))

	asks := "--cluster bank --type worker --join " + port
	s.refused(s.node("other", "", "none", asks+own+" --trust-network"), "none", "it has a secret or certificates, and this member has neither")
	s.logs(server, `a process is not let in.* it has neither a secret nor certificates`)
	s.refused(s.node("other", withNext, "wrong", asks+own), "wrong", "it has another secret")
	rival := s.node("other", withNext, "rival", "-f cluster.yaml --type server --join "+port+own)
	s.answers("other", "gendac bootstrap --admin unix:rival.sock", "has founded no cluster: .*it has another secret")
	rival.Kill()

	remote := " --admin https://" + host + ":7400"
	s.answers("other", "gendac dict get balance"+remote, "it has a secret: set GENDAC_SECRET")
	s.answers("other", withNext+" gendac dict get balance"+remote, "it has another secret")
	s.answers("other", "curl -sk -H Content-Type:application/json -d {} https://"+host+":7400/v1/call/a/b/C", "forbidden_certificate")
	s.answers("other", withOurs+" gendac dict get balance"+remote, "^4711")
	s.answers("other", withOurs+" gendac token create mine --access admin --valid 1h"+remote, `^\S{32,}\n`)
	worker := s.node("other", withOurs, "w1", asks+own)
	s.answers("other", "gendac dict get balance --admin unix:w1.sock", "^4711")

	for _, line := range []string{
		"gendac bundle --admin unix:s1.sock", "gendac backup backup.gendac --admin unix:s1.sock", "curl -sfo metrics " + host + ":9464/metrics",
	} {
		rig.Output(t, s.command("server", withOurs+" "+line))
	}
	rig.Output(t, s.command("server", "sh -ec 'tar xzOf *.tar.gz > bundle.txt'"))
	s.hasNoSecret(server, worker)
}

// hasNoSecret looks at all files, at the logs of members, and at the environment of all that they have started.
func (s street) hasNoSecret(members ...*rig.Process) {
	s.t.Helper()
	texts := map[string][]byte{}
	rig.Check(s.t, filepath.WalkDir(s.dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			texts[path], _ = os.ReadFile(path) // a member may have renamed it
		}
		return err
	}))
	started := 0
	for _, p := range members {
		texts[fmt.Sprint("the log of ", p)] = []byte(p.Log.String())
		for parents := []string{fmt.Sprint(p.Cmd.Process.Pid)}; len(parents) > 0; {
			out, _ := exec.Command("pgrep", "-P", strings.Join(parents, ",")).Output() // it fails if there is none
			parents = strings.Fields(string(out))
			for _, pid := range parents {
				texts["process "+pid], _ = os.ReadFile("/proc/" + pid + "/environ")
				started++
			}
		}
	}
	if started < 4 || !bytes.Contains(texts[filepath.Join(s.dir, "teller.env")], []byte("GENDAC_CGROUP=off")) {
		s.t.Errorf("%d processes were found, or the command has inherited nothing", started)
	}
	for where, text := range texts {
		if bytes.Contains(text, []byte(ourSecret)) {
			s.t.Errorf("%s has the secret", where)
		}
	}
}

func TestLoopbackIsForTheMembersOwnUser(t *testing.T) {
	s := newStreet(t, "laptop")
	const asDaemon, port, asks = "setpriv --reuid=1 --regid=1 --clear-groups", " --admin 127.0.0.1:7400", "--cluster bank --type worker --bind 127.0.0.1:0 --join "
	server := s.found("laptop", asDaemon, "--bind 127.0.0.1:7100 --admin-also 127.0.0.1:7400")

	s.refused(s.node("laptop", asNobody, "nobody", asks+"127.0.0.1:7100"), "nobody", "it runs as another user")
	s.refused(s.node("laptop", asNobody, "trusting", asks+"127.0.0.1:7100 --trust-network"), "trusting", "it runs as another user")
	s.logs(server, `a process is not let in.* another user of this machine, with the id 65534`)
	for _, line := range []string{"dict get balance", "dict put balance 0", "token create mine --access admin --valid 1h"} {
		s.answers("laptop", asNobody+" gendac "+line+port, "another user of this machine")
	}
	s.answers("laptop", asNobody+" curl -s 127.0.0.1:7400/ui/", "another user of this machine")
	s.answers("laptop", asNobody+" curl -s -o /dev/null -w %{http_code} 127.0.0.1:7400/readyz", "^200$")
	token := strings.TrimSpace(s.answers("laptop", "gendac token create guest --access viewer --valid 1h"+port, `^(\S{32,})\n`))
	s.answers("laptop", "GENDAC_TOKEN="+token+" "+asNobody+" gendac dict get balance"+port, "^4711")
	s.answers("laptop", asDaemon+" gendac dict get balance"+port, "^4711")
	s.node("laptop", asDaemon, "w1", asks+"127.0.0.1:7100")
	s.answers("laptop", "gendac dict get balance --admin unix:w1.sock", "^4711")

	// A specification has commands, so a member takes none from another user's port.
	s.node("laptop", asNobody, "squatter", "-f cluster.yaml --type server --bind 127.0.0.1:7200 --trust-network")
	s.answers("laptop", "gendac bootstrap --admin unix:squatter.sock", "has founded")
	s.refused(s.node("laptop", "", "misled", asks+"127.0.0.1:7200"), "misled", "another user of this machine")
	s.answers("laptop", "gendac doctor --admin unix:squatter.sock", "1 of 1 members trust the network.*: squatter")
}

const okToStop = `^w1: ok to stop`

var trio = []string{"a1", "b1", "w1"}

func (s street) writeTrio() {
	rig.Write(s.t, s.dir, "cluster.yaml", fmt.Sprintf(`
cluster: shop
timing: {election: 2s, lease: 60s, start_after: 75s}
electorate: {expect: 2}
members: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}
applications: {till: {command: [sh, -c, 'echo $GENDAC_MEMBER >> starts; exec sleep 1000']}}
groups: [{name: till, members: [a1, b1], pair: {active: [till]}}]
`, s.network.Addr("a1"), s.network.Addr("b1"), s.network.Addr("w1")), 0o644)
}

func (s street) startWithFiles() map[string]*rig.Process {
	members := map[string]*rig.Process{}
	for _, name := range trio {
		rig.Write(s.t, s.dir, name+".secret", ourSecret+"\n", 0o600)
		members[name] = s.node(name, "", name, "-f cluster.yaml --secret-file "+name+".secret")
	}
	for _, name := range trio {
		s.answers(name, "gendac ok-to-stop w1 --admin unix:"+name+".sock", okToStop)
		s.answers(name, "gendac status --admin unix:"+name+".sock", `(?s)(up +(leader|voter).*){3}till +(a1|b1) .* running`)
	}
	return members
}

func TestAVoterWithAWrongSecretHoldsUpOtherStops(t *testing.T) {
	s := newStreet(t, trio...)
	s.writeTrio()
	w1 := s.startWithFiles()["w1"]
	rig.Write(t, s.dir, "w1.secret", ourSecret[:26], 0o600)
	w1.Signal(syscall.SIGHUP)
	s.logs(w1, "secret file read again")
	for _, asked := range trio {
		s.answers(asked, "gendac ok-to-stop b1 --admin unix:"+asked+".sock", "has another secret than "+asked)
	}
	s.answers("a1", "gendac doctor --admin unix:a1.sock", "give it and a1 the same secret")
	for _, asked := range []string{"a1", "w1"} {
		s.answers(asked, "gendac ok-to-stop w1 --admin unix:"+asked+".sock", okToStop)
	}
}

func TestTheSecretChangesWithoutAnOutage(t *testing.T) {
	s := newStreet(t, trio...)
	s.writeTrio()
	members := s.startWithFiles()
	starts := s.answers("w1", "cat starts", `^(..)\n$`)
	for round, text := range []string{ourSecret + "\n" + nextSecret + "\n", nextSecret + "\n"} {
		for i, name := range trio {
			rig.Write(t, s.dir, name+".secret", text, 0o600)
			members[name].Signal(syscall.SIGHUP)
			s.logs(members[name], fmt.Sprintf(`(?s)(secret file read again.*){%d}`, round+1))
			for _, asked := range trio { // the doctor makes new connections to the others
				if out, _ := s.command(asked, "gendac doctor --admin unix:"+asked+".sock").CombinedOutput(); bytes.Contains(out, []byte("does not answer")) {
					t.Errorf("round %d, after %s: %s", round, name, out)
				}
			}
			if round == 0 {
				s.answers(name, "gendac doctor --admin unix:a1.sock", fmt.Sprint(i+1, " of 3 members have two secrets"))
			}
		}
	}
	if now := strings.TrimSpace(rig.Read(t, s.dir, "starts")); now != starts {
		t.Errorf("the application has started on %q", now)
	}
	s.refused(s.node("w1", withOurs, "late", "--cluster shop --bind 127.0.0.1:0 --join "+s.network.Addr("a1")), "late", "it has another secret")

	s.answers("w1", "gendac status --admin unix:w1.sock", `till/till .*standby`)
	rig.Check(t, os.Remove(filepath.Join(s.dir, starts+".secret")))
	s.answers(starts, "gendac doctor --admin unix:"+starts+".sock", "(?s)could not start again.*3 of 3 members have answered|3 of 3 members have answered.*could not start again")
	members[starts].Signal(syscall.SIGKILL) // the lease outlasts the patience, so the guard must have the new secret, and need no file
	s.answers("w1", "cat starts", `^..\n..\n$`)
}

func TestMembersWithAWrongSecretFoundNoSecondCluster(t *testing.T) {
	s := newStreet(t, trio...)
	s.writeTrio()
	var first []*rig.Process
	for _, name := range trio {
		first = append(first, s.node(name, withOurs, name, "-f cluster.yaml"))
	}
	s.answers("w1", "gendac ready --admin unix:w1.sock", "w1: ready")
	for i, name := range trio[:2] {
		first[i].Kill()
		rig.Check(t, os.Rename(filepath.Join(s.dir, name), filepath.Join(s.dir, name+".lost")))
	}
	for _, c := range [][3]string{{withNext, "", "it has another secret"}, {"", " --trust-network", "this member has neither"}} {
		var replaced []*rig.Process
		for _, name := range trio[:2] {
			replaced = append(replaced, s.node(name, c[0], name, "-f cluster.yaml"+c[1]))
		}
		for i, p := range replaced {
			s.refused(p, trio[i], c[2])
		}
	}
}

//go:build process

package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// floor is how many places of a unit have to be filled throughout, as the specification says too.
const floor = 2

const shopSpec = `cluster: shop
members: {%s}
applications: {till: {}}
groups:
  - {name: till, copies: 4, run: [till], standby: 2, floor: 2}
`

// machines are programs for the shell of the test: each machine is a directory, where its member runs as the service "shop".
var machines = map[string]string{
	"scp": `cp "$1" "${2/://}"`,
	"ssh": `cd "$1" && . ./env && shift && bash -c "$*"`,
	"systemctl": `[ ! -e running ] || gendac stop || exit
./shop -name "$MEMBER" -f ../shop.yaml -diary ../diary 2>> "../$MEMBER.log" & touch running`,
}

// TestTheDocumentedUpgradeLosesNothing runs the script of docs/operate/releases.md, as it stands there, on five members with a program of which there
// are two versions. Meanwhile somebody writes to the dictionary, and every application notes down what it becomes.
func TestTheDocumentedUpgradeLosesNothing(t *testing.T) {
	sh := startShell(t)
	members := startShops(t, sh)
	loyalty := strings.NewReplacer("{till: {}}", "{till: {}, loyalty: {}}").Replace(rig.Read(t, sh.dir, "shop.yaml")) + "  - {name: loyalty, singleton: [loyalty]}\n"
	rig.Write(t, sh.dir, "next.yaml", loyalty, 0o600)
	if said := sh.run(t, "gendac apply -f next.yaml --wait 1s"); !strings.Contains(said, "[exit status 4]") {
		t.Errorf("an application that no member has was accepted: %s", said)
	}
	stored := keepStoring(t, members)

	rig.Write(t, sh.dir, "upgrade.sh", rig.Find(t, "../../../docs/operate/releases.md", "(?s)\n### Named members\n.*?```sh\n(.*?)```"), 0o600)
	begin := time.Now()
	if said := sh.run(t, "bash upgrade.sh"); strings.Contains(said, "exit status") {
		t.Fatalf("the script has failed:\n%s\n%s", said, sh.run(t, "gendac status"))
	}
	t.Logf("five members in %v", time.Since(begin))

	acknowledged := stored()
	if said := sh.run(t, "gendac apply -f next.yaml"); !strings.Contains(said, "is carried out") {
		t.Errorf("an application that only the new version has: %s", said)
	}
	for name, c := range members {
		found := map[string]bool{}
		if _, err := c.Dict().List(t.Context(), gdict.Range{Prefix: "sale/"}, gdict.Linearizable, true, func(e gdict.Entry) error {
			found[e.Key] = true
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		for _, key := range acknowledged {
			if !found[key] {
				t.Errorf("%s has lost %s", name, key)
			}
		}
	}
	judgePlaces(t, rig.Read(t, sh.dir, "diary"))
}

func TestTheDocumentedScriptsRunOnServersAndWorkers(t *testing.T) {
	sh := startShell(t)
	installShops(t, sh)
	first := rig.Addr(t)
	for i, kind := range []string{"server", "server", "server", "worker", "worker"} {
		bind, join := rig.Addr(t), first
		if i == 0 {
			bind, join = first, ""
		}
		env := fmt.Sprintf("export MEMBER=m%d GENDAC_ADMIN=%s TYPE=%s BIND=%s JOIN=%s FOUNDS=m1\n", i+1, rig.Addr(t), kind, bind, join)
		rig.Write(t, sh.dir, fmt.Sprintf("m%d/env", i+1), env, 0o600)
	}
	const types = "member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}"
	rig.Write(t, sh.dir, "shop.yaml", strings.Replace(shopSpec, "members: {%s}", types, 1), 0o600)
	runShops(t, sh)
	rig.Write(t, sh.dir, "upgrade.sh", rig.Find(t, "../../../docs/operate/releases.md", "(?s)\n### Named members\n.*?```sh\n(.*?)```"), 0o600)
	maintenance := rig.Find(t, "../../../docs/services/services.md", "(?s)\n## Maintenance\n.*?```sh\n(.*?)```")
	rig.Write(t, sh.dir, "maintain.sh", strings.ReplaceAll(maintenance, "a1", "$MEMBER"), 0o600)
	for _, script := range []string{"bash upgrade.sh", "ssh m2 bash -e ../maintain.sh", "ssh m4 bash -e ../maintain.sh"} {
		if said := sh.run(t, script); strings.Contains(said, "exit status") {
			t.Fatalf("%s has failed:\n%s\n%s", script, said, sh.run(t, "gendac status"))
		}
	}
}

// installShops builds both versions of the program.
func installShops(t *testing.T, sh *shell) {
	t.Helper()
	for _, version := range []string{"1.0", "2.0"} {
		rig.Run(t, "cp", rig.Program(t, "./testdata/shop", "-ldflags=-s -w -X main.version="+version), filepath.Join(sh.dir, "shop-"+version))
	}
	for name, text := range machines {
		rig.Write(t, sh.dir, "bin/"+name, "#!/bin/bash\n"+text+"\n", 0o600)
	}
}

// startShops starts the first version on five named members.
func startShops(t *testing.T, sh *shell) map[string]admin.Client {
	t.Helper()
	installShops(t, sh)
	members, addrs := map[string]admin.Client{}, []string{}
	for i := range 5 {
		name := fmt.Sprintf("m%d", i+1)
		members[name] = admin.Client{Addr: rig.Addr(t)}
		addrs = append(addrs, fmt.Sprintf("%s: {addr: %q}", name, rig.Addr(t)))
		rig.Write(t, sh.dir, name+"/env", fmt.Sprintf("export MEMBER=%s GENDAC_ADMIN=%s\n", name, members[name].Addr), 0o600)
	}
	rig.Write(t, sh.dir, "shop.yaml", fmt.Sprintf(shopSpec, strings.Join(addrs, ", ")), 0o600)
	runShops(t, sh)
	return members
}

func runShops(t *testing.T, sh *shell) {
	t.Helper()
	said := sh.run(t, `chmod +x bin/* && PATH=$PWD/bin:$PATH && . m1/env
for m in m1 m2 m3 m4 m5; do scp shop-1.0 $m:shop && ssh $m systemctl restart shop; done
for m in m1 m2 m3 m4 m5; do ssh $m gendac ready --wait 60s && gendac ok-to-stop $m --wait 60s || break; done`)
	if !strings.Contains(said, "m5: ok to stop") {
		t.Fatalf("the first version does not run:\n%s", said)
	}
}

// keepStoring stores one key after the other by way of all members, until the result is called, which returns the keys that were acknowledged.
func keepStoring(t *testing.T, members map[string]admin.Client) func() []string {
	ctx, cancel := context.WithCancel(t.Context())
	var stored []string
	var storing sync.WaitGroup
	storing.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			key := fmt.Sprintf("sale/%d", i)
			each, end := context.WithTimeout(ctx, time.Second)
			if _, err := members[fmt.Sprintf("m%d", i%5+1)].Dict().Store(each, key, nil); err == nil {
				stored = append(stored, key)
			}
			end()
			time.Sleep(5 * time.Millisecond) // about what a busy till does
		}
	})
	return func() []string {
		cancel()
		storing.Wait()
		t.Logf("%d writes were acknowledged", len(stored))
		if len(stored) == 0 {
			t.Error("no write was acknowledged")
		}
		return stored
	}
}

// judgePlaces reads what the applications have become, in the order in which it happened. At most one place of a unit is active, and from when all its
// places were filled for the first time, never fewer than the floor are.
func judgePlaces(t *testing.T, diary string) {
	t.Helper()
	units, full, fewest := map[string]map[string]string{}, map[string]bool{}, 3
	versions := map[string]string{} // of who has a place
	for line := range strings.Lines(diary) {
		var unit, member, role, version string
		if _, err := fmt.Sscan(line, &unit, &member, &role, &version); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		if units[unit] == nil {
			units[unit] = map[string]string{}
		}
		places := units[unit]
		if places[member], versions[unit+" "+member] = role, version; role == "nothing" {
			delete(places, member)
			delete(versions, unit+" "+member)
		}
		active := 0
		for _, role := range places {
			if role == "active" {
				active++
			}
		}
		full[unit] = full[unit] || len(places) == 3
		if full[unit] {
			fewest = min(fewest, len(places))
		}
		if active > 1 || full[unit] && len(places) < floor {
			t.Errorf("after %q: %s has %v", strings.TrimSpace(line), unit, places)
		}
	}
	t.Logf("%d lines, %d units, never fewer than %d places filled", strings.Count(diary, "\n"), len(units), fewest)
	if len(units) != 5 {
		t.Errorf("%d units have run, want 4 tills and loyalty: %v", len(units), units)
	}
	for unit, places := range units {
		active := 0
		for member, role := range places {
			if role == "active" {
				active++
			}
			if version := versions[unit+" "+member]; version != "2.0" {
				t.Errorf("%s is %s at %s by version %s", unit, role, member, version)
			}
		}
		if active != 1 {
			t.Errorf("%s is active %d times in the end", unit, active)
		}
	}
}

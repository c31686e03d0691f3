package main

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A leak is a member that has the planted secret in everything that it says.
type leak struct {
	player
	ledger *ledger
	desk   *desk
}

func (l *leak) Specifications() admin.Specifications { return l.ledger }
func (l *leak) Controls() admin.Controls             { return l.desk }

func (p player) Log() (lines *tail.Lines, incarnation uint64) {
	lines = tail.New(1 << 20)
	lines.Add(demoTime, `level=INFO msg="instance changed" instance=pair/daemon`+"\n"+`level=WARN msg="it printed: login `+planted+` failed"`)
	return lines, 1
}

func (l *leak) Examine(context.Context, []string) []admin.Checkup {
	return []admin.Checkup{
		{Member: "a1", Program: "v1.2.0", Certificate: "no file " + planted},
		{Member: "b1", Program: "v1.2.0"},
		{Member: "c1", Err: "connection refused, said " + planted},
	}
}

const leakySpec = `cluster: demo
members: {a1: {addr: "127.0.0.1:1"}, b1: {addr: "127.0.0.1:2"}, c1: {addr: "127.0.0.1:3"}}
applications:
  daemon:
    command: [run, --password, PLANTED, "--api-token=PLANTED", /bin/sh, -c, "SECRET='PLANTED' exec serve --db postgres://ann:PLANTED@db/x"]
    env: {DATABASE: "only here", DB_PASSWORD: PLANTED, LEVEL: debug}
    config: {color: purple, password: PLANTED, deep: [{apiKey: PLANTED, pin: 123456, url: "https://ann:PLANTED@host/"}], note: "the word is PLANTED"}
    check: {get: "http://ann:ESCAPED@127.0.0.1:80/health"}
groups:
  - {name: pair, members: [a1, b1], pair: {active: [daemon], standby: [daemon]}}
`

// leaking is such a member, and its address.
func leaking(t *testing.T) (*leak, string) {
	t.Helper()
	s, err := spec.Parse([]byte(strings.NewReplacer("PLANTED", planted, "ESCAPED", url.QueryEscape(planted)).Replace(leakySpec)))
	if err != nil {
		t.Fatal(err)
	}
	unit := []model.Unit{{Group: "pair"}}
	l := &leak{
		player: player{&ensemble{}, "a1"},
		ledger: &ledger{specs: []*spec.Spec{s}, versions: []spec.Version{{Number: 1, By: "ann", Why: "rotated " + planted}}},
		desk: &desk{
			wishes: []model.Wish{{ID: 1, What: model.Block, Member: "b1", By: "ann", Why: "see " + planted}},
			events: []model.Event{{ID: 1, Units: unit, Cause: "it said " + planted}, {ID: 2, Units: unit, Cause: url.QueryEscape(planted)}},
		},
	}
	l.reset()
	l.alarms = []admin.Alarm{{Severity: "critical", Unit: "pair", Text: "pair: failed: exit 1: " + planted}}
	l.status.Instances = []admin.Instance{{Name: "pair/daemon", Member: "a1", Err: "login with " + base64.StdEncoding.EncodeToString([]byte(planted))}}
	l.calls = []model.Call{{At: time.Now(), Procedure: "Control/Ask", Why: "Authorization: Bearer " + planted, Result: "ok"}}
	return l, serve(t, l)
}

// unpacked are the files of a bundle.
func unpacked(t *testing.T, name string) map[string]string {
	t.Helper()
	file, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	packed, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for r := tar.NewReader(packed); ; {
		header, err := r.Next()
		if err == io.EOF {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(r)
		if err != nil || header.Mode != 0o600 {
			t.Errorf("%s: mode %o, %v", header.Name, header.Mode, err)
		}
		files[strings.TrimPrefix(header.Name, "gendac/")] = string(text)
	}
}

// TestABundleHasEverythingButSecrets: one is planted in everything that the members say.
func TestABundleHasEverythingButSecrets(t *testing.T) {
	_, addr := leaking(t)
	name := filepath.Join(t.TempDir(), "b.tar.gz")
	status, out, stderr := gendac(t, "bundle", name, "--admin", addr)
	if status != exitOK || stderr != "" || !strings.HasPrefix(out, "missing: c1: connection refused, said ***\n"+name+": 13 files; look through it") {
		t.Fatalf("%d %q %q", status, out, stderr)
	}
	if info, err := os.Stat(name); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
	files := unpacked(t, name)
	for file, has := range map[string]string{
		"README.txt": "missing: c1: connection refused", "doctor.json": "c1 does not answer", "specification.json": `"purple"`, "versions.json": "rotated ***", "history.json": "it said ***",
		"wishes.json": "see ***", "audit.json": "Control/Ask", "events.json": "failover", "members/a1/overview.json": "exit 1: ***", "members/a1/journal.json": `"to":"running"`,
		"members/b1/overview.json": `"member": "b1"`, "members/b1/journal.json": "pair/daemon",
		"members/a1/log.txt": "instance=pair/daemon\n", "members/b1/log.txt": "login *** failed",
	} {
		if !strings.Contains(files[file], has) {
			t.Errorf("%s has no %q:\n%s", file, has, files[file])
		}
	}
	for file, text := range files {
		for _, secret := range []string{planted, url.QueryEscape(planted), base64.StdEncoding.EncodeToString([]byte(planted)), "only here", "123456"} {
			if quoted, _ := json.Marshal(secret); strings.Contains(text, secret) || strings.Contains(text, strings.Trim(string(quoted), `"`)) {
				t.Errorf("%s has the secret %q:\n%s", file, secret, text)
			}
		}
	}
	if status, _, stderr := gendac(t, "bundle", name, "--admin", addr); status != exitUsage || !strings.Contains(stderr, "exists already") {
		t.Errorf("once more: %d %q", status, stderr)
	}
}

// TestABundleIsMadeWithoutALeader, and not without a member or a place for it.
func TestABundleIsMadeWithoutALeader(t *testing.T) {
	l, addr := leaking(t)
	l.status.Leader, l.desk.err = "", fmt.Errorf("%w: nobody leads", admin.ErrNoLeader)
	dir := t.TempDir()
	status, out, stderr := gendac(t, "bundle", filepath.Join(dir, "b"), "--admin", addr)
	if status != exitOK || !strings.Contains(out, "missing: history.json: admin: no leader: nobody leads\n") {
		t.Errorf("%d %q %q", status, out, stderr)
	}
	for want, args := range map[int][]string{
		exitRun: {"bundle", filepath.Join(dir, "c"), "--admin", rig.Addr(t)}, exitUsage: {"bundle", filepath.Join(dir, "none", "c"), "--admin", addr},
	} {
		if status, _, stderr := gendac(t, args...); status != want {
			t.Errorf("%v: %d %q, want %d", args, status, stderr, want)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Errorf("%v are left, %v", left, err)
	}
}
